package org.carrel.feature.publishing.build;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// One installed version of a tool on this machine.
/// @param program the tool's main executable
/// @param libraries the directories of the system's packages for the tool, in order of precedence
record InstalledTool(Tool tool, Path program, DottedVersion version, List<Path> libraries) {
    /// Returns those of the given packages that are not installed. Versions are ignored.
    List<String> missing(List<String> packages) {
        Predicate<String> isInstalled =
                tool == Tool.R ? name -> findRPackage(name).isPresent() : PythonLibrary.of(this)::has;
        return packages.stream().filter(isInstalled.negate()).toList();
    }

    /// Finds a system package of this R installation.
    Optional<RPackage> findRPackage(String name) {
        return libraries.stream()
                .flatMap(library -> DcfParser.description(library.resolve(name)).stream())
                .flatMap(description -> RPackage.fromDescription(description, new RPackage.Machine()).stream())
                .findFirst();
    }
}
