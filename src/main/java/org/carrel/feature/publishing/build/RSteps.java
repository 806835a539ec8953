package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Provides R packages from this machine, from the cache, or from a repository. The build steps `look.R` and
/// `install.R` access the repositories.
record RSteps(InstalledTool r, BuildStepRunner stepRunner) implements RPackageSource {
    /// The maximum size of the list of available packages. The list for all of CRAN is about 5 MB.
    private static final int MAX_INDEX_BYTES = 64 << 20;

    @Override
    public String installAdvice(List<String> packages) {
        return InstallAdvice.ofThisMachine().instruction(r, packages);
    }

    @Override
    public Optional<RPackage> findInstalled(String name) {
        return r.findRPackage(name);
    }

    @Override
    public Optional<Digest> cached(Digest key) throws IOException {
        return stepRunner.files().cached(key);
    }

    @Override
    public RAvailablePackages search(RPackage.Repositories repositories, List<RPackage> wanted)
            throws IOException, PublishRefusal, InterruptedException {
        BuildStep step = BuildStep.of("searching the package repositories", "Rscript", "look.R")
                .withEnvironment(Map.of(
                        "CARREL_REPOSITORIES", String.join(" ", repositories.addresses()),
                        "CARREL_WANTED", names(wanted.stream()),
                        "CARREL_UNDESCRIBED",
                                names(wanted.stream()
                                        .filter(it -> it.dependencies().isEmpty()))));
        BundleFiles found = stepRunner.filesOf(stepRunner.runRequired(step));
        Optional<byte[]> offers = found.bytes("OFFERS", MAX_INDEX_BYTES);
        return new RAvailablePackages(offers.map(BundleFiles::text).orElse(""), repositories);
    }

    private static String names(Stream<RPackage> packages) {
        return packages.map(it -> it.name() + "_" + it.version()).collect(Collectors.joining(" "));
    }

    @Override
    public Digest install(RAvailablePackages.Offer offer, List<Digest> dependencies, Digest key)
            throws IOException, StepFailure, PublishRefusal, InterruptedException {
        RPackage it = offer.rPackage();
        if (!RRepositories.isAddress(offer.address()))
            throw PublishRefusal.badRequest("the package repository has no valid download URL for " + it
                    + "; contact the repository's maintainer");
        Digest archive = stepRunner.run(BuildStep.of("installing " + it, "Rscript", "install.R")
                .withPackages(dependencies)
                .withEnvironment(Map.of(
                        "CARREL_PACKAGE", it.name(),
                        "CARREL_ADDRESS", offer.address(),
                        "CARREL_INSIDE", it.from() instanceof RPackage.GitHub(var _, var inside) ? inside : "")));
        // The archive must contain only the package's own directory. An extra directory could replace another package
        // in the steps that use this archive.
        try (Stream<Path> made = Files.list(stepRunner.files().tree(archive))) {
            if (!made.map(top -> String.valueOf(top.getFileName())).toList().equals(List.of(it.name())))
                throw PublishRefusal.badRequest(
                        "the package " + it + " installed files in the R library outside its own"
                                + " directory; report this to the package's author");
        }
        stepRunner.files().cache(key, archive);
        return archive;
    }
}
