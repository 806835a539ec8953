package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Where packages of R come from, for one build.
interface RSupply {
    Optional<RPackage> ofMachine(String name);

    /// As `InstallAdvice.instruction`.
    String installAdvice(List<String> packages);

    Optional<Digest> cached(Digest key) throws IOException;

    /// Costs a job.
    /// @param wanted whose older versions are looked for
    ROffers look(RPackage.Repositories repositories, List<RPackage> wanted)
            throws IOException, PublishRefusal, InterruptedException;

    /// Costs a job, and puts the result into the cache.
    /// @param seen all that it gets to see beside the machine's packages
    /// @throws JobFailure when it doesn't install
    Digest install(ROffers.Offer offer, List<Digest> seen, Digest key)
            throws IOException, JobFailure, PublishRefusal, InterruptedException;
}
