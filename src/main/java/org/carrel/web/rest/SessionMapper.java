package org.carrel.web.rest;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.api.JobInfo;
import org.carrel.api.OutOfMemoryInfo;
import org.carrel.api.ProgressInfo;
import org.carrel.api.QueueInfo;
import org.carrel.api.SessionInfo;
import org.carrel.api.WorkspaceInfo;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.LogExcerpt;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.session.PageErrors;
import org.carrel.session.Progress;
import org.jspecify.annotations.Nullable;

/// Converts sessions into their REST representation.
/// @param defaultPortalAddress the portal address to use for requests that arrive on the node's local socket
public record SessionMapper(
        Supplier<Addresses> addresses,
        Function<KindId, ProxyRules> rules,
        PortalAddress defaultPortalAddress,
        AppCatalog catalog,
        Accounts accounts,
        PageErrors pageErrors) {
    /// The user to whom sessions are shown.
    /// @param portal the address at which this user reaches the portal
    record Viewer(Principal principal, PortalAddress portal) {}

    /// Returns the address at which the caller reaches the portal.
    public PortalAddress portalOf(Request request) {
        if (request.authMethod() == AuthMethod.LOCAL) return defaultPortalAddress;
        return new PortalAddress(request.head().scheme(), request.head().authority());
    }

    public Viewer viewerOf(ApiCall call) {
        return new Viewer(call.caller(), portalOf(call.request()));
    }

    public SessionInfo toInfo(Session session, View view, Viewer viewer) {
        return toInfo(session, view, List.of(), viewer);
    }

    /// @param past ended jobs that the view may no longer have, among which the session may have duplicates
    SessionInfo toInfo(Session session, View view, List<Session> past, Viewer viewer) {
        PortalAddress portal = viewer.portal();
        Optional<Instant> unreachableSince =
                session.state().isLive() ? view.unreachableSince(session) : Optional.empty();
        Optional<Sample> sample =
                session.state().isLive() && unreachableSince.isEmpty() ? view.sample(session.id()) : Optional.empty();
        Optional<IdleVerdict> verdict = isRunning(session) ? sample.map(Sample::verdict) : Optional.empty();
        Optional<Sleep> sleep = session.sleep().filter(_ -> session.isAsleep());
        return new SessionInfo(
                session.id().value(),
                session.app().value(),
                session.key().name(),
                session.owner().value(),
                session.node().value(),
                session.kind().value(),
                session.state().word(),
                addresses.get().addressOf(session, rules.apply(session.kind()), portal.scheme(), portal.authority()),
                session.since(),
                orNull(pidOf(session)),
                orNull(sample.map(Sample::cpuPercent)),
                orNull(sample.map(Sample::memoryBytes)),
                orNull(sample.map(Sample::cpuHistory)),
                orNull(sample.map(Sample::memoryHistory)),
                orNull(sample.map(Sample::connections)),
                orNull(sample.map(Sample::lastInput)),
                orNull(sample.flatMap(Sample::project)),
                orNull(verdict.map(SessionMapper::verdictName)),
                orNull(reason(session, verdict)),
                orNull(verdict.flatMap(SessionMapper::stopsAt)),
                orNull(verdict.filter(IdleVerdict::stopsAnyway).map(_ -> true)),
                session.state() instanceof SessionState.Reserved reserved ? (Integer) reserved.ahead() : null,
                orNull(endOf(session).flatMap(end -> lastLines(end, session, viewer))),
                orNull(unreachableSince),
                orNull(successor(session, view).map(SessionId::value)),
                session.spec().chosen().isEmpty()
                        ? null
                        : session.spec().chosen().options(),
                session.spec().gpus().isEmpty() ? null : session.spec().gpus(),
                session.state() instanceof SessionState.Ended ended ? ended.at() : null,
                orNull(catalog.logReaders(session).map(LogReaders::names)),
                orNull(session.account().flatMap(accounts::realNameOf)),
                orNull(catalog.versionOf(session).flatMap(SessionVersion::number)),
                hasFailed(session) ? Boolean.TRUE : null,
                orNull(pageErrors.of(session.id()).map(error -> toInfo(error, session, viewer))),
                orNull(session.state().queue().map(SessionMapper::toInfo)),
                orNull(session.memoryKill().map(OutOfMemoryInfo::of)),
                orNull(workspace(session, view)),
                orNull(sleep.map(Sleep::since)),
                orNull(sleep.map(Sleep::swapBytes)),
                orNull(sample.filter(Sample::isOutdated).map(_ -> true)),
                reasonMessage(session),
                orNull(session.job().map(job -> toInfo(job, session, view, past, viewer.principal()))));
    }

    private SessionInfo.PageErrorInfo toInfo(PageError error, Session session, Viewer viewer) {
        boolean showsMessage = mayRead(new LogExcerpt(List.of(error.message()), false), session, viewer);
        return new SessionInfo.PageErrorInfo(error.last(), showsMessage ? error.message() : null);
    }

    private JobInfo toInfo(Job job, Session session, View view, List<Session> past, Principal viewer) {
        List<SessionId> duplicates =
                session.duplicatesAmong(Stream.concat(view.table().ofKey(session.key()), past.stream()));
        boolean showsCommand = viewer.isAdmin() || isOwner(viewer, session);
        return new JobInfo(
                showsCommand ? job.command() : null,
                showsCommand ? job.directory() : null,
                job.timeLimit().toSeconds(),
                orNull(session.jobExitStatus()),
                duplicates.isEmpty()
                        ? null
                        : duplicates.stream().map(SessionId::value).toList());
    }

    public static @Nullable Message reasonMessage(Session session) {
        return orNull(endOf(session).map(End::message).map(Message::toField));
    }

    /// Returns whether the session or one of its pages ended with an error.
    boolean hasFailed(Session session) {
        return endOf(session).filter(End::isFault).isPresent()
                || pageErrors.of(session.id()).isPresent();
    }

    ProgressInfo toInfo(Progress progress, Session session, Viewer viewer) {
        Optional<End> end = progress.end();
        return new ProgressInfo(
                progress.stage().name().toLowerCase(Locale.ROOT),
                progress.ahead(),
                progress.stage() == Progress.Stage.FETCHING ? (Integer) progress.percent() : null,
                orNull(end.map(End::sentence)),
                orNull(end.flatMap(it -> lastLines(it, session, viewer))),
                orNull(progress.queue().map(SessionMapper::toInfo)),
                orNull(end.map(End::message).map(Message::toField)));
    }

    private static QueueInfo toInfo(QueueStatus queue) {
        return new QueueInfo(
                queue.reason().text(),
                queue.ahead().isPresent() ? (Integer) queue.ahead().getAsInt() : null,
                orNull(queue.expectedStart()),
                queue.reason().toField());
    }

    /// Returns the ID of the session that replaced `session`, if any. A session is replaced when its node becomes
    /// unreachable and the user starts the app again on another node.
    private static Optional<SessionId> successor(Session session, View view) {
        if (!session.state().isLive()
                || view.session(session.id()).filter(it -> it.state().isLive()).isEmpty()) return Optional.empty();
        return view.live(session.key()).map(Session::id).filter(id -> !id.equals(session.id()));
    }

    private static boolean isRunning(Session session) {
        return session.state() instanceof SessionState.Ready;
    }

    private static Optional<Long> pidOf(Session session) {
        Optional<Workload> workload = switch (session.state()) {
            case SessionState.Starting starting -> starting.workload();
            case SessionState.Ready ready -> Optional.of(ready.workload());
            case SessionState.Draining draining -> Optional.of(draining.workload());
            case SessionState.Reserved _, SessionState.Ended _ -> Optional.empty();
        };
        return workload.map(Workload::pid).filter(OptionalLong::isPresent).map(OptionalLong::getAsLong);
    }

    private static Optional<End> endOf(Session session) {
        return switch (session.state()) {
            case SessionState.Ended ended -> Optional.of(ended.end());
            case SessionState.Draining draining -> Optional.of(draining.because());
            case SessionState.Reserved _, SessionState.Starting _, SessionState.Ready _ -> Optional.empty();
        };
    }

    public static Optional<String> reason(Session session, Optional<IdleVerdict> verdict) {
        return endOf(session).map(End::sentence).or(() -> verdict.map(IdleVerdict::reason));
    }

    public static Optional<WorkspaceInfo> workspace(Session session, View view) {
        if (!isRunning(session)) return endOf(session).flatMap(SessionMapper::workspace);
        return view.sample(session.id()).flatMap(sample -> switch (sample.stopEffect()) {
            case LOSES -> Optional.empty();
            case SAVES -> Optional.of(WorkspaceInfo.OPEN);
            case MAY_LOSE -> Optional.of(WorkspaceInfo.AT_RISK);
        });
    }

    public static Optional<WorkspaceInfo> workspace(End end) {
        return end.workspace().map(it -> it.saved() ? new WorkspaceInfo("saved", it.bytes()) : WorkspaceInfo.LOST);
    }

    public static String verdictName(IdleVerdict verdict) {
        return switch (verdict) {
            case IdleVerdict.Keep _ -> "keep";
            case IdleVerdict.Warn _ -> "warn";
            case IdleVerdict.Stop _ -> "stop";
        };
    }

    public static Optional<Instant> stopsAt(IdleVerdict verdict) {
        return switch (verdict) {
            case IdleVerdict.Keep keep -> Optional.of(keep.stopsAt()).filter(it -> it.isBefore(Instant.MAX));
            case IdleVerdict.Warn warn -> Optional.of(warn.stopsAt()).filter(it -> it.isBefore(Instant.MAX));
            case IdleVerdict.Stop _ -> Optional.empty();
        };
    }

    private Optional<List<String>> lastLines(End end, Session session, Viewer viewer) {
        return Optional.of(LogExcerpt.of(end))
                .filter(it -> !it.lines().isEmpty() && mayRead(it, session, viewer))
                .map(LogExcerpt::lines);
    }

    private boolean mayRead(LogExcerpt excerpt, Session session, Viewer viewer) {
        Principal who = viewer.principal();
        return AccessPolicy.mayReadLogExcerpt(
                who, isOwner(who, session), session, excerpt, catalog.logReaders(session));
    }

    /// A manager also sees the sessions of a removed user who had the same name.
    private boolean isOwner(Principal who, Session session) {
        return who.user().equals(session.owner())
                && session.account().filter(accounts::isRemoved).isEmpty();
    }

    private static <T> @Nullable T orNull(Optional<T> value) {
        return value.orElse(null);
    }
}
