package org.carrel.feature.publishing.build;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// One installed version of a tool on this machine.
/// @param program the tool's main executable
/// @param libraries the directories of the system's packages for the tool, in order of precedence
record InstalledTool(Tool tool, Path program, DottedVersion version, List<Path> libraries) {
    /// The packages that are not installed in any version.
    List<String> missing(List<String> packages) {
        Predicate<String> isInstalled =
                tool == Tool.R ? name -> new RLibrary(this).find(name).isPresent() : PythonLibrary.of(this)::has;
        return packages.stream().filter(isInstalled.negate()).toList();
    }
}
