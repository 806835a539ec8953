package org.carrel.cluster.store;

import java.time.Instant;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Declares one kind of record in the replicated store. Start with [#of], which lets only gateways read and write.
/// @param name the name of the file and of the type in the peer protocol; it must never change
/// @param json the Java record that is stored and sent as JSON, so its component names are a storage format
/// @param merge combines two records with the same key; it must be commutative, associative and idempotent, which
///     `MergeLaws` tests
/// @param maxRecords the number of records at which this node stops creating new ones
/// @param writers the nodes from which records are accepted
/// @param readers the nodes to which records are sent
/// @param forAgents removes the data that agent-only nodes must not see; merging the result into the complete record
///     must change nothing
/// @param keepUntil returns the time after which every node drops the record; leave a margin for clock skew
/// @param isValid validates the key and the record before merging, for example by checking a signature
/// @param failOnDamage whether a damaged line on disk prevents startup; otherwise the line is skipped and reported
/// @param prunes whether `merge` drops old entries, which a node may need again later; if so, a record is sent again to
///     any node that lacks part of it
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

    /// Returns a copy of this type that agents may also read. Agents receive each record only after
    /// `withoutSecrets` has filtered it.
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
