package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.carrel.e2e.faults.Gateway.Refused;

/// Runs the checks in order, and gives the nodes time to catch up before a violation fails the test.
record Checks(Cluster cluster, Model model, Random random) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long MAX_PAUSE_MILLIS = 3_000;

    /// Ends the model's round.
    void rights() throws Exception {
        RightsCheck rights = new RightsCheck(cluster, model);
        await(rights::disagreements);
        rights.adoptContestedResults();
        await(rights::wrongRights);
        model.settle();
    }

    void everything() throws Exception {
        rights();
        FilesCheck files = new FilesCheck(cluster, model);
        await(files::runningSessions);
        for (Account account : model.activeAccounts()) {
            Gateway gateway = cluster.gateways.get(random.nextInt(cluster.gateways.size()));
            await(() -> files.missingFiles(gateway, account));
        }
        await(new RightsCheck(cluster, model)::disagreements);
        Log.line(
                "checked %d accounts, %d apps and %d files",
                model.accounts.size(), model.apps.size(), model.fileCount());
    }

    void replicas() throws Exception {
        await(new FilesCheck(cluster, model)::filesWithoutCopy);
    }

    /// Repeats a check until it returns no violation and none of its requests is refused.
    void await(Callable<List<String>> check) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        List<String> violations = violationsOf(check);
        long pauseMillis = 100;
        while (!violations.isEmpty() && Instant.now().isBefore(deadline)) {
            if (pauseMillis == MAX_PAUSE_MILLIS) Log.line("still waiting: %s", violations.getFirst());
            Thread.sleep(pauseMillis);
            pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
            violations = violationsOf(check);
        }
        if (!violations.isEmpty())
            for (Gateway gateway : cluster.gateways)
                Log.line("%s: homes=%s problems=%s", gateway, gateway.list("homes"), gateway.list("troubles"));
        assertThat(violations)
                .as("violations; the action log and the seed are in the output")
                .isEmpty();
    }

    private static List<String> violationsOf(Callable<List<String>> check) throws Exception {
        try {
            return check.call();
        } catch (Refused refused) {
            return List.of("a request was refused: " + refused.getMessage());
        }
    }
}
