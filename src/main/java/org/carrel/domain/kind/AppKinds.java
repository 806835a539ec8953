package org.carrel.domain.kind;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The app kinds that Carrel supports, with the traits that their drivers declare.
public record AppKinds(Map<KindId, Set<KindTrait>> traits) {
    public AppKinds {
        traits = Map.copyOf(traits);
    }

    /// Returns whether the kind has the trait. Returns false for an unknown kind.
    public boolean has(KindId kind, KindTrait trait) {
        return traits.getOrDefault(kind, Set.of()).contains(trait);
    }

    /// Returns the names of all kinds in alphabetical order.
    public Set<String> names() {
        return traits.keySet().stream().map(KindId::value).collect(Collectors.toCollection(TreeSet::new));
    }

    /// Lists the kinds that have the trait for use in a message, for example `shiny and web`.
    public String namesWith(KindTrait trait) {
        return names().stream().filter(name -> has(new KindId(name), trait)).collect(Collectors.joining(" and "));
    }

    /// Returns the kind that has the trait. The trait must be unique to one kind.
    public Optional<KindId> kindWith(KindTrait trait) {
        return traits.keySet().stream().filter(kind -> has(kind, trait)).findFirst();
    }
}
