package org.carrel.cluster.trust;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.domain.Require;
import org.carrel.cluster.trust.ShutOutList.Word;

/// All revocations and re-admissions of one node, in the replicated store. A re-admission names the revocations that
/// it lifts, so a concurrent revocation stays in force.
/// @param entries by an ID that their signature covers, so a node without the cluster key cannot add any
public record NodeRevocations(Map<String, Entry> entries) {
    private static final Pattern ID = Pattern.compile("[a-z0-9-]{1,40}");

    static final NodeRevocations NONE = new NodeRevocations(Map.of());

    /// @param word      the part that earlier versions understand
    /// @param lifts     the IDs of the revocations that a re-admission lifts
    /// @param signature covers the ID, the word and `lifts`; empty if the entry comes from an earlier version
    public record Entry(Word word, List<String> lifts, Optional<String> signature) {
        public Entry {
            lifts = List.copyOf(lifts);
        }
    }

    public NodeRevocations {
        entries = Map.copyOf(entries);
        entries.forEach((id, entry) -> Stream.concat(Stream.of(id), entry.lifts().stream())
                .forEach(each -> Require.matching(ID, each, "a revocation ID")));
    }

    /// The record for a word from an earlier version.
    public static NodeRevocations unordered(Word word) {
        return new NodeRevocations(Map.of(idOfUnordered(word), new Entry(word, List.of(), Optional.empty())));
    }

    static String idOfUnordered(Word word) {
        return word.at() + (word.out() ? "-out" : "-in");
    }

    /// The IDs of the revocations that nothing has lifted.
    List<String> inForce() {
        return entries.entrySet().stream()
                .filter(each -> each.getValue().word().out() && !isLifted(each.getKey(), each.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /// Entries from earlier versions have only a time. They can replace each other, but never an entry of this version.
    private boolean isLifted(String id, Entry revocation) {
        if (entries.values().stream().anyMatch(other -> other.lifts().contains(id))) return true;
        if (revocation.signature().isPresent()) return false;
        return isEcho(revocation)
                || entries.values().stream()
                        .anyMatch(other -> other.signature().isEmpty()
                                && !isEcho(other)
                                && other.word().at() > revocation.word().at());
    }

    /// Whether an earlier version has merely passed on a word of this version.
    private boolean isEcho(Entry unordered) {
        return entries.values().stream()
                .anyMatch(other -> other.signature().isPresent()
                        && idOfUnordered(other.word()).equals(idOfUnordered(unordered.word())));
    }

    /// The latest revocation in force, or else the latest re-admission.
    Optional<Word> current() {
        List<String> inForce = inForce();
        Stream<Entry> candidates = inForce.isEmpty()
                ? entries.values().stream().filter(entry -> !entry.word().out())
                : inForce.stream().map(entries::get);
        return candidates
                .map(Entry::word)
                .max(Comparator.comparingLong(Word::at).thenComparing(Word::signature));
    }

    long latestTime() {
        return entries.values().stream()
                .mapToLong(entry -> entry.word().at())
                .max()
                .orElse(0);
    }

    /// Two entries with one ID can differ only in the encoding of their signatures, or in the node's name.
    NodeRevocations merged(NodeRevocations other) {
        Map<String, Entry> both = new HashMap<>(entries);
        other.entries.forEach(
                (id, entry) -> both.merge(id, entry, BinaryOperator.minBy(Comparator.comparing(Entry::toString))));
        return new NodeRevocations(both);
    }
}
