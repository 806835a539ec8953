package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Finds and installs R packages for one build.
interface RPackageSource {
    Optional<RPackage> findInstalled(String name);

    /// Returns installation advice for an administrator; see `InstallAdvice.instruction`.
    String installAdvice(List<String> packages);

    Optional<Digest> cached(Digest key) throws IOException;

    /// Runs a build step that lists the packages in the repositories.
    /// @param wanted the packages whose older versions are also searched for
    RAvailablePackages search(RPackage.Repositories repositories, List<RPackage> wanted)
            throws IOException, PublishRefusal, InterruptedException;

    /// Runs a build step that installs a package, and caches the result.
    /// @param dependencies the package archives that the step can use in addition to the machine's packages
    /// @throws StepFailure if the installation fails
    Digest install(RAvailablePackages.Offer offer, List<Digest> dependencies, Digest key)
            throws IOException, StepFailure, PublishRefusal, InterruptedException;
}
