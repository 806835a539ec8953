package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeId;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.WriteRefused;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes that have been revoked. Every revocation and re-admission is signed with the cluster key, so any node may
/// pass them on, but only a node with the key can make them. A change takes effect at once, even on a full disk.
///
/// The list is empty until [#keepIn] is called, which must happen before the node accepts peers.
public final class ShutOutList {
    /// including nodes that were admitted again
    static final int MAX_NODES = 1_000;

    private static final Logger log = LoggerFactory.getLogger(ShutOutList.class);
    private static final int MAX_NAME_LENGTH = 63;
    private static final String ALGORITHM = "SHA256withECDSA";

    /// A revocation or a re-admission.
    /// @param name      the node's name at that time, for display
    /// @param at        in milliseconds since 1970. Only earlier versions order words by it.
    /// @param out       false for a re-admission
    /// @param signature in Base64
    public record Word(NodeId node, String name, long at, boolean out, String signature) {
        public Word {
            if (!name.matches("[a-z0-9-]{1," + MAX_NAME_LENGTH + "}"))
                throw new IllegalArgumentException("invalid node name");
            if (!signature.matches("[A-Za-z0-9+/=]{1,200}")) throw new IllegalArgumentException("invalid signature");
        }

        public Instant since() {
            return Instant.ofEpochMilli(at);
        }
    }

    private final ClusterKey key;
    private final InstantSource time;
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private final Map<NodeId, Word> words = new ConcurrentHashMap<>();
    private volatile Optional<ReplicatedMap<NodeRevocations>> records = Optional.empty();
    private volatile long version;

    ShutOutList(ClusterKey key, InstantSource time) {
        this.key = key;
        this.time = time;
    }

    /// Loads the list from the store, and follows its changes.
    /// @throws IOException if the file is damaged; the message says what to do
    public ReplicatedMap<NodeRevocations> keepIn(ReplicatedStore store) throws IOException {
        ReplicatedMap<NodeRevocations> map =
                store.map(RecordType.of("revoked-nodes", NodeRevocations.class, NodeRevocations::merged, MAX_NODES)
                        .writtenBy(NodeGroup.ALL_NODES)
                        .readBy(NodeGroup.ALL_NODES)
                        .validIf(this::isSigned)
                        .failingOnDamage());
        int stored = map.all().size();
        map.forget((node, record) -> !isSigned(node, record));
        if (map.all().size() < stored) {
            log.warn(
                    "ignored node revocations that were not signed with this cluster's key count={}",
                    stored - map.all().size());
            map.compact();
        }
        map.subscribe((_, record) -> record.current().ifPresent(this::apply));
        records = Optional.of(map);
        return map;
    }

    private void apply(Word word) {
        boolean wasOut = isOut(word.node());
        words.put(word.node(), word);
        if (wasOut == word.out()) return;
        version++;
        log.warn(
                word.out() ? "node revoked node_id={} node={}" : "node revocation lifted node_id={} node={}",
                word.node(),
                word.name());
        watchers.forEach(Runnable::run);
    }

    public boolean isOut(NodeId node) {
        return wordFor(node).filter(Word::out).isPresent();
    }

    /// The word that is in force for this node.
    public Optional<Word> wordFor(NodeId node) {
        return Optional.ofNullable(words.get(node));
    }

    /// Increases after every revocation and re-admission.
    long version() {
        return version;
    }

    /// One for each node, including nodes that were admitted again.
    public Collection<Word> words() {
        return List.copyOf(words.values());
    }

    /// Whether this node has the cluster's private key.
    public boolean canSay() {
        return key.canSign();
    }

    /// Revokes a node, or admits it again.
    /// @throws IllegalStateException if this node lacks the private key, or the list is full
    public Word say(NodeId node, String name, boolean out) throws IOException {
        ReplicatedMap<NodeRevocations> map = records.orElseThrow();
        NodeRevocations known = map.get(node.value()).orElse(NodeRevocations.NONE);
        Word word = signed(node, name, Math.max(time.millis(), known.latestTime() + 1), out);
        String id = UUID.randomUUID().toString();
        List<String> lifts = out ? List.of() : known.inForce();
        NodeRevocations.Entry entry =
                new NodeRevocations.Entry(word, lifts, Optional.of(sign(textOf(id, word, lifts))));
        try {
            map.enforce(node.value(), _ -> new NodeRevocations(Map.of(id, entry)));
        } catch (WriteRefused full) {
            throw new IllegalStateException(
                    "the list of revoked nodes can have at most " + MAX_NODES + " entries", full);
        }
        return word;
    }

    Word signed(NodeId node, String name, long at, boolean out) throws IOException {
        return new Word(node, name, at, out, sign(textOf(node, name, at, out)));
    }

    private String sign(String text) throws IOException {
        try {
            Signature signing = Signature.getInstance(ALGORITHM);
            signing.initSign(key.key());
            signing.update(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(signing.sign());
        } catch (GeneralSecurityException broken) {
            throw new IOException("could not sign the node revocation: " + broken.getMessage(), broken);
        }
    }

    private boolean isSigned(String node, NodeRevocations record) {
        return !record.entries().isEmpty()
                && record.entries().entrySet().stream()
                        .allMatch(each -> each.getValue().word().node().value().equals(node)
                                && isSigned(each.getKey(), each.getValue()));
    }

    private boolean isSigned(String id, NodeRevocations.Entry entry) {
        Word word = entry.word();
        return verifies(textOf(word.node(), word.name(), word.at(), word.out()), word.signature())
                && entry.signature()
                        .map(signature -> verifies(textOf(id, word, entry.lifts()), signature))
                        .orElseGet(() -> entry.lifts().isEmpty() && id.equals(NodeRevocations.idOfUnordered(word)));
    }

    private boolean verifies(String text, String signature) {
        try {
            Signature check = Signature.getInstance(ALGORITHM);
            check.initVerify(key.certificate().getPublicKey());
            check.update(text.getBytes(StandardCharsets.UTF_8));
            return check.verify(Base64.getDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }

    /// The prefix keeps these signatures apart from those of certificates.
    private static String textOf(NodeId node, String name, long at, boolean out) {
        return "carrel shut-out 1 " + node + " " + at + " " + (out ? "out " : "in ") + name;
    }

    private static String textOf(String id, Word word, List<String> lifts) {
        return "carrel shut-out 2 " + word.signature() + " " + id
                + lifts.stream().map(lifted -> " " + lifted).collect(Collectors.joining());
    }

    /// @param watcher runs after each revocation and re-admission, and must not block
    /// @return removes the watcher
    public Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }
}
