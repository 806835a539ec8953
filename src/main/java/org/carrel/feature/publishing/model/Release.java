package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.Digest;

/// The result of building a bundle. A release contains everything that a machine needs to run the app.
/// @param files the digest of the archive that contains the app's directory
/// @param packages the digest of the list of `InstalledPackage` entries
/// @param runtime at most 16 toolchain-specific settings for starting the app
public record Release(Digest files, Digest packages, Map<String, String> runtime) {
    /// The runtime setting that gives the library a second name, such as `r-4.3`.
    public static final String LIBRARY_LINK = "library-link";
    /// The runtime setting that marks static content as a pin.
    public static final String PIN = "pin";
    /// The runtime setting that marks a release whose processes get the variables for calling Carrel.
    /// COMPAT(0.10.0): Earlier releases lack it, so that an upgrade changes neither their rights nor their time
    /// zone.
    public static final String CALLS_CARREL = "calls-carrel";

    public Release {
        runtime = Map.copyOf(runtime);
        require(runtime.size() <= 16, "a published app can have at most 16 runtime settings");
        require(
                runtime.values().stream().allMatch(it -> it.length() <= 1024),
                "a runtime setting of a published app can have at most 1024 characters");
    }

    /// Returns a name that is derived from the digests of the files and packages, and is therefore hard to guess.
    public String name() {
        return files.value().substring(0, 32) + "-" + packages.value().substring(0, 16);
    }

    public Optional<String> libraryLink() {
        return Optional.ofNullable(runtime.get(LIBRARY_LINK)).filter(it -> it.matches("[a-z]+-[0-9.]+"));
    }

    /// Returns whether programs call this release through processes that they share.
    @JsonIgnore
    public boolean isApi() {
        return Set.of("api", "python-api", "python-fastapi").contains(runtime.getOrDefault("mode", ""));
    }

    /// Returns whether this release consists of files that are served as they are.
    @JsonIgnore
    public boolean isStatic() {
        String mode = runtime.getOrDefault("mode", "");
        return mode.endsWith("static") || mode.endsWith("script");
    }

    public boolean callsCarrel() {
        return runtime.containsKey(CALLS_CARREL);
    }

    public Release withFiles(Digest other) {
        return new Release(other, packages, runtime);
    }
}
