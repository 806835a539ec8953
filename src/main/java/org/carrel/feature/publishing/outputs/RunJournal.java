package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.json.Json;
import org.carrel.domain.Require;
import org.carrel.domain.app.Variables;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.runs.RunResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores this node's runs in one file each, so that the next Carrel process can continue them.
record RunJournal(Path directory) {
    private static final Logger log = LoggerFactory.getLogger(RunJournal.class);
    private static final String SUFFIX = ".json";

    /// A run that has not ended.
    /// @param variables after the launch, the values that the process got. They must be removed from its log even
    ///     if the app's variables change later
    /// @param environment see `RunExecutor.Execution`; empty in the records of version 0.10.0. COMPAT(0.10.0)
    record Pending(
            String guid,
            UserId publisher,
            AppVersion version,
            Variables variables,
            long timeoutSeconds,
            Optional<Launch> launch,
            Optional<Map<String, String>> environment) {
        Pending with(Launch next) {
            return new Pending(guid, publisher, version, variables, timeoutSeconds, Optional.of(next), environment);
        }

        Pending with(Variables next) {
            return new Pending(guid, publisher, version, next, timeoutSeconds, launch, environment);
        }

        Pending withoutLaunch() {
            return new Pending(guid, publisher, version, variables, timeoutSeconds, Optional.empty(), environment);
        }
    }

    /// Is stored before the process starts, so that no run starts twice.
    /// @param outputName names the output file; see `ReleaseFiles.runOutputFile`
    record Launch(SessionId id, String outputName, Instant at, Optional<Handle> handle) {
        Launch with(Handle started) {
            return new Launch(id, outputName, at, Optional.of(started));
        }
    }

    /// Has either `pending` or `result`.
    /// @param job the ID of the execution, under its released JSON name
    /// @param at when the node accepted the execution
    record Saved(String job, Instant at, Optional<Pending> pending, Optional<RunResult> result) {
        Saved {
            Require.require(job != null && at != null, "the record of the run is incomplete");
        }
    }

    /// Returns the runs, oldest first.
    List<Saved> read(Instant now) throws IOException {
        List<Saved> all = new ArrayList<>();
        for (Path file : PrivateDirectory.list(directory))
            if (file.toString().endsWith(SUFFIX)) all.add(read(file, now));
            else PrivateDirectory.remove(file);
        all.sort(Comparator.comparing(Saved::at));
        return all;
    }

    /// Replaces an unreadable record with a failure, because the record may contain secrets and its run may have
    /// started.
    private Saved read(Path file, Instant now) {
        try {
            return Json.readResponse(Files.readAllBytes(file), Saved.class);
        } catch (IOException _) {
            // The parser's message is left out because it may quote a secret.
            log.warn("could not read the record of a run file={}", file);
        }
        Saved failed = new Saved(
                String.valueOf(file.getFileName()).replace(SUFFIX, ""),
                now,
                Optional.empty(),
                Optional.of(RunResult.failure(
                        now, Message.plain("the server could not read its record of the run after a restart"))));
        try {
            // Deleting works even if the disk is full.
            Files.delete(file);
            write(failed);
        } catch (IOException unsaved) {
            log.warn("could not replace the record of a run file={} cause=\"{}\"", file, unsaved.toString());
        }
        return failed;
    }

    void write(Saved run) throws IOException {
        AtomicFile.replace(PrivateDirectory.make(directory).resolve(run.job() + SUFFIX), Json.bytes(run));
    }

    void delete(String executionId) throws IOException {
        Files.deleteIfExists(directory.resolve(executionId + SUFFIX));
    }
}
