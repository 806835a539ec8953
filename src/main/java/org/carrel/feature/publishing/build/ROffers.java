package org.carrel.feature.publishing.build;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What repositories have, as `look.R` writes it: their current packages, then older ones that were asked for.
final class ROffers {
    private final Map<String, List<Offer>> byName = new HashMap<>();

    /// @param address of its archive
    record Offer(RPackage it, String address) {}

    ROffers(String text, RPackage.Repositories from) {
        for (Map<String, String> fields : Dcf.read(text))
            RPackage.described(fields, from)
                    .ifPresent(it -> byName.computeIfAbsent(it.name(), _ -> new ArrayList<>())
                            .add(new Offer(it, fields.getOrDefault("Address", ""))));
    }

    Optional<Offer> exactly(RPackage wanted) {
        return byName.getOrDefault(wanted.name(), List.of()).stream()
                .filter(offer -> offer.it().version().isSame(wanted.version()))
                .findFirst();
    }

    Optional<Offer> current(String name) {
        return byName.getOrDefault(name, List.of()).stream().findFirst();
    }
}
