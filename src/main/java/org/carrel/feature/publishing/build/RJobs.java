package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Packages of R from this machine, the cache, and the jobs `look.R` and `install.R`.
record RJobs(RLibrary library, Workshop workshop) implements RSupply {
    /// bytes; all of CRAN takes about five million
    private static final int OFFERS_MOST = 64 << 20;

    @Override
    public String installAdvice(List<String> packages) {
        return InstallAdvice.ofThisMachine().instruction(library.r(), packages);
    }

    @Override
    public Optional<RPackage> ofMachine(String name) {
        return library.find(name);
    }

    @Override
    public Optional<Digest> cached(Digest key) throws IOException {
        return workshop.files().cached(key);
    }

    @Override
    public ROffers look(RPackage.Repositories repositories, List<RPackage> wanted)
            throws IOException, PublishRefusal, InterruptedException {
        BuildStep step = BuildStep.of("searching the package repositories", "Rscript", "look.R")
                .with(Map.of(
                        "CARREL_REPOSITORIES", String.join(" ", repositories.addresses()),
                        "CARREL_WANTED", names(wanted.stream()),
                        "CARREL_UNDESCRIBED",
                                names(wanted.stream().filter(it -> it.needs().isEmpty()))));
        try {
            BundleFiles found = new BundleFiles(workshop.files().tree(workshop.run(step)));
            return new ROffers(
                    found.bytes("OFFERS", OFFERS_MOST).map(BundleFiles::text).orElse(""), repositories);
        } catch (JobFailure failed) {
            throw failed.refusal();
        }
    }

    private static String names(Stream<RPackage> packages) {
        return packages.map(it -> it.name() + "_" + it.version()).collect(Collectors.joining(" "));
    }

    @Override
    public Digest install(ROffers.Offer offer, List<Digest> seen, Digest key)
            throws IOException, JobFailure, PublishRefusal, InterruptedException {
        RPackage it = offer.it();
        if (!RRepositories.isAddress(offer.address()))
            throw new PublishRefusal(
                    400,
                    "the package repository has no valid download URL for " + it
                            + "; contact the repository's maintainer");
        Digest archive = workshop.run(BuildStep.of("installing " + it, "Rscript", "install.R")
                .seeing(seen)
                .with(Map.of(
                        "CARREL_PACKAGE", it.name(),
                        "CARREL_ADDRESS", offer.address(),
                        "CARREL_INSIDE", it.from() instanceof RPackage.GitHub(var _, var inside) ? inside : "")));
        // anything beside it would stand in the place of other packages, in the jobs that see it
        try (Stream<Path> made = Files.list(workshop.files().tree(archive))) {
            if (!made.map(top -> String.valueOf(top.getFileName())).toList().equals(List.of(it.name())))
                throw new PublishRefusal(
                        400,
                        "the package " + it + " installed files in the R library outside its own"
                                + " directory; report this to the package's author");
        }
        workshop.files().cache(key, archive);
        return archive;
    }
}
