package org.carrel.feature.pools.legacy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.cluster.MetadataStore;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.node.Metadata;
import org.carrel.feature.pools.model.PoolOverride;
import org.carrel.feature.pools.model.PoolOverride.Size;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.peer.legacy.LegacyMetadata;
import org.carrel.peer.legacy.LegacyRights;

/// COMPAT(c597d6f5): Synchronizes pool sizes and drain states with nodes that run earlier Carrel versions.
///
/// Those nodes use the metadata entry `pool.NAME`, with a value such as `2/10, draining instead of 1/5 since
/// 2026-05-01T08:00:00Z signed SIGNATURE`. The entry with the latest timestamp wins. This node writes the override's
/// change count as the timestamp, in epoch milliseconds.
/// @param pools the settings of the pools that this node manages
/// @param key the key that pool managers share. Entries from other nodes must be signed with this key
public record LegacyPoolOverrides(
        ReplicatedMap<PoolOverride> records, List<PoolRules> pools, OrderKey key, MetadataStore own)
        implements LegacyMetadata.Part {
    private static final String PREFIX = "pool.";
    private static final String SIGNED = " signed ";
    private static final Pattern TEXT =
            Pattern.compile("(\\d{1,4})/(\\d{1,4})(, draining)? instead of (\\d{1,4}/\\d{1,4}) since (\\S{1,40})");

    private record Choice(Size size, boolean draining, long at) {
        String text() {
            return size.minFree() + "/" + size.max() + (draining ? ", draining" : "") + " instead of "
                    + size.insteadOf() + " since " + Instant.ofEpochMilli(at);
        }

        static Optional<Choice> parse(String text) {
            Matcher parts = TEXT.matcher(text);
            if (!parts.matches()) return Optional.empty();
            try {
                Size size =
                        new Size(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)), parts.group(4));
                long at = Instant.parse(parts.group(5)).toEpochMilli();
                return Optional.of(new Choice(size, parts.group(3) != null, at));
            } catch (DateTimeException | ArithmeticException _) {
                return Optional.empty();
            }
        }
    }

    @Override
    public void reconcile(Map<OtherNode, Metadata> others, boolean mixed) throws IOException {
        Metadata here = own.change(Metadata.Change.NOTHING);
        for (PoolRules pool : pools) {
            Optional<Choice> latest = Stream.concat(
                            choiceIn(here, pool.name(), true).stream(),
                            others.values().stream()
                                    .flatMap(metadata -> choiceIn(metadata, pool.name(), false).stream()))
                    .max(Comparator.comparingLong(Choice::at));
            latest.ifPresent(choice -> receive(pool.name(), choice));
            if (mixed && countOf(pool.name()) > latest.map(Choice::at).orElse(0L)) send(pool);
        }
    }

    private Optional<Choice> choiceIn(Metadata metadata, String pool, boolean isOwn) {
        String[] parts = metadata.entries().getOrDefault(PREFIX + pool, "").split(SIGNED, 2);
        return Choice.parse(parts[0])
                .filter(_ -> isOwn
                        || parts.length == 2 && OrderKey.verify(key.publicKey(), message(pool, parts[0]), parts[1]));
    }

    private void receive(String pool, Choice choice) {
        if (choice.at() <= countOf(pool)) return;
        PoolOverride known = overrideOf(pool);
        records.merge(Map.of(
                pool,
                new PoolOverride(
                        LegacyRights.confirmed(known.size(), choice.at(), Optional.of(choice.size())),
                        LegacyRights.imported(known.serving(), choice.at(), !choice.draining(), true),
                        known.changes().atLeast(PoolOverride.CHOICE, choice.at()))));
    }

    private void send(PoolRules pool) throws IOException {
        PoolOverride override = overrideOf(pool.name());
        long count = override.changes().of(PoolOverride.CHOICE);
        String text = new Choice(override.sizeFor(pool), override.draining(), count).text();
        own.change(Metadata.Change.set(PREFIX + pool.name(), text + SIGNED + key.sign(message(pool.name(), text))));
    }

    private PoolOverride overrideOf(String pool) {
        return records.get(pool).orElse(PoolOverride.NONE);
    }

    private long countOf(String pool) {
        return overrideOf(pool).changes().of(PoolOverride.CHOICE);
    }

    private static byte[] message(String pool, String text) {
        return ("choice\n" + pool + "\n" + text).getBytes(StandardCharsets.UTF_8);
    }
}
