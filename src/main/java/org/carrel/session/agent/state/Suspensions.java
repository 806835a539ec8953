package org.carrel.session.agent.state;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.text.Message;
import org.carrel.launch.AttachedServer;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Knows which sessions save their workspace when they are stopped, and whether they did (docs/adr/0089).
public record Suspensions(AgentContext agentContext) {
    private static final Logger log = LoggerFactory.getLogger(Suspensions.class);

    public boolean suspends(App app) {
        return driver(app.kind()).filter(driver -> driver.keepsWorkspace(app)).isPresent();
    }

    /// Returns whether the session will try to save a workspace.
    public boolean savesOnStop(SessionRecord record) {
        return record.progress().readyAt().isPresent() && isSuspendingKind(record.kind());
    }

    public boolean isSuspendingKind(KindId kind) {
        return driver(kind).isPresent();
    }

    /// Adds what became of the workspace to the reason why a session was stopped. The session must have exited.
    /// @param wasKilled whether the session had no chance to report the result
    public End withResult(End reason, SessionRecord record, boolean wasKilled) {
        Optional<KindDriver> driver = driver(record.kind());
        if (driver.isEmpty() || !savesOnStop(record)) return reason;
        Optional<Workspace> workspace =
                reported(driver.get(), record).or(() -> wasKilled ? Optional.of(Workspace.LOST) : Optional.empty());
        if (workspace.equals(Optional.of(Workspace.LOST)))
            log.warn("could not save a session's workspace session={} killed={}", record.id(), wasKilled);
        Optional<Message> notice =
                workspace.filter(Workspace::saved).flatMap(_ -> driver.get().restoreNotice());
        return reason instanceof End.Idle idle && notice.isPresent()
                ? new End.Idle(idle.message().then(notice.get()), workspace)
                : reason.with(workspace);
    }

    private Optional<Workspace> reported(KindDriver driver, SessionRecord record) {
        Optional<AttachedServer> server =
                record.handle().flatMap(handle -> agentContext.capability(handle, AttachedServer.class));
        if (server.isEmpty()) return driver.savedWorkspace(agentContext.lastLines(record.id()));
        try {
            return server.get().savedWorkspace(record.handle().orElseThrow());
        } catch (IOException e) {
            log.warn("could not check a session's workspace session={} cause={}", record.id(), e.toString());
            return Optional.empty();
        }
    }

    private Optional<KindDriver> driver(KindId kind) {
        return Optional.ofNullable(agentContext.kinds().get(kind))
                .filter(driver -> driver.traits().contains(KindTrait.SUSPENDS));
    }
}
