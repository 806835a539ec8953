package org.carrel.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Gateway.Response;
import org.carrel.e2e.faults.MoveWatch.Phase;

/// Drains the node of one user again and again, and interrupts the automatic move in each of its phases.
///
/// This user never continues with a replica. Every acknowledged file must therefore be in its own place. A file in a
/// folder of recovered files shows that the home has had two writers.
final class InterruptedMoves {
    private enum Strike {
        SOURCE_POWER_CUT,
        DESTINATION_POWER_CUT,
        PARTITION
    }

    private static final String NAME = "u0";
    /// Every session overwrites this file with a text of the same length.
    private static final String REWRITTEN_FILE = "version";

    private static final int PHASES = Phase.FINISHED.ordinal();
    private static final int STRIKES = Strike.values().length;
    private static final int MAX_ATTEMPTS = 8;
    /// The source keeps a home closed for a minute after the destination's last call.
    private static final Duration REOPEN_TIME = Duration.ofSeconds(80);

    private static final Duration UPLOAD_PAUSE = Duration.ofSeconds(2);

    private final Cluster cluster;
    private final Model model;
    private final Picker pick;
    private final Checks checks;
    private final Homes homes;
    private final Account user;
    private final Map<String, Integer> hits = new TreeMap<>();
    /// The last acknowledged content of `REWRITTEN_FILE`, and the unacknowledged ones since.
    private final Set<String> versions = new HashSet<>(Set.of(""));

    private Gateway home;
    private int misses;

    /// The cluster must be running.
    InterruptedMoves(Cluster cluster, Scenario scenario) {
        this.cluster = cluster;
        model = scenario.model;
        pick = scenario.pick;
        checks = scenario.checks;
        homes = scenario.homes;
        home = cluster.gateways.getFirst();
        user = new Account(NAME, model.nextNumber(), RunningCarrel.PASSWORD, home);
    }

    /// The numbers of phases and strikes have no common divisor. Five moves in a row therefore meet every phase and
    /// every strike, and fifteen meet every combination.
    void play(int count) throws Exception {
        user.tokens.put(home.node().token(NAME), new Right(true));
        checks.retry(this::work);
        Gateway first = home;
        drain(first, true);
        finishMove(first);
        int offset = pick.random().nextInt(PHASES * STRIKES);
        try {
            for (int i = offset; i < offset + count; i++)
                insist(Phase.values()[i % PHASES], Strike.values()[i % STRIKES]);
        } finally {
            Log.line("interrupted moves: %s; %d attempts missed their phase", hits, misses);
        }
    }

    private void insist(Phase phase, Strike strike) throws Exception {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Log.line("---- move from %s: %s in the phase %s", home, strike, phase);
            if (move(phase, strike).equals(Optional.of(phase))) return;
            misses++;
        }
        checks.report("NOT TESTED: no move could be held in the phase " + phase + " for " + strike);
    }

    /// @return the phase in which the fault has struck, or empty if the move has run without a fault
    private Optional<Phase> move(Phase wanted, Strike strike) throws Exception {
        Gateway source = home;
        Gateway at = pick.any(cluster.gateways);
        drain(source, true);
        FutureTask<Response> request =
                new FutureTask<>(() -> at.send(user, "POST", "sessions", Map.of("app", Resident.AWAKE_APP)));
        Optional<Phase> struck = Optional.empty();
        try (MoveWatch watch = new MoveWatch(cluster, source, NAME)) {
            Thread.ofVirtual().start(request);
            Optional<Gateway> destination = watch.awaitStart(request);
            if (destination.isPresent()) {
                Phase reached = watch.freezeIn(wanted);
                Log.line("the move to %s has stopped in the phase %s", destination.get(), reached);
                if (reached == wanted) struck = Optional.of(interrupt(watch, strike, source, destination.get()));
            }
        }
        try {
            Log.line("%s: the start got the response %s", at, request.get());
        } catch (ExecutionException failed) {
            Log.line("%s: the start got no response: %s", at, failed.getCause());
        }
        finishMove(source);
        return struck;
    }

    private Phase interrupt(MoveWatch watch, Strike strike, Gateway source, Gateway destination) throws Exception {
        Fault fault = strike == Strike.PARTITION ? Fault.PARTITION : Fault.POWER_CUT;
        boolean hitsSource = strike == Strike.PARTITION ? pick.oneIn(2) : strike == Strike.SOURCE_POWER_CUT;
        Gateway victim = hitsSource ? source : destination;
        cluster.disconnect(victim);
        Phase phase = watch.phase();
        if (fault == Fault.PARTITION || !watch.isFrozen(victim)) watch.thaw();
        fault.inject(cluster, victim, pick.random());
        watch.thaw();
        hits.merge(phase + "/" + strike, 1, Integer::sum);
        Log.line("%s at %s has struck in the phase %s", fault, victim, phase);
        if (fault == Fault.PARTITION) checkOneWriter(List.of(source, destination));
        else upload(hitsSource ? destination : source);
        fault.repair(cluster, victim);
        Log.line("the fault is repaired");
        return phase;
    }

    /// Waits until one part of the cluster accepts a file. The other part must then refuse one.
    private void checkOneWriter(List<Gateway> separated) throws Exception {
        Instant deadline = Instant.now().plus(REOPEN_TIME);
        while (Instant.now().isBefore(deadline)) {
            for (List<Gateway> order : List.of(separated, separated.reversed()))
                if (upload(order.getFirst())) {
                    if (upload(order.getLast()))
                        checks.report("TWO WRITERS: " + separated + " both store files of " + user + " in a partition");
                    return;
                }
            Thread.sleep(UPLOAD_PAUSE);
        }
    }

    /// @return whether the cluster has acknowledged the file
    private boolean upload(Gateway at) throws Exception {
        try {
            Log.line("%s: uploaded %s", at, homes.uploadFile(at, user, ""));
            return true;
        } catch (Refused | IOException refused) {
            Log.line("%s: an upload was refused: %s", at, refused.getMessage());
            return false;
        }
    }

    /// The user must be able to work while the source is still drained. The upload waits until the home is open,
    /// because each refused move would double the delay before the next one.
    private void finishMove(Gateway source) throws Exception {
        checks.retry(() -> "uploaded " + homes.uploadFile(pick.any(cluster.gateways), user, ""));
        checks.retry(this::work);
        drain(source, false);
        if (home == source) checks.report("the home of " + user + " has stayed on the drained node " + source);
        checks.await(
                new RightsCheck(cluster, model)::disagreements, () -> FilesCheck.withoutReplica(source, List.of(NAME)));
    }

    private void drain(Gateway node, boolean on) throws Exception {
        checks.retry(() -> Drains.setDraining(node, on, cluster.gateways));
    }

    /// Checks the files in a session, and leaves changes that the replica lacks.
    private String work() throws Exception {
        Gateway at = pick.any(cluster.gateways);
        AppSession session = AppSession.open(at, user.validToken().orElseThrow(), Resident.AWAKE_APP);
        for (Gateway node : cluster.gateways) if (node.toString().equals(session.node())) home = node;
        violations(session).forEach(checks::report);
        String file = homes.newFile(user);
        session.write(".", file);
        user.files.put(file, file);
        String version = "%06d".formatted(model.nextNumber());
        versions.add(version);
        session.run("echo %s >%s && sync %2$s .".formatted(version, REWRITTEN_FILE));
        versions.retainAll(Set.of(version));
        session.stop();
        return "wrote %s as %s on %s".formatted(file, user, session.node());
    }

    /// Waiting cannot repair these violations, because the session already has the wrong files.
    private List<String> violations(AppSession session) throws Exception {
        List<String> violations = new ArrayList<>();
        String version =
                session.run("cat " + REWRITTEN_FILE + " 2>/dev/null; true").strip();
        if (!versions.contains(version))
            violations.add("STALE: the moved home of %s has the version '%s' instead of %s\non %s"
                    .formatted(user, version, versions, session.node()));
        Set<String> missing = new TreeSet<>(user.files.keySet());
        session.run("cat " + AppSession.FILE_PREFIX + "* 2>/dev/null; true")
                .lines()
                .forEach(missing::remove);
        for (String file : missing) {
            String path = session.files(".").get(file);
            violations.add((path == null ? "LOST: " + file : "TWO WRITERS: " + path) + " in the moved home of " + user);
            user.files.remove(file);
        }
        return violations;
    }
}
