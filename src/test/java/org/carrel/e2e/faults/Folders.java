package org.carrel.e2e.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.carrel.e2e.PublishClient;
import org.carrel.e2e.faults.Gateway.Refused;

/// The team's read-only folder and its writable folder. The observer uses them in one session on each node.
final class Folders {
    static final String READ_ONLY = "datasets";
    static final String WRITABLE = "workbench";
    static final String WRITABLE_NODE = "n2";
    static final String READ_COMMAND = "cat $CARREL_GROUP_FOLDERS/" + READ_ONLY + "/data";
    private static final String WRITABLE_PATH = "$CARREL_GROUP_FOLDERS/" + WRITABLE;

    final Value content = new Value(
            "the read-only folder", Optional.of(READ_ONLY), at -> sessionOn(at).run(READ_COMMAND + "; true"));

    private final Cluster cluster;
    private final Model model;
    private final Map<Gateway, AppSession> sessions = new LinkedHashMap<>();
    /// The files that must be in the writable folder, each with the round that wrote it.
    private final Map<String, Integer> files = new TreeMap<>();

    Folders(Cluster cluster, Model model) {
        this.cluster = cluster;
        this.model = model;
    }

    String upload(Gateway at) throws Exception {
        String text = "data" + model.nextNumber();
        byte[] archive = PublishClient.bundle(Map.of("data", text));
        return content.change(
                at,
                text,
                () -> at.upload(
                                Gateway.ADMIN_PASSWORD,
                                "folders/" + READ_ONLY + "/content",
                                "application/gzip",
                                archive)
                        .require());
    }

    String write(Gateway at) throws Exception {
        for (var entry : sessions.entrySet()) {
            AppSession session = entry.getValue().through(at, entry.getValue().token());
            if (!at.stateOf(entry.getKey()).equals(Optional.of("up")) || !session.canRun("cd " + WRITABLE_PATH))
                continue;
            String file = AppSession.FILE_PREFIX + WRITABLE + "-" + model.nextNumber();
            session.write(WRITABLE_PATH, file);
            files.put(file, model.round);
            return "wrote " + file + " on " + session.node();
        }
        throw new Refused("no reachable session has the writable folder");
    }

    /// Stops requiring the files that may have been only on a destroyed disk.
    void forgetFilesSince(int round) {
        files.values().removeIf(written -> written >= round);
    }

    /// Call this before the session on the node is ended on purpose.
    void forgetSessionOn(Gateway node) {
        sessions.remove(node);
    }

    /// The observer never loses a right, so Carrel has no reason to stop these sessions.
    List<String> stoppedSessions() throws Exception {
        List<String> violations = new ArrayList<>();
        for (AppSession session : sessions.values())
            if (!session.canRun("true"))
                violations.add("the session " + session.id() + " no longer works\n"
                        + session.gateway().get(session.token(), "sessions/" + session.id()));
        return violations;
    }

    List<String> missingFiles() throws Exception {
        Set<String> missing = new TreeSet<>(files.keySet());
        for (Gateway node : cluster.gateways)
            missing.removeAll(sessionOn(node).files(WRITABLE_PATH).keySet());
        // A session gets only the folders that are available when it starts.
        if (!missing.isEmpty())
            for (Gateway node : cluster.gateways) sessions.remove(node).stop();
        return missing.stream()
                .map(file -> "LOST: " + file + " in the writable folder")
                .toList();
    }

    AppSession sessionOn(Gateway node) throws Exception {
        if (!sessions.containsKey(node)) {
            Map<String, ?> request = Map.of("app", Settings.OPEN_APP, "name", node.toString(), "node", node.toString());
            sessions.put(node, AppSession.open(node, node.node().token(Cluster.OBSERVER), request));
        }
        return sessions.get(node);
    }
}
