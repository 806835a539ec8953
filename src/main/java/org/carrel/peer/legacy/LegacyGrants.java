package org.carrel.peer.legacy;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.MetadataStore;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.quota.GrantRecord;
import org.carrel.domain.user.UserId;

/// Synchronizes quota grants with nodes that run an earlier Carrel version. Those nodes store each grant in node
/// metadata, with the key `grant.ID` and the value `USER TIME SESSIONS UNTIL BY`. They revoke a grant by deleting its
/// entry on all nodes.
public final class LegacyGrants implements LegacyMetadata.Part {
    private static final String PREFIX = "grant.";

    private final ReplicatedMap<GrantRecord> records;
    private final Accounts accounts;
    private final MetadataStore own;
    private final Nodes nodes;
    private final InstantSource time;
    /// The IDs of the grants that were last seen in each node's metadata.
    private final Map<NodeId, Set<String>> seenOnOthers = new HashMap<>();
    private Set<String> seenHere = Set.of();

    public LegacyGrants(
            ReplicatedMap<GrantRecord> records, Accounts accounts, MetadataStore own, Nodes nodes, InstantSource time) {
        this.records = records;
        this.accounts = accounts;
        this.own = own;
        this.nodes = nodes;
        this.time = time;
    }

    @Override
    public void reconcile(Map<OtherNode, Metadata> others, boolean mixed) throws IOException, InterruptedException {
        seenHere = receive(own.change(Metadata.Change.NOTHING), seenHere);
        others.forEach((node, metadata) ->
                seenOnOthers.put(node.id(), receive(metadata, seenOnOthers.getOrDefault(node.id(), Set.of()))));

        Set<String> obsolete = obsoleteKeys(seenHere);
        if (!obsolete.isEmpty()) own.change(new Metadata.Change(Map.of(), obsolete));
        for (OtherNode node : others.keySet()) {
            Set<String> keys = obsoleteKeys(seenOnOthers.getOrDefault(node.id(), Set.of()));
            if (!keys.isEmpty() && node.state() != OtherNode.State.UNREACHABLE)
                nodes.at(node.name()).change(new Metadata.Change(Map.of(), keys));
        }
        if (mixed) addMissingEntries(others.keySet());
    }

    /// @return the IDs of the grants in the metadata
    private Set<String> receive(Metadata metadata, Set<String> seenBefore) {
        Map<String, GrantRecord> changed = new HashMap<>();
        Set<String> ids = new HashSet<>();
        metadata.entries()
                .forEach((key, value) -> parse(key, value).ifPresent(grant -> {
                    ids.add(grant.id());
                    if (records.get(grant.id()).isEmpty())
                        changed.put(grant.id(), new GrantRecord(grant, accounts.idOf(grant.user()), false));
                }));
        for (String id : seenBefore)
            if (!ids.contains(id)) records.get(id).ifPresent(record -> changed.put(id, record.revoke()));
        records.merge(changed);
        return ids;
    }

    private Set<String> obsoleteKeys(Set<String> ids) {
        return ids.stream()
                .filter(id -> records.get(id).filter(this::isInForce).isEmpty())
                .map(id -> PREFIX + id)
                .collect(Collectors.toSet());
    }

    private boolean isInForce(GrantRecord record) {
        return !record.revoked() && record.grant().isValidAt(time.instant());
    }

    private void addMissingEntries(Set<OtherNode> others) throws IOException {
        Set<String> present = new HashSet<>(seenHere);
        others.forEach(node -> present.addAll(seenOnOthers.getOrDefault(node.id(), Set.of())));
        for (GrantRecord record : records.all().values()) {
            Grant grant = record.grant();
            if (present.contains(grant.id())
                    || !isInForce(record)
                    || !accounts.isAccountOf(grant.user(), record.account())) continue;
            String value = String.join(
                    " ",
                    grant.user().value(),
                    grant.time().toString(),
                    "" + grant.sessions(),
                    "" + grant.until(),
                    grant.by());
            seenHere = receive(own.change(Metadata.Change.set(PREFIX + grant.id(), value)), seenHere);
        }
    }

    private static Optional<Grant> parse(String key, String value) {
        String[] fields = value.split(" ");
        if (!key.startsWith(PREFIX) || fields.length != 5) return Optional.empty();
        try {
            return Optional.of(new Grant(
                    key.substring(PREFIX.length()),
                    new UserId(fields[0]),
                    Duration.parse(fields[1]),
                    Integer.parseInt(fields[2]),
                    Instant.parse(fields[3]),
                    fields[4]));
        } catch (IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }
}
