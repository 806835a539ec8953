package org.carrel.feature.publishing.build;

import java.util.Optional;

/// The packages that the machine has for one R.
record RLibrary(InstalledTool r) {
    Optional<RPackage> find(String name) {
        return r.libraries().stream()
                .flatMap(library -> Dcf.description(library.resolve(name)).stream())
                .flatMap(description -> RPackage.described(description, new RPackage.Machine()).stream())
                .findFirst();
    }
}
