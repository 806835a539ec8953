package org.carrel.compatibility;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The facts about one interface of one version, and the rules for comparing two versions.
public final class InterfaceFacts {
    private final Map<String, Set<InterfaceFact>> bySubject = new HashMap<>();

    static InterfaceFacts parse(List<String> lines) {
        InterfaceFacts facts = new InterfaceFacts();
        lines.forEach(line -> facts.add(InterfaceFact.parse(line)));
        return facts;
    }

    public void add(String subject, String value) {
        add(new InterfaceFact(subject, value, false, false));
    }

    void add(InterfaceFact fact) {
        bySubject.computeIfAbsent(fact.subject(), _ -> new LinkedHashSet<>()).add(fact);
    }

    Set<String> subjects() {
        return Set.copyOf(bySubject.keySet());
    }

    /// Returns the facts as sorted lines, so that two recordings can be compared with `diff`.
    List<String> lines() {
        return all().stream().map(InterfaceFact::toString).sorted().toList();
    }

    /// Returns one sentence for each change that is incompatible with `released`. An addition is incompatible only
    /// if callers must supply it.
    List<String> breaksSince(InterfaceFacts released) {
        List<String> breaks = new ArrayList<>();
        for (InterfaceFact old : released.all()) {
            List<InterfaceFact> same = about(old.subject()).stream()
                    .filter(fact -> fact.value().equals(old.value()))
                    .toList();
            if (about(old.subject()).isEmpty()) breaks.add("removed or renamed: " + old);
            else if (same.isEmpty()) breaks.add("changed: " + old + ", but is now " + valuesOf(old.subject()));
            else if (old.alwaysSent() && same.stream().noneMatch(InterfaceFact::alwaysSent))
                breaks.add("no longer always sent: " + old);
        }
        for (InterfaceFact fact : all()) {
            boolean wasRequired = released.about(fact.subject()).stream().anyMatch(InterfaceFact::required);
            if (fact.required()
                    && !wasRequired
                    && !released.about(fact.parent()).isEmpty()) breaks.add("newly required: " + fact);
        }
        return breaks.stream().sorted().toList();
    }

    private List<String> valuesOf(String subject) {
        return about(subject).stream().map(InterfaceFact::value).toList();
    }

    private Set<InterfaceFact> about(String subject) {
        return bySubject.getOrDefault(subject, Set.of());
    }

    private List<InterfaceFact> all() {
        return bySubject.values().stream().flatMap(Set::stream).toList();
    }
}
