package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Ranks a node's Python installations by how well they suit one app.
///
/// The scan of the app's files is rough and may mistake a word for a package name. Such a mistake does not affect the
/// ranking, because every installation lacks that package.
final class PythonPreference {
    private static final int MAX_NAMES = 1000;
    private static final Pattern REQUIRES_PYTHON = Pattern.compile("(?m)^requires-python *= *[\"']([^\"']{1,50})");
    private static final Pattern DEPENDENCY = Pattern.compile("(?m)(?:^|[\"'])([A-Za-z][\\w.-]{0,99})");
    private static final Pattern IMPORT = Pattern.compile("(?m)(?:^|\")\\h{0,16}(?:import|from) (\\w{1,100})");

    private PythonPreference() {}

    /// Returns a comparator that puts the best installation first. The criteria, in order, are meeting
    /// `requires-python`, having the framework, and having the other packages.
    static Comparator<InstalledTool> of(Tool tool, ClientManifest manifest, BundleFiles files)
            throws IOException, PublishRefusal {
        if (tool != Tool.PYTHON) return MachineTools.NO_PREFERENCE;
        String project = files.readHead(PythonPackages.PYPROJECT);
        String entry = files.entry(manifest.mode(), manifest.entry());
        String source = files.readHead(files.has(entry) ? entry : entry.split(":")[0].replace('.', '/') + ".py");
        List<String> mentioned = Stream.concat(
                        find(IMPORT, source),
                        find(DEPENDENCY, files.readHead(manifest.requirements()) + "\n" + project))
                .distinct()
                .limit(MAX_NAMES)
                .toList();
        VersionRequirement wish = new VersionRequirement(
                "", find(REQUIRES_PYTHON, project).findFirst().orElse("").replace(" ", ""));
        return Comparator.comparing((InstalledTool python) -> !wish.allows(python.version()))
                .thenComparing(
                        python -> python.missing(manifest.mode().packages(tool)).size())
                .thenComparing(python -> python.missing(mentioned).size());
    }

    private static Stream<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
