package org.carrel.feature.publishing.build;

import java.util.Optional;

/// The system packages of one R installation.
record RLibrary(InstalledTool r) {
    Optional<RPackage> find(String name) {
        return r.libraries().stream()
                .flatMap(library -> DcfParser.description(library.resolve(name)).stream())
                .flatMap(description -> RPackage.fromDescription(description, new RPackage.Machine()).stream())
                .findFirst();
    }
}
