package org.carrel.feature.publishing.build;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// One version of a tool on this machine.
/// @param program   its main one
/// @param libraries where the machine's own packages for it lie, the first that counts first
record InstalledTool(Tool tool, Path program, Dotted version, List<Path> libraries) {
    /// The packages that are not installed in any version.
    List<String> missing(List<String> packages) {
        Predicate<String> isInstalled =
                tool == Tool.R ? name -> new RLibrary(this).find(name).isPresent() : PythonLibrary.of(this)::has;
        return packages.stream().filter(isInstalled.negate()).toList();
    }
}
