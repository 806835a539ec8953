package org.carrel.feature.publishing.build;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.publishing.model.Release;

/// What a release is started with: `Release.runtime`, read.
/// @param entry  as `BundleFiles.entry`
/// @param tools  that its sessions need, as it was built with them
/// @param system that its packages are compiled for, as in `MachineSystem`; empty where it brings none
record ReleaseRuntime(PublishedKind mode, String entry, Map<Tool, Dotted> tools, String system) {
    /// One that says nothing is a Shiny app for the machine's R.
    /// @return empty for a kind that only a newer Carrel knows
    static Optional<ReleaseRuntime> of(Release release) {
        Map<String, String> words = release.runtime();
        Map<Tool, Dotted> tools = new EnumMap<>(Tool.class);
        for (Tool tool : Tool.values())
            Optional.ofNullable(words.get(tool.word())).ifPresent(version -> tools.put(tool, new Dotted(version)));
        return PublishedKind.find(words.getOrDefault("mode", PublishedKind.SHINY.word()))
                .map(mode -> new ReleaseRuntime(
                        mode, words.getOrDefault("entry", ""), tools, words.getOrDefault("system", "")));
    }

    Map<String, String> words() {
        Map<String, String> words = new HashMap<>(Map.of("mode", mode.word(), "entry", entry, "system", system));
        tools.forEach((tool, version) -> words.put(tool.word(), version.text()));
        return words;
    }
}
