package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.e2e.faults.Gateway.Refused;

/// Checks that users find all their own files in their sessions, and nobody else's.
record FilesCheck(Cluster cluster, Model model) {
    /// Fails immediately: unlike a missing file, this violation cannot be repaired by waiting.
    static void requireOnlyOwnFiles(Account account, Set<String> found) {
        assertThat(found).as("the files that %s can read", account).isSubsetOf(account.attemptedFiles);
    }

    /// Stops the sessions, because a node returns a displaced home only when no session uses it.
    List<String> runningSessions() throws Exception {
        List<String> running = new ArrayList<>();
        for (Gateway gateway : cluster.gateways)
            for (JsonNode session : gateway.list("sessions?all=true")) {
                if (session.get("state").asText().equals("ended")) continue;
                gateway.withAdminToken("DELETE", "sessions/" + session.get("id").asText(), Map.of());
                running.add("a session does not stop: " + session);
            }
        return running;
    }

    List<String> missingFiles(Gateway gateway, Account account) throws Exception {
        if (account.validToken().isEmpty()) account.tokens.put(gateway.createToken(account), new Right(true));
        Set<String> missing = new TreeSet<>(account.files);
        try {
            AppSession session = AppSession.open(gateway, account.validToken().orElseThrow());
            Set<String> found = session.files();
            session.stop();
            requireOnlyOwnFiles(account, found);
            missing.removeAll(found);
        } catch (Refused refused) {
            return List.of(account + " cannot work at " + gateway + ": " + refused.getMessage());
        }
        List<String> violations = new ArrayList<>();
        for (String file : missing) violations.add("LOST: " + file + " of " + account + "; copies: " + copiesOf(file));
        return violations;
    }

    List<String> filesWithoutCopy() throws Exception {
        List<Set<String>> disks = new ArrayList<>();
        for (Gateway node : cluster.gateways) disks.add(cluster.filesOn(node));
        List<String> violations = new ArrayList<>();
        for (Account account : model.activeAccounts())
            for (String file : account.files)
                if (disks.stream().filter(disk -> disk.contains(file)).count() < 2)
                    violations.add(file + " of " + account + " is on only one disk");
        return violations;
    }

    private List<String> copiesOf(String file) throws Exception {
        List<String> copies = new ArrayList<>();
        for (Gateway node : cluster.gateways)
            for (String path : cluster.pathsOn(node)) if (path.endsWith("/" + file)) copies.add(path);
        return copies;
    }
}
