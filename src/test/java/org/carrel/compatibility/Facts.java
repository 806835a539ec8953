package org.carrel.compatibility;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The facts about one interface of one version, and the rules for comparing two versions.
public final class Facts {
    private final Map<String, Set<Fact>> bySubject = new HashMap<>();

    static Facts parse(List<String> lines) {
        Facts facts = new Facts();
        lines.forEach(line -> facts.add(Fact.parse(line)));
        return facts;
    }

    public void add(String subject, String value) {
        add(new Fact(subject, value, false, false));
    }

    void add(Fact fact) {
        bySubject.computeIfAbsent(fact.subject(), _ -> new LinkedHashSet<>()).add(fact);
    }

    Set<String> subjects() {
        return Set.copyOf(bySubject.keySet());
    }

    /// Sorted, so that two recordings can be compared with `diff`.
    List<String> lines() {
        return all().stream().map(Fact::toString).sorted().toList();
    }

    /// One sentence for each change that breaks a user of `released`. An addition is a break only if it is required.
    List<String> breaksSince(Facts released) {
        List<String> breaks = new ArrayList<>();
        for (Fact old : released.all()) {
            List<Fact> same = about(old.subject()).stream()
                    .filter(fact -> fact.value().equals(old.value()))
                    .toList();
            if (about(old.subject()).isEmpty()) breaks.add("removed or renamed: " + old);
            else if (same.isEmpty()) breaks.add("changed: " + old + ", but is now " + valuesOf(old.subject()));
            else if (old.alwaysSent() && same.stream().noneMatch(Fact::alwaysSent))
                breaks.add("no longer always sent: " + old);
        }
        for (Fact fact : all()) {
            boolean wasRequired = released.about(fact.subject()).stream().anyMatch(Fact::required);
            if (fact.required()
                    && !wasRequired
                    && !released.about(fact.parent()).isEmpty()) breaks.add("newly required: " + fact);
        }
        return breaks.stream().sorted().toList();
    }

    private List<String> valuesOf(String subject) {
        return about(subject).stream().map(Fact::value).toList();
    }

    private Set<Fact> about(String subject) {
        return bySubject.getOrDefault(subject, Set.of());
    }

    private List<Fact> all() {
        return bySubject.values().stream().flatMap(Set::stream).toList();
    }
}
