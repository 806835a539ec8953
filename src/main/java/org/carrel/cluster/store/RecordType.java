package org.carrel.cluster.store;

import java.time.Instant;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Declares one kind of record in the replicated store. Start with [#of], which allows only gateways.
/// @param name         names the file, and identifies the type between nodes; it must never change
/// @param json         the Java record that is stored and sent as JSON, so its component names are a storage format
/// @param merge        combines two records with the same key. The result must not depend on the order of merging or
///                     on repetition; `MergeLaws` tests this.
/// @param maxRecords   above this number, this node creates no more records
/// @param writers      a record is accepted only from these nodes
/// @param readers      a record is sent only to these nodes
/// @param forAgents    removes what a node that is only an agent must not see. Merging the result into the complete
///                     record must change nothing.
/// @param keepUntil    after this time, each node drops the record. Leave a margin for differences between clocks.
/// @param isValid      checks the key and the record before it is merged, for example a signature
/// @param failOnDamage whether a damaged line on disk prevents the start; otherwise the line is skipped and reported
/// @param prunes       whether `merge` drops old entries, so that a node can drop one that it needs later. A record
///                     is then sent again when another node turns out to lack a part of it.
public record RecordType<V>(
        String name,
        Class<V> json,
        BinaryOperator<V> merge,
        int maxRecords,
        NodeGroup writers,
        NodeGroup readers,
        UnaryOperator<V> forAgents,
        Function<V, Instant> keepUntil,
        BiPredicate<String, V> isValid,
        boolean failOnDamage,
        boolean prunes) {

    public static <V> RecordType<V> of(String name, Class<V> json, BinaryOperator<V> merge, int maxRecords) {
        return new RecordType<>(
                name,
                json,
                merge,
                maxRecords,
                NodeGroup.GATEWAYS,
                NodeGroup.GATEWAYS,
                UnaryOperator.identity(),
                _ -> Instant.MAX,
                (_, _) -> true,
                false,
                false);
    }

    public RecordType<V> writtenBy(NodeGroup nodes) {
        return new RecordType<>(
                name, json, merge, maxRecords, nodes, readers, forAgents, keepUntil, isValid, failOnDamage, prunes);
    }

    public RecordType<V> readBy(NodeGroup nodes) {
        return new RecordType<>(
                name, json, merge, maxRecords, writers, nodes, forAgents, keepUntil, isValid, failOnDamage, prunes);
    }

    /// All nodes read the records, but agents receive only what the function leaves.
    public RecordType<V> readByAgentsAs(UnaryOperator<V> withoutSecrets) {
        return new RecordType<>(
                name,
                json,
                merge,
                maxRecords,
                writers,
                NodeGroup.ALL_NODES,
                withoutSecrets,
                keepUntil,
                isValid,
                failOnDamage,
                prunes);
    }

    public RecordType<V> keptUntil(Function<V, Instant> end) {
        return new RecordType<>(
                name, json, merge, maxRecords, writers, readers, forAgents, end, isValid, failOnDamage, prunes);
    }

    public RecordType<V> validIf(BiPredicate<String, V> check) {
        return new RecordType<>(
                name, json, merge, maxRecords, writers, readers, forAgents, keepUntil, check, failOnDamage, prunes);
    }

    public RecordType<V> failingOnDamage() {
        return new RecordType<>(
                name, json, merge, maxRecords, writers, readers, forAgents, keepUntil, isValid, true, prunes);
    }

    public RecordType<V> pruning() {
        return new RecordType<>(
                name, json, merge, maxRecords, writers, readers, forAgents, keepUntil, isValid, failOnDamage, true);
    }
}
