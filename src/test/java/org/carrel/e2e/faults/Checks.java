package org.carrel.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.carrel.e2e.faults.Gateway.Refused;

/// Runs checks, gives the nodes time to catch up, and collects the violations that remain.
final class Checks {
    /// The first line of a violation identifies it, so that it is reported only once. Further lines give details.
    interface Check {
        List<String> violations() throws Exception;
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("carrel.timeout", 300));
    private static final long MAX_PAUSE_MILLIS = 5_000;

    private final Cluster cluster;
    private final Model model;
    private final Random random;
    private final FilesCheck files;
    private final Map<String, String> found = new LinkedHashMap<>();

    Checks(Cluster cluster, Model model, Random random) {
        this.cluster = cluster;
        this.model = model;
        this.random = random;
        files = new FilesCheck(cluster, model);
    }

    /// Ends the model's round, and leaves every active user with a token.
    void rights() throws Exception {
        RightsCheck rights = new RightsCheck(cluster, model);
        await(rights::disagreements);
        retry(() -> {
            rights.adoptContestedResults();
            return "the nodes agree";
        });
        await(rights::wrongRights);
        model.settle();
        for (Account account : model.activeAccounts())
            if (account.validToken().isEmpty())
                retry(() -> {
                    account.tokens.put(cluster.gateways.getFirst().createToken(account), new Right(true));
                    return "created a token of " + account;
                });
    }

    /// @param others run at the same time, and may rely on the homes not being in use
    void files(Check... others) throws Exception {
        await(files::runningSessions);
        List<Check> all = new ArrayList<>(List.of(others));
        for (Account account : model.activeAccounts()) {
            Gateway gateway = cluster.gateways.get(random.nextInt(cluster.gateways.size()));
            all.add(() -> files.missingFiles(gateway, account));
        }
        await(all.toArray(Check[]::new));
        await(new RightsCheck(cluster, model)::disagreements);
        Log.line("checked %d accounts and %d files", model.accounts.size(), model.fileCount());
    }

    void replicas() throws Exception {
        await(files::filesWithoutReplica, files::homesWithoutReplica);
    }

    /// Repeats a step that a healthy cluster must accept, and logs its result.
    void retry(Callable<String> step) throws Exception {
        await(() -> {
            Log.line("%s", step.call());
            return List.of();
        });
    }

    /// Repeats each check until it returns no new violation and none of its requests is refused.
    void await(Check... checks) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        List<Check> failing = new ArrayList<>(List.of(checks));
        for (long pauseMillis = 500; ; pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS)) {
            boolean isLastAttempt = Instant.now().isAfter(deadline);
            List<String> violations = new ArrayList<>();
            for (Check check : List.copyOf(failing))
                if (!violations.addAll(newViolationsOf(check))) failing.remove(check);
            if (violations.isEmpty()) return;
            if (isLastAttempt) {
                violations.forEach(this::report);
                logClaims();
                return;
            }
            if (pauseMillis == MAX_PAUSE_MILLIS) Log.line("still waiting: %s", violations);
            Thread.sleep(pauseMillis);
        }
    }

    void report(String violation) {
        if (found.putIfAbsent(keyOf(violation), "round " + model.round + ": " + violation) == null)
            Log.line("VIOLATION: %s", violation);
    }

    List<String> violations() {
        return List.copyOf(found.values());
    }

    /// A check throws an `AssertionError` for a violation that waiting cannot repair.
    private List<String> newViolationsOf(Check check) throws Exception {
        try {
            return check.violations().stream()
                    .filter(it -> !found.containsKey(keyOf(it)))
                    .toList();
        } catch (Refused | IOException refused) {
            return List.of("a request was refused: " + refused.getMessage());
        } catch (AssertionError violation) {
            report(violation.getMessage());
            return List.of();
        }
    }

    private void logClaims() throws Exception {
        for (Gateway gateway : cluster.gateways)
            try {
                Log.line("%s: homes=%s alerts=%s", gateway, gateway.list("homes"), gateway.list("troubles"));
            } catch (Refused | IOException failed) {
                Log.line("%s: %s", gateway, failed);
            }
    }

    private static String keyOf(String violation) {
        return violation.strip().lines().findFirst().orElseThrow();
    }
}
