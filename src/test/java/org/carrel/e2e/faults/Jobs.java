package org.carrel.e2e.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Starts jobs, and repeats their requests at any gateway. Each job notes its run in a file that no fault affects.
final class Jobs {
    /// The editor never starts, so only its wrapper has to exist.
    static final String APP =
            "  batch: {kind: jupyter, cpu: 0.01, memory: 64M, files: false, command: [/usr/bin/env, jupyter]}\n";

    private record Request(Account user, String ticket) {}

    private final Model model;
    private final Picker pick;
    private final Path runs;
    private final List<Request> sent = new ArrayList<>();

    Jobs(Cluster cluster, Model model, Picker pick) {
        this.model = model;
        this.pick = pick;
        runs = cluster.directory.resolve("job-runs");
    }

    String start(Gateway at, Account user) throws Exception {
        if (!Files.exists(runs))
            Files.setPosixFilePermissions(Files.createFile(runs), PosixFilePermissions.fromString("rw-rw-rw-"));
        sent.add(new Request(user, "ticket" + model.nextNumber()));
        return send(at, sent.getLast(), true);
    }

    String repeat(Gateway at) throws Exception {
        return send(at, pick.any(sent, it -> it.user.tokenAt(at).isPresent()), false);
    }

    /// A destroyed disk takes the node's history with it.
    void forgetTickets() {
        sent.clear();
    }

    List<String> repeatedRuns() throws IOException {
        List<String> tickets = runs();
        return tickets.stream()
                .filter(it -> Collections.frequency(tickets, it) > 1)
                .map(it -> "a job ran twice: " + it)
                .toList();
    }

    List<String> runs() throws IOException {
        return Files.exists(runs) ? Files.readAllLines(runs) : List.of();
    }

    private String send(Gateway at, Request request, boolean isFirst) throws Exception {
        List<String> command = List.of("sh", "-c", "echo " + request.ticket + " >>" + runs);
        var job = at.send(
                        request.user,
                        "POST",
                        "jobs",
                        Map.of("app", "batch", "command", command, "ticket", request.ticket, "first", isFirst))
                .require()
                .json();
        return "%s is the job %s on %s; %d jobs have run"
                .formatted(request.ticket, job.get("id"), job.get("node"), runs().size());
    }
}
