package org.carrel.feature.publishing.build;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The packages available in R repositories, parsed from the output of `look.R`. Current versions come first, followed
/// by the older versions that were requested.
final class RAvailablePackages {
    private final Map<String, List<Offer>> byName = new HashMap<>();

    /// @param address the URL of the package's archive
    record Offer(RPackage rPackage, String address) {}

    RAvailablePackages(String text, RPackage.Repositories from) {
        for (Map<String, String> fields : DcfParser.read(text))
            RPackage.fromDescription(fields, from)
                    .ifPresent(it -> byName.computeIfAbsent(it.name(), _ -> new ArrayList<>())
                            .add(new Offer(it, fields.getOrDefault("Address", ""))));
    }

    Optional<Offer> findExact(RPackage wanted) {
        return byName.getOrDefault(wanted.name(), List.of()).stream()
                .filter(offer -> offer.rPackage().version().isSame(wanted.version()))
                .findFirst();
    }

    Optional<Offer> current(String name) {
        return byName.getOrDefault(name, List.of()).stream().findFirst();
    }
}
