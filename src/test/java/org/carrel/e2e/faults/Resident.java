package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.faults.Gateway.Refused;

/// A user who works on the victim when a fault strikes. No random action affects this user, so every run has
/// the sequences that are too long or too brief to occur by chance.
final class Resident {
    static final String NAME = "ben";
    /// This app stays awake, because the home of a sleeping session is rarely replicated.
    static final String AWAKE_APP = "thesis";

    static final String SLEEPING_APP = "journal";

    private static final String HOME = "homes/" + NAME;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration WRITE_PAUSE = Duration.ofMillis(500);

    private final Cluster cluster;
    private final Model model;
    private final Homes homes;
    private Account user;
    /// The session that was running on the victim when the partition started.
    private Optional<AppSession> oldSession = Optional.empty();

    Resident(Cluster cluster, Model model, Homes homes) {
        this.cluster = cluster;
        this.model = model;
        this.homes = homes;
    }

    String createHome(Gateway at) throws Exception {
        if (user == null) user = new Account(NAME, model.nextNumber(), RunningCarrel.PASSWORD, at);
        user.tokens.put(at.node().token(NAME), new Right(true));
        AppSession session = open(at, AWAKE_APP);
        write(session);
        session.stop();
        return "created the home of " + user;
    }

    /// Moves the home, and reports it until it is on the node and has a replica.
    List<String> moveTo(Gateway node) throws Exception {
        JsonNode home = node.show(HOME);
        if (home.path("node").asText().equals(node.toString())) return FilesCheck.withoutReplica(node, List.of(NAME));
        if (!home.path("moveState").asText().equals("copying"))
            node.withAdminToken("POST", HOME + "/move", Map.of("to", node.toString()))
                    .require();
        return List.of("the home of " + user + " does not move to " + node + "\n" + home);
    }

    /// Writes files without flushing them, as most programs do, and returns as soon as the replica has some.
    /// The newest of those is probably not on the home's disk yet, but it must survive.
    String writeUntilReplicated(Gateway at) throws Exception {
        AppSession session = openOn(at, AWAKE_APP);
        List<String> written = new ArrayList<>();
        Instant deadline = Instant.now().plus(TRANSFER_TIMEOUT);
        while (written.isEmpty() || !isInReplica(at, written.getFirst())) {
            if (Instant.now().isAfter(deadline)) throw new Refused("the files of " + user + " get no replica");
            written.add(homes.newFile(user));
            session.run("echo %1$s >%1$s".formatted(written.getLast()));
            Thread.sleep(WRITE_PAUSE);
        }
        while (written.size() > 1 && !isInReplica(at, written.getLast())) written.removeLast();
        for (String file : List.of(written.getFirst(), written.getLast())) user.files.put(file, file);
        return "the replica has the unflushed files " + user.files.keySet();
    }

    /// Empties a replicated file on a disk without power, as happens to a file that is just being saved again.
    /// A transfer to the node may have flushed the disk, so the power cut alone does not always damage a file.
    void emptyFileOn(Gateway node) throws IOException {
        String file = Collections.min(user.files.keySet());
        Path home = cluster.diskOf(node).at().resolve(HOME);
        if (!Files.isDirectory(home)) throw new IOException("there is no home in " + home);
        if (Files.exists(home.resolve(file))) Files.write(home.resolve(file), new byte[0]);
    }

    String startSession(Gateway at) throws Exception {
        AppSession session = openOn(at, SLEEPING_APP);
        write(session);
        oldSession = Optional.of(session);
        return "started the session %s of %s on %s".formatted(session.id(), user, session.node());
    }

    String switchToReplica(Gateway at) throws Exception {
        return Homes.switchToReplica(at, user);
    }

    /// After the partition, opening the app must lead to the current home. The old session must still work,
    /// and the files from both sessions must end up in the current home.
    List<String> wrongSessions() throws Exception {
        if (oldSession.isEmpty()) return List.of();
        AppSession old = oldSession.get();
        AppSession opened = open(old.gateway(), SLEEPING_APP);
        if (opened.node().equals(old.node()))
            return List.of("FORMER HOME: " + user + " opens the app, and gets a session on " + old.node());
        write(opened);
        write(old);
        return List.of();
    }

    List<String> unreportedSession() throws Exception {
        if (oldSession.isEmpty()) return List.of();
        for (JsonNode alert : oldSession.get().gateway().list("troubles"))
            if (alert.path("key").asText().startsWith("files.former-home")
                    && alert.toString().contains(NAME)) return List.of();
        return List.of("no alert says that " + user + " still uses a former home");
    }

    List<String> missingFiles() throws Exception {
        if (user.files.isEmpty()) return List.of();
        return new FilesCheck(cluster, model).missingFiles(cluster.gateways.getFirst(), user);
    }

    /// Ends the round. Its files are no longer required, because a later round may destroy their disk.
    void settle() {
        user.files.clear();
        oldSession = Optional.empty();
    }

    private AppSession open(Gateway at, String app) throws Exception {
        return AppSession.open(at, user.validToken().orElseThrow(), app);
    }

    /// Naming the node keeps the home from moving to a node that is less busy.
    private AppSession openOn(Gateway home, String app) throws Exception {
        return AppSession.open(home, user.validToken().orElseThrow(), Map.of("app", app, "node", home.toString()));
    }

    private void write(AppSession session) throws Exception {
        String file = homes.newFile(user);
        session.write(".", file);
        user.files.put(file, file);
    }

    private boolean isInReplica(Gateway at, String file) throws Exception {
        return FilesCheck.isInReplica(at, user, file, file);
    }
}
