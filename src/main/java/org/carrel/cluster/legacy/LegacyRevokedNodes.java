package org.carrel.cluster.legacy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeId;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.NodeRevocations;
import org.carrel.cluster.trust.ShutOutList;
import org.carrel.cluster.trust.ShutOutList.Word;

/// Revoked nodes in the earlier versions: one file and one long poll, with one signed word for each node. The word
/// with the latest time wins there.
public final class LegacyRevokedNodes
        implements LegacyState, LegacyCall<LegacyRevokedNodes.Request, LegacyRevokedNodes.Response> {
    public static final String PATH = "/v1/shut-out";

    /// Each line is `NODE-ID TIME out|in SIGNATURE NAME`.
    private static final Path FILE = Path.of("node", "shut-out");
    /// The earlier versions reject a longer response.
    private static final int MAX_WORDS = 256;
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final ReplicatedStore store;
    private final ReplicatedMap<NodeRevocations> records;
    private final ShutOutList list;

    /// @param digest from the previous response
    public record Request(String digest, long waitMillis) {}

    /// @param words the receiver merges them, so they need not be complete
    public record Response(String nodeId, String digest, List<SentWord> words) {}

    public record SentWord(String node, String name, long at, boolean out, String signature) {
        static SentWord of(Word word) {
            return new SentWord(word.node().value(), word.name(), word.at(), word.out(), word.signature());
        }

        Word word() {
            return new Word(new NodeId(node), name, at, out, signature);
        }
    }

    public LegacyRevokedNodes(ReplicatedStore store, ReplicatedMap<NodeRevocations> records, ShutOutList list) {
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

    private static Word parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 5 || !fields[2].matches("out|in"))
            throw new IllegalArgumentException("expected five fields");
        return new Word(
                new NodeId(fields[0]), fields[4], Long.parseLong(fields[1]), fields[2].equals("out"), fields[3]);
    }

    /// The store ignores a word that is not signed with the cluster key.
    private void receive(Word word) throws IOException {
        records.merge(Map.of(word.node().value(), NodeRevocations.unordered(word)));
        // The sender has admitted a node that stays revoked here, and only a later word changes that.
        Optional<Word> overruled =
                list.wordFor(word.node()).filter(own -> own.out() && !word.out() && own.at() <= word.at());
        if (overruled.isPresent() && isStored(word) && list.canSay())
            list.say(word.node(), overruled.get().name(), true);
    }

    private boolean isStored(Word word) {
        return records.get(word.node().value()).stream()
                .flatMap(record -> record.entries().values().stream())
                .anyMatch(
                        entry -> entry.word().at() == word.at() && entry.word().out() == word.out());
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
    public Response answer(Caller caller, Request question) throws InterruptedException {
        Duration wait = Duration.ofMillis(Math.clamp(question.waitMillis(), 0, MAX_WAIT.toMillis()));
        Batch<ReplicatedStore.Key> batch =
                store.changedKeys(List.of(records), CursorText.parse(question.digest()), MAX_WORDS, wait);
        List<SentWord> words = batch.changes().stream()
                .flatMap(each -> list.wordFor(new NodeId(each.key())).stream())
                .map(SentWord::of)
                .toList();
        return new Response(caller.me().value(), CursorText.of(batch.next()), words);
    }

    @Override
    public Optional<Poll<Request, Response>> poll() {
        return Optional.of(new Poll<>() {
            private String digest = "";

            @Override
            public Request nextQuestion() {
                return new Request(digest, MAX_WAIT.toMillis());
            }

            @Override
            public boolean receive(Response answer) throws IOException {
                if (answer.words().size() > MAX_WORDS)
                    throw new IOException("the node sent too many revocations in one response");
                for (SentWord sent : answer.words()) LegacyRevokedNodes.this.receive(sent.word());
                digest = answer.digest();
                return false;
            }
        });
    }
}
