package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.e2e.faults.Gateway.Refused;

/// The actions that dispose of the files of users who leave: the end of a term, and the hand-over to another user.
final class Departures {
    private final Cluster cluster;
    private final Model model;
    private final Picker pick;
    /// The files in the archives that this round has made.
    private final Map<Account, Set<String>> archived = new LinkedHashMap<>();

    Departures(Cluster cluster, Model model, Picker pick) {
        this.cluster = cluster;
        this.model = model;
        this.pick = pick;
    }

    /// The command may keep, disable or remove the user, so the model follows the list of users.
    String endTerm(Gateway at) throws Exception {
        Account user = pick.user(
                at,
                it -> !it.isClearedOut
                        && !it.files.isEmpty()
                        && !it.member(Account.ADMIN).isGrantedAt(at));
        String groups = at.get(user, "me")
                .require()
                .json()
                .get("groups")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining(","));
        Path directory = cluster.directory.resolve("term" + model.nextNumber());
        boolean archives = !pick.oneIn(4);
        String output = cluster.command(
                        at,
                        "end-term",
                        user.classGroup(),
                        "--also-in=" + groups,
                        "--yes",
                        archives ? "--archive=" + directory : "--delete")
                .output();
        Optional<JsonNode> listed = RightsCheck.listed(at, user.name);
        user.mayBeSignedOut = true;
        if (listed.isPresent()) {
            if (!RightsCheck.isEnabled(listed.get())) user.enabled.set(at, false);
            assertThat(output).as("the output about %s, who still exists", user).doesNotContain("Removed 1 of");
            throw new Refused(output);
        }
        user.exists.set(at, false);
        user.isClearedOut = true;
        if (archives) archived.put(user, filesIn(directory));
        return "ended the term of " + user + ": " + output.strip();
    }

    /// The request has only a name, so the action chooses a name that only one removed user has had. It leaves out
    /// the owners of apps, because the model's apps keep their owner.
    String handOver(Gateway at) throws Exception {
        Picker.onlyIf(model.fault != Fault.PARTITION);
        List<Account> removed =
                model.accounts.stream().filter(it -> !it.exists.isGranted()).toList();
        Account leaver = pick.any(
                removed,
                it -> !it.isClearedOut
                        && removed.stream().noneMatch(other -> other != it && other.name.equals(it.name))
                        && model.appsAt(at).stream().noneMatch(app -> app.owner() == it));
        Account heir = pick.user(at);
        heir.attemptedFiles.addAll(leaver.attemptedFiles);
        at.withAdminPassword("POST", "users/" + leaver.name + "/hand-over", Map.of("to", heir.name))
                .require();
        leaver.isClearedOut = true;
        heir.files.putAll(leaver.files);
        return "handed the files of " + leaver + " over to " + heir;
    }

    /// Work that is in no archive must be kept, which an alert tells the administrator.
    List<String> erasedWork() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Account user : archived.keySet()) {
            Set<String> missing = new TreeSet<>(user.files.keySet());
            missing.removeAll(archived.get(user));
            if (!missing.isEmpty() && !cluster.hasAlertAbout(user.name))
                violations.add(
                        "LOST: the archive of " + user + " lacks " + missing + ", and no alert names a kept copy");
        }
        return violations;
    }

    void settle() {
        archived.clear();
    }

    private static Set<String> filesIn(Path directory) throws IOException {
        Set<String> files = new HashSet<>();
        try (var archives = Files.newDirectoryStream(directory, "*.tar.gz")) {
            for (Path archive : archives)
                try (var tar = new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(archive)))) {
                    while (tar.getNextEntry() != null)
                        files.add(new String(tar.readAllBytes(), StandardCharsets.UTF_8).strip());
                }
        }
        return files;
    }
}
