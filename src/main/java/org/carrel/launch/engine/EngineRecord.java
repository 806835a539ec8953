package org.carrel.launch.engine;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import org.carrel.base.Digests;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Termination;
import org.carrel.domain.user.Owner;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.jspecify.annotations.Nullable;

/// What the node stores about a session on an engine. The record is written before the session is submitted, and is
/// kept until the pod or job is removed and the agent has forgotten the session.
/// @param exitStatus the app's exit status, which may be known shortly before the session ends
record EngineRecord(
        Intent intent,
        Stage stage,
        @Nullable Integer exitStatus,
        @Nullable Termination termination,
        boolean isForgotten) {
    private static final int MAX_STREAMS = 256;
    private static final int MAX_SHARED_STREAMS = 2048;

    /// Replaces a record that cannot be read. The session counts as alive, and no secret matches.
    static final EngineRecord UNREADABLE = new EngineRecord(
            new Intent("", Owner.Unnamed.ANYBODY, Instant.EPOCH, Set.of(), 0, null), Stage.STARTED, null, null, false);

    EngineRecord {
        Objects.requireNonNull(intent);
        Objects.requireNonNull(stage);
    }

    /// COMPAT(0.10.0): Older records lack `isJob`.
    /// @param files the names of the startup files
    /// @param maxStreams the maximum number of open connections to the app
    @RequiredFields
    record Intent(
            String secretHash,
            Owner user,
            Instant submittedAt,
            Set<String> files,
            int maxStreams,
            @Nullable Boolean isJob) {}

    enum Stage {
        SUBMITTED,
        /// `carrel inside` has connected at least once.
        STARTED,
        /// The session is over for its user, but the pod or job may still exist.
        ENDED,
        REMOVED
    }

    static EngineRecord of(LaunchSpec spec, EngineRequest request, String secret, Instant now) {
        App app = request.app();
        boolean isShared = app.service().isPresent() || app.launching().seats() > 1;
        Intent intent = new Intent(
                hash(secret),
                spec.user(),
                now,
                spec.program().files().keySet(),
                isShared ? MAX_SHARED_STREAMS : MAX_STREAMS,
                !request.purpose().servesApp());
        return new EngineRecord(intent, Stage.SUBMITTED, null, null, false);
    }

    boolean hasSecret(String secret) {
        return MessageDigest.isEqual(
                hash(secret).getBytes(StandardCharsets.UTF_8), intent.secretHash.getBytes(StandardCharsets.UTF_8));
    }

    boolean isJob() {
        return Boolean.TRUE.equals(intent.isJob);
    }

    boolean hasEnded() {
        return stage == Stage.ENDED || stage == Stage.REMOVED;
    }

    boolean needsTracking() {
        return stage != Stage.REMOVED && !intent.equals(UNREADABLE.intent);
    }

    /// Returns the status of a session that has ended.
    WorkloadStatus end() {
        if (termination != null) return new WorkloadStatus.Terminated(termination);
        return exitStatus == null ? new WorkloadStatus.Vanished() : new WorkloadStatus.Exited(exitStatus);
    }

    EngineRecord started() {
        return stage == Stage.SUBMITTED ? new EngineRecord(intent, Stage.STARTED, null, null, false) : this;
    }

    EngineRecord exited(int status) {
        return hasEnded() || exitStatus != null ? this : new EngineRecord(intent, stage, status, null, false);
    }

    /// The first end is final. The status that the app itself reported is more exact than that of its job.
    EngineRecord ended(WorkloadStatus end) {
        if (hasEnded()) return this;
        Integer status = end instanceof WorkloadStatus.Exited(int code) ? exited(code).exitStatus : exitStatus;
        return new EngineRecord(
                intent,
                Stage.ENDED,
                status,
                end instanceof WorkloadStatus.Terminated(var reason) ? reason : null,
                false);
    }

    EngineRecord removed() {
        return new EngineRecord(intent, Stage.REMOVED, exitStatus, termination, isForgotten);
    }

    EngineRecord forgotten() {
        return new EngineRecord(intent, stage, exitStatus, termination, true);
    }

    private static String hash(String secret) {
        return HexFormat.of().formatHex(Digests.sha256(secret));
    }
}
