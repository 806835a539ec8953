package org.carrel.e2e.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.e2e.faults.Checks.Check;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Picker.NotApplicable;

/// Plays the rounds of `random-faults`. Each round has a fault, random actions, the repair, and the checks.
final class Scenario {
    private static final int ACTIONS_PER_GATEWAY = Integer.getInteger("carrel.actions", 30);
    private static final int MAX_ATTEMPTS = 4;
    private static final List<Action> LOTTERY = Stream.of(Action.values())
            .flatMap(it -> Collections.nCopies(it.weight, it).stream())
            .toList();

    private static final List<List<Action>> RIVALS = List.of(
            List.of(Action.UPLOAD_FOLDER),
            List.of(Action.EXTEND_DEADLINE),
            List.of(Action.SET_SCHEDULE, Action.REMOVE_SCHEDULE),
            List.of(Action.ENROLL, Action.UNENROLL, Action.DELETE_COURSE));

    final Model model = new Model();
    final Picker pick;
    final Checks checks;
    final Users users;
    final ResetLinks resetLinks;
    final Grants grants;
    final Jobs jobs;
    final Departures departures;
    final Homes homes;
    final Drains drains;
    final SlowUploads uploads;
    final Folders folders;
    final Apps apps;
    final Content content;
    final Courses courses;
    final Assignments assignments;
    final Settings settings;
    final LongSessions longSessions;
    /// How often each action was acknowledged.
    final Map<Action, Integer> acknowledged = new EnumMap<>(Action.class);
    /// The faults that have struck so far.
    final Set<Fault> struck = EnumSet.noneOf(Fault.class);

    private final Cluster cluster;
    private final SleepingSessions sleepers;
    private final Resident resident;
    private final ContestedPin contestedPin;

    Scenario(Cluster cluster, Random random) {
        this.cluster = cluster;
        pick = new Picker(model, random);
        checks = new Checks(cluster, model, random);
        users = new Users(model, pick);
        resetLinks = new ResetLinks(cluster, model, pick);
        grants = new Grants(cluster, model, pick);
        jobs = new Jobs(cluster, model, pick);
        departures = new Departures(cluster, model, pick);
        homes = new Homes(model, pick);
        drains = new Drains(cluster, pick, checks, homes);
        resident = new Resident(cluster, model, homes);
        uploads = new SlowUploads(homes);
        folders = new Folders(cluster, model);
        sleepers = new SleepingSessions(folders);
        apps = new Apps(model, pick);
        content = new Content(cluster, model, pick);
        contestedPin = new ContestedPin(cluster, model, checks, content);
        courses = new Courses(cluster, model, pick);
        assignments = new Assignments(model, pick, courses, homes);
        settings = new Settings(cluster, model);
        longSessions = new LongSessions(pick, settings);
        for (Action action : Action.values()) acknowledged.put(action, 0);
    }

    /// Gives the first fault something to damage.
    void populate() throws Exception {
        Gateway at = anyGateway();
        checks.retry(() -> content.create(at));
        checks.retry(() -> content.publishScript(at));
        checks.retry(() -> resident.createHome(at));
        repeat(at, 4, Action.ADD_USER, Action.WRITE_FILE, Action.START_LONG_SESSION, Action.START_JOB);
        repeat(at, 1, Action.UPLOAD_FOLDER, Action.WRITE_PIN, Action.SET_SCHEDULE, Action.PUBLISH, Action.PLAN_COURSE);
        repeat(at, 2, Action.ENROLL, Action.CHANGE_AUDIENCE);
        repeat(at, 1, Action.HAND_OUT, Action.COLLECT);
        insist(at, Action.EXTEND_DEADLINE, Action.EXTEND_FOR_STUDENT, Action.CORRECT_HANDOUT, Action.RETURN_FEEDBACK);
        insist(at, Action.COPY_FILE, Action.UNPACK_FILE, Action.STORE_SECRET, Action.APPROVE_EDITOR);
        perform(Action.FORGET_PASSWORD, at);
        perform(Action.REUSE_RESET_LINK, anyGateway());
        check();
        repeat(at, 1, Action.WRITE_IN_FOLDER);
    }

    private void repeat(Gateway at, int count, Action... actions) throws Exception {
        for (Action action : actions) for (int i = 0; i < count; i++) checks.retry(() -> action.step.perform(this, at));
    }

    void round(Fault fault, Gateway victim) throws Exception {
        Log.line("---- round %d: %s at %s", ++model.round, fault, victim);
        prepare(fault, victim);
        List<Gateway> gateways = fault.inject(cluster, victim, pick.random());
        if (fault == Fault.POWER_CUT_AFTER_TRANSFER) resident.emptyFileOn(victim);
        Log.line("the fault has struck");
        struck.add(fault);
        model.fault = fault;
        if (!fault.sparesSessions()) folders.forgetSessionOn(victim);
        if (fault.destroysDisk()) forgetUnreplicatedData();
        for (int done = 0; done < ACTIONS_PER_GATEWAY * gateways.size(); )
            if (perform(pick.any(LOTTERY), pick.any(gateways))) done++;
        if (fault == Fault.PARTITION) {
            checks.retry(() -> resident.switchToReplica(gateways.getLast()));
            compete(gateways);
        }
        uploads.finishAll().forEach(checks::report);
        // Only a partition excuses a revocation that waits for the repair.
        if (fault != Fault.PARTITION) checks.await(() -> longSessions.staleRights(gateways));
        fault.repair(cluster, victim);
        model.fault = Fault.NONE;
        Log.line("the fault is repaired");
        if (fault.sparesSessions()) checks.await(() -> sleepers.stillAsleepOn(victim));
        if (fault == Fault.PARTITION) {
            checks.await(resident::wrongSessions, resident::unreportedSession);
            contestedPin.check();
        }
        check();
        if (fault.destroysDisk()) checks.retry(() -> acceptLostHomes(victim));
    }

    private void prepare(Fault fault, Gateway victim) throws Exception {
        if (fault == Fault.PARTITION || fault == Fault.POWER_CUT_AFTER_TRANSFER)
            checks.await(() -> resident.moveTo(victim));
        if (fault == Fault.PARTITION) {
            checks.retry(() -> resident.startSession(victim));
            contestedPin.create(victim);
        }
        checks.await(() -> sleepers.awakeOn(victim));
        // Other work would cause transfers to the victim, and each transfer flushes its disk.
        if (fault == Fault.POWER_CUT_AFTER_TRANSFER) checks.retry(() -> resident.writeUntilReplicated(victim));
        else leaveWorkInFlight(victim);
    }

    /// Follows the alert about homes that were destroyed before their first replica, which later backups would
    /// otherwise report as missing. The checks have already looked for every file that had to survive.
    private static String acceptLostHomes(Gateway victim) throws Exception {
        List<String> owners = victim.list("troubles").stream()
                .filter(alert -> alert.path("key").asText().equals("files.lost"))
                .filter(alert -> alert.at("/values/node").asText().equals(victim.toString()))
                .map(alert -> alert.at("/values/users").asText())
                .toList();
        for (String owner : owners)
            victim.withAdminToken("POST", "homes/" + owner + "/move", Map.of("to", victim.toString(), "files", false))
                    .require();
        return "accepted the loss of these homes: " + owners;
    }

    /// Ensures that the fault strikes while some data is not yet replicated, or has only just reached the victim.
    private void leaveWorkInFlight(Gateway victim) throws Exception {
        Gateway at = pick.any(cluster.allBut(victim));
        perform(Action.WRITE_FILE, at);
        insist(Action.MOVE_HOME, (_, _) -> homes.moveHome(at, victim), at);
        insist(at, Action.CORRECT_HANDOUT, Action.RETURN_FEEDBACK);
        insist(at, Action.WRITE_IN_FOLDER, Action.UPLOAD_FILE, Action.HAND_OUT, Action.ANSWER);
    }

    /// Ensures that both sides change the same things, and that the side with more changes does not make the last one.
    private void compete(List<Gateway> gateways) throws Exception {
        for (List<Action> rivals : RIVALS) {
            List<Gateway> order = pick.oneIn(2) ? gateways : gateways.reversed();
            for (int i = 0; i < 3; i++) perform(rivals.getFirst(), order.getFirst());
            perform(pick.any(rivals), order.getLast());
        }
        contestedPin.compete(pick.oneIn(2) ? gateways : gateways.reversed());
    }

    private void insist(Gateway at, Action... actions) throws Exception {
        for (Action action : actions) insist(action, action.step, at);
    }

    /// Makes other random choices until the action is acknowledged.
    private void insist(Action action, Action.Step step, Gateway at) throws Exception {
        int before = acknowledged.get(action);
        for (int i = 0; i < MAX_ATTEMPTS && acknowledged.get(action) == before; i++) perform(action, step, at);
    }

    /// Users cannot read the replicas of group folders and archives, so these get one whole round to be replicated.
    private void forgetUnreplicatedData() {
        model.forgetUnreplicatedFiles();
        jobs.forgetTickets();
        folders.forgetFilesSince(model.round - 1);
        for (Assignment assignment : assignments.current()) assignment.forgetArchivesSince(model.round - 1);
    }

    /// Enables all users first, because the files of a disabled user cannot be checked.
    void finish() throws Exception {
        Gateway at = anyGateway();
        for (Account user : model.accountsAt(at))
            if (!user.isActive()) checks.retry(() -> users.setEnabled(at, user, true));
        check();
    }

    private void check() throws Exception {
        checks.rights();
        checks.await(
                courses::wrongMembers,
                settings::wrongApps,
                content::wrongReaders,
                content::wrongRuns,
                content::returnedVersions,
                grants::wrongGrants,
                resetLinks::returnedLinks,
                jobs::repeatedRuns,
                folders::stoppedSessions,
                () -> longSessions.staleRights(cluster.gateways));
        courses.settle();
        grants.settle();

        cluster.gateways.forEach(folders::forgetSessionOn);
        List<Value> values = new ArrayList<>(content.values());
        values.add(folders.content);
        List<Check> data = new ArrayList<>(List.of(folders::missingFiles, departures::erasedWork));
        data.add(resident::missingFiles);
        for (Assignment assignment : assignments.current()) {
            Gateway at = anyGateway();
            data.add(() -> assignment.violations(at, model));
            values.add(assignment.deadline);
        }
        for (Value value : values) data.add(() -> value.violations(cluster));
        checks.files(data.toArray(Check[]::new));
        checks.replicas();
        checks.await(this::otherFilesWithoutReplica);
        values.forEach(Value::settle);
        departures.settle();
        resident.settle();
    }

    private List<String> otherFilesWithoutReplica() throws Exception {
        List<String> owners = new ArrayList<>(List.of(Resident.NAME, "_data.folder." + Folders.WRITABLE));
        for (Assignment assignment : assignments.current())
            if (!assignment.collections.isEmpty()) owners.add("_data.course." + assignment.course.id());
        return FilesCheck.withoutReplica(cluster.gateways.getFirst(), owners);
    }

    private boolean perform(Action action, Gateway at) throws Exception {
        return perform(action, action.step, at);
    }

    /// @return false if the action was not applicable
    private boolean perform(Action action, Action.Step step, Gateway at) throws Exception {
        try {
            Log.line("%s: %s: %s", at, action, step.perform(this, at));
            acknowledged.merge(action, 1, Integer::sum);
        } catch (Refused | IOException refused) {
            Log.line("%s: %s was refused: %s", at, action, refused.getMessage());
        } catch (AssertionError violation) {
            checks.report(action + ": " + violation.getMessage());
        } catch (NotApplicable _) {
            return false;
        }
        return true;
    }

    Gateway anyGateway() throws NotApplicable {
        return pick.any(cluster.gateways);
    }
}
