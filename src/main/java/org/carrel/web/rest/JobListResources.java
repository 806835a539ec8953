package org.carrel.web.rest;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.base.http.Answer;
import org.carrel.cluster.History;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;

/// Finds jobs among both the current sessions and the history, because users often return long after a job has ended.
public record JobListResources(History history, Views views, SessionMapper mapper) {
    private static final int MAX_ENDED_JOBS = 1_000;

    /// @param silent the nodes that did not respond, whose jobs may be missing
    public record JobList(List<SessionInfo> items, List<String> silent) {}

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiProtocol.JOBS,
                                "listJobs",
                                "List your running jobs, and up to 1,000 jobs of the last month")
                        .requires(AccessRule.USE)
                        .answers(200, JobList.class, "the jobs, newest first")
                        .handledBy(this::list),
                Route.get(ApiProtocol.JOBS + "/{id}", "getJob", "Get a job, even if it ended up to a month ago")
                        .requires(AccessRule.USE)
                        .answers(200, SessionInfo.class, "the job")
                        .fails(404, "the job does not exist, or belongs to another user")
                        .fails(503, "the job may be on a node that is not responding")
                        .handledBy(this::get));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        Predicate<Session> isOwnJob = session -> session.job().isPresent() && apiCall.owns(session);
        HistoryQuery query = new HistoryQuery(
                Optional.of(apiCall.caller().user()),
                Optional.empty(),
                Optional.empty(),
                Instant.EPOCH,
                HistoryQuery.LATEST,
                HistoryQuery.MAX_LIMIT);
        History.Found past = history.search(query, isOwnJob, MAX_ENDED_JOBS);
        View view = views.current();
        var viewer = mapper.viewerOf(apiCall);
        List<SessionInfo> jobs = Stream.concat(
                        view.sessions().values().stream().filter(isOwnJob),
                        past.sessions().stream()
                                .filter(it -> view.session(it.id()).isEmpty()))
                .sorted(Comparator.comparing(Session::since).reversed())
                .map(job -> mapper.toInfo(job, view, past.sessions(), viewer))
                .toList();
        return ApiCall.json(
                200,
                new JobList(
                        jobs, past.unreachable().stream().map(NodeName::value).toList()));
    }

    private Answer get(ApiCall apiCall) throws InterruptedException {
        View view = views.current();
        Session job = find(apiCall, view)
                .filter(it -> it.job().isPresent()
                        && (apiCall.owns(it) || apiCall.caller().isAdmin()))
                .orElseThrow(() -> apiCall.refuse(404, "job not found; see " + ApiProtocol.JOBS + " for your jobs"));
        // Clients poll a running job, so only the last response is worth a search on all nodes.
        List<Session> past = job.state().isLive() ? List.of() : endedWithKeyOf(job);
        return ApiCall.json(200, mapper.toInfo(job, view, past, mapper.viewerOf(apiCall)));
    }

    private List<Session> endedWithKeyOf(Session job) throws InterruptedException {
        HistoryQuery query = new HistoryQuery(
                Optional.of(job.owner()),
                Optional.of(job.app()),
                Optional.empty(),
                Instant.EPOCH,
                HistoryQuery.LATEST,
                HistoryQuery.MAX_LIMIT);
        return history.withoutWaiting()
                .search(query, it -> it.key().equals(job.key()), MAX_ENDED_JOBS)
                .sessions();
    }

    private Optional<Session> find(ApiCall apiCall, View view) throws InterruptedException {
        if (!SessionId.isWellFormed(apiCall.pathParameter("id"))) return Optional.empty();
        SessionId id = new SessionId(apiCall.pathParameter("id"));
        if (view.session(id).isPresent()) return view.session(id);
        History.Found past = history.find(HistoryQuery.of(id));
        if (past.sessions().isEmpty() && (!past.unreachable().isEmpty() || view.mayBeUnreported(id)))
            throw apiCall.refuse(503, "the job may be on a node that is not responding; try again later");
        return past.sessions().stream().findFirst();
    }
}
