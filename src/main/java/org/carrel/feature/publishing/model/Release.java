package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.Map;

/// What a build has made of a bundle: all that any machine needs to run it.
/// @param files    the archive of the app's directory
/// @param packages the list of its `InstalledPackage`s
/// @param runtime  what it is started with, in the toolchain's words; at most 16
public record Release(Digest files, Digest packages, Map<String, String> runtime) {
    public Release {
        runtime = Map.copyOf(runtime);
        require(runtime.size() <= 16, "a published app can have at most 16 runtime settings");
        require(
                runtime.values().stream().allMatch(it -> it.length() <= 1024),
                "a runtime setting of a published app can have at most 1024 characters");
    }

    /// The same for the same files and packages, and as hard to guess as they are.
    public String name() {
        return files.value().substring(0, 32) + "-" + packages.value().substring(0, 16);
    }
}
