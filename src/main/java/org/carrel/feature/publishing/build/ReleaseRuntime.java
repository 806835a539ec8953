package org.carrel.feature.publishing.build;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.publishing.model.Release;

/// The parsed form of `Release.runtime`, which describes how to start a release.
/// @param entry the entry point, as returned by `BundleFiles.entry`
/// @param tools the tools that sessions need, in the versions used for the build
/// @param system the `MachineSystem` name that the packages were compiled for, or an empty string if the release has no
///     packages of its own
record ReleaseRuntime(PublishedKind mode, String entry, Map<Tool, DottedVersion> tools, String system) {
    /// Parses a release's runtime properties. A release without properties is a Shiny app that runs with the
    /// machine's R.
    /// @return empty if the release's kind needs a newer version of Carrel
    static Optional<ReleaseRuntime> of(Release release) {
        Map<String, String> properties = release.runtime();
        Map<Tool, DottedVersion> tools = new EnumMap<>(Tool.class);
        for (Tool tool : Tool.values())
            Optional.ofNullable(properties.get(tool.word()))
                    .ifPresent(version -> tools.put(tool, new DottedVersion(version)));
        return PublishedKind.find(properties.getOrDefault("mode", PublishedKind.SHINY.word()))
                .map(mode -> new ReleaseRuntime(
                        mode, properties.getOrDefault("entry", ""), tools, properties.getOrDefault("system", "")));
    }

    Map<String, String> toProperties() {
        Map<String, String> properties = new HashMap<>(Map.of("mode", mode.word(), "entry", entry, "system", system));
        tools.forEach((tool, version) -> properties.put(tool.word(), version.text()));
        return properties;
    }
}
