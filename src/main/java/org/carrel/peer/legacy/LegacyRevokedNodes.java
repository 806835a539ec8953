package org.carrel.peer.legacy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.NodeRevocations;
import org.carrel.cluster.trust.RevokedNodeList;
import org.carrel.cluster.trust.RevokedNodeList.RevocationDecision;
import org.carrel.domain.machine.NodeId;

/// Imports and exchanges node revocations in the format of earlier versions, which use one file and one long poll.
/// Those versions keep only the latest signed decision for each node.
public final class LegacyRevokedNodes
        implements LegacyState, LegacyCall<LegacyRevokedNodes.Request, LegacyRevokedNodes.Response> {
    public static final String PATH = "/v1/shut-out";

    /// Each line is `NODE-ID TIME out|in SIGNATURE NAME`.
    private static final Path FILE = Path.of("node", "shut-out");
    /// Earlier versions reject a response with more entries.
    private static final int MAX_DECISIONS = 256;
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final ReplicatedStore store;
    private final ReplicatedMap<NodeRevocations> records;
    private final RevokedNodeList list;

    /// @param digest the digest from the previous response
    public record Request(String digest, long waitMillis) {}

    /// @param words the changed decisions; the list may be partial, because the receiver merges it
    public record Response(String nodeId, String digest, List<DecisionJson> words) {}

    public record DecisionJson(String node, String name, long at, boolean out, String signature) {
        static DecisionJson of(RevocationDecision decision) {
            return new DecisionJson(
                    decision.node().value(), decision.name(), decision.at(), decision.out(), decision.signature());
        }

        RevocationDecision toDecision() {
            return new RevocationDecision(new NodeId(node), name, at, out, signature);
        }
    }

    public LegacyRevokedNodes(ReplicatedStore store, ReplicatedMap<NodeRevocations> records, RevokedNodeList list) {
        this.store = store;
        this.records = records;
        this.list = list;
    }

    @Override
    public List<Path> files() {
        return List.of(FILE);
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        Path file = stateDirectory.resolve(FILE);
        if (Files.notExists(file)) return;
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) receive(parse(line));
        } catch (IllegalArgumentException damaged) {
            throw new IOException(
                    file + " is damaged; delete it, and this node will fetch the list of revoked nodes from its peers",
                    damaged);
        }
    }

    private static RevocationDecision parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 5 || !fields[2].matches("out|in"))
            throw new IllegalArgumentException("expected five fields");
        return new RevocationDecision(
                new NodeId(fields[0]), fields[4], Long.parseLong(fields[1]), fields[2].equals("out"), fields[3]);
    }

    /// Merges a decision. The store ignores it unless it is signed with the cluster key.
    private void receive(RevocationDecision decision) throws IOException {
        records.merge(Map.of(decision.node().value(), NodeRevocations.unordered(decision)));
        // If the sender has admitted a node that is still revoked here, issue a newer revocation for the sender to
        // adopt.
        Optional<RevocationDecision> overruled = list.decisionFor(decision.node())
                .filter(own -> own.out() && !decision.out() && own.at() <= decision.at());
        if (overruled.isPresent() && isStored(decision) && list.canRevoke())
            list.setRevoked(decision.node(), overruled.get().name(), true);
    }

    private boolean isStored(RevocationDecision decision) {
        return records.get(decision.node().value()).stream()
                .flatMap(record -> record.entries().values().stream())
                .anyMatch(entry ->
                        entry.word().at() == decision.at() && entry.word().out() == decision.out());
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(this);
    }

    @Override
    public String path() {
        return PATH;
    }

    @Override
    public Response handle(Caller caller, Request request) throws InterruptedException {
        Duration wait = Duration.ofMillis(Math.clamp(request.waitMillis(), 0, MAX_WAIT.toMillis()));
        Batch<ReplicatedStore.Key> batch =
                store.changedKeys(List.of(records), CursorText.parse(request.digest()), MAX_DECISIONS, wait);
        List<DecisionJson> decisions = batch.changes().stream()
                .flatMap(each -> list.decisionFor(new NodeId(each.key())).stream())
                .map(DecisionJson::of)
                .toList();
        return new Response(caller.me().value(), CursorText.of(batch.next()), decisions);
    }

    @Override
    public Optional<Poll<Request, Response>> poll() {
        return Optional.of(new Poll<>() {
            private String digest = "";

            @Override
            public Request nextRequest() {
                return new Request(digest, MAX_WAIT.toMillis());
            }

            @Override
            public boolean receive(Response answer) throws IOException {
                if (answer.words().size() > MAX_DECISIONS)
                    throw new IOException("the node sent too many revocations in one response");
                for (DecisionJson sent : answer.words()) LegacyRevokedNodes.this.receive(sent.toDecision());
                digest = answer.digest();
                return false;
            }
        });
    }
}
