package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.e2e.faults.Gateway.Response;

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
                if (session.get("state").asText().equals("ended")
                        || session.get("app").asText().startsWith(Settings.RESTRICTED_APP)) continue;
                gateway.withAdminToken("DELETE", "sessions/" + session.get("id").asText(), Map.of());
                running.add("the session " + session.get("id") + " does not stop\n" + session);
            }
        return running;
    }

    List<String> missingFiles(Gateway gateway, Account account) throws Exception {
        Map<String, String> found;
        try {
            AppSession session = AppSession.open(gateway, account.validToken().orElseThrow(), model.notesApp);
            found = session.files(".");
            session.stop();
        } catch (Refused refused) {
            return List.of(account + " cannot work\nat " + gateway + ": " + refused.getMessage());
        }
        requireOnlyOwnFiles(account, found.keySet());
        List<String> violations = new ArrayList<>();
        for (var file : account.files.entrySet()) {
            String path = found.get(file.getKey());
            if (!file.getValue().equals(path)) account.replicatedFiles.remove(file.getKey());
            if (path == null) violations.add("LOST: " + file.getKey() + " of " + account);
            else file.setValue(path);
        }
        return violations;
    }

    List<String> filesWithoutReplica() throws Exception {
        Gateway at = cluster.gateways.getFirst();
        List<String> violations = new ArrayList<>();
        for (Account account : model.activeAccounts())
            for (var file : account.files.entrySet()) {
                if (account.replicatedFiles.contains(file.getKey())) continue;
                String content = Homes.route("/content", file.getValue());
                if (isInReplica(at, account, file.getKey(), file.getValue()))
                    account.replicatedFiles.add(file.getKey());
                else if (isIntact(at.get(account, content), file.getKey()))
                    violations.add(file.getKey() + " of " + account + " gets no replica");
            }
        return violations;
    }

    /// Users see their replicas as the earlier versions in My files.
    static boolean isInReplica(Gateway at, Account account, String file, String path) throws Exception {
        Optional<String> version = Homes.versionParameter(at, account, path);
        return version.isPresent() && isIntact(at.get(account, Homes.route("/content", path) + version.get()), file);
    }

    List<String> homesWithoutReplica() throws Exception {
        Gateway at = cluster.gateways.getFirst();
        return withoutReplica(
                at,
                model.accountsAt(at).stream()
                        .filter(it -> it.isActive() || !it.files.isEmpty())
                        .map(it -> it.name)
                        .toList());
    }

    /// @param owners the names of users, group folders or courses, as `carrel home` lists them
    static List<String> withoutReplica(Gateway at, List<String> owners) throws Exception {
        return at.list("homes").stream()
                .filter(home -> owners.contains(home.get("user").asText()))
                .filter(home -> home.path("replicas")
                        .valueStream()
                        .allMatch(it -> it.get("node").equals(home.get("node"))))
                .map(home -> "the home of " + home.get("user") + " has no replica\n" + home)
                .toList();
    }

    private static boolean isIntact(Response download, String file) {
        return download.body().strip().equals(file);
    }
}
