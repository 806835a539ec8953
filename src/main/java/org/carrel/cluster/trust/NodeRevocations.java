package org.carrel.cluster.trust;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.cluster.trust.RevokedNodeList.RevocationDecision;
import org.carrel.domain.Require;

/// All revocations and re-admissions of one node, in the replicated store. A re-admission names the revocations that it
/// lifts, so a concurrent revocation stays in force.
/// @param entries the entries by ID; the signature covers the ID, so a node without the cluster key cannot add entries
public record NodeRevocations(Map<String, Entry> entries) {
    private static final Pattern ID = Pattern.compile("[a-z0-9-]{1,40}");

    static final NodeRevocations NONE = new NodeRevocations(Map.of());

    /// @param word the signed decision, which is the part that earlier versions understand. COMPAT(c597d6f5)
    /// @param lifts the IDs of the revocations that a re-admission lifts
    /// @param signature the signature of the ID, the decision and `lifts`; empty if the entry comes from an earlier
    ///     version
    public record Entry(RevocationDecision word, List<String> lifts, Optional<String> signature) {
        public Entry {
            lifts = List.copyOf(lifts);
        }
    }

    public NodeRevocations {
        entries = Map.copyOf(entries);
        entries.forEach((id, entry) -> Stream.concat(Stream.of(id), entry.lifts().stream())
                .forEach(each -> Require.matching(ID, each, "a revocation ID")));
    }

    /// COMPAT(c597d6f5): Creates the record for a revocation or re-admission that came from an earlier Carrel version.
    public static NodeRevocations unordered(RevocationDecision word) {
        return new NodeRevocations(Map.of(idOfUnordered(word), new Entry(word, List.of(), Optional.empty())));
    }

    static String idOfUnordered(RevocationDecision word) {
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

    /// Returns whether a revocation has been lifted. Normally, a re-admission must name the revocation's ID.
    ///
    /// COMPAT(c597d6f5): Entries from earlier Carrel versions name no IDs, so among them the latest entry wins.
    /// Such an entry never lifts a revocation that this version made.
    private boolean isLifted(String id, Entry revocation) {
        if (entries.values().stream().anyMatch(other -> other.lifts().contains(id))) return true;
        if (revocation.signature().isPresent()) return false;
        return isEcho(revocation)
                || entries.values().stream()
                        .anyMatch(other -> other.signature().isEmpty()
                                && !isEcho(other)
                                && other.word().at() > revocation.word().at());
    }

    /// COMPAT(c597d6f5): Returns whether an entry from an older node is only a forwarded copy of an upgraded node's
    /// entry.
    private boolean isEcho(Entry unordered) {
        return entries.values().stream()
                .anyMatch(other -> other.signature().isPresent()
                        && idOfUnordered(other.word()).equals(idOfUnordered(unordered.word())));
    }

    /// The latest revocation in force, or else the latest re-admission.
    Optional<RevocationDecision> current() {
        List<String> inForce = inForce();
        Stream<Entry> candidates = inForce.isEmpty()
                ? entries.values().stream().filter(entry -> !entry.word().out())
                : inForce.stream().map(entries::get);
        return candidates
                .map(Entry::word)
                .max(Comparator.comparingLong(RevocationDecision::at).thenComparing(RevocationDecision::signature));
    }

    long latestTime() {
        return entries.values().stream()
                .mapToLong(entry -> entry.word().at())
                .max()
                .orElse(0);
    }

    /// Returns the entries of both records. For a duplicate ID, one entry is enough: the two can differ only in the
    /// encoding of their signatures or in the node's name.
    NodeRevocations merged(NodeRevocations other) {
        Map<String, Entry> both = new HashMap<>(entries);
        other.entries.forEach(
                (id, entry) -> both.merge(id, entry, BinaryOperator.minBy(Comparator.comparing(Entry::toString))));
        return new NodeRevocations(both);
    }
}
