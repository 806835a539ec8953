package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.api.JobRequest;
import org.carrel.api.SessionInfo;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.JobJson;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.session.SessionRequest;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoint that starts a job. A job is a session, so `SessionResources` does everything else.
public record JobResources(
        SessionResources sessions,
        Predicate<App> runsJobs,
        Function<App, Optional<Duration>> engineTimeLimit,
        UserStatuses users) {
    public List<Route> routes() {
        return List.of(Route.post(
                        ApiProtocol.JOBS, "startJob", "Run a command with the packages and limits of an editor")
                .requires(AccessRule.USE)
                .requestBody(JobRequest.class)
                .answers(201, SessionInfo.class, "the job is starting; follow or stop it like any other session")
                .answers(200, SessionInfo.class, "the ticket has already started this job, which may have ended")
                .fails(400, "the command, the time limit or a selected option is invalid")
                .fails(404, "the app or the node does not exist, or you do not have access to the app")
                .fails(409, "the app does not run jobs or cannot be started, or you have reached your quota")
                .fails(503, "the job cannot start yet; repeat the request with the same ticket")
                .handledBy(this::start));
    }

    private Answer start(ApiCall apiCall) throws IOException, InterruptedException {
        SessionResources.requireUser(apiCall);
        JobRequest body = apiCall.body(JobRequest.class);
        SessionKey editor = SessionResources.key(body.app(), null, apiCall, sessions.appCatalog());
        App app = sessions.appCatalog()
                .definition(editor.app())
                .filter(runsJobs)
                .orElseThrow(() -> apiCall.refuse(409, "no-jobs", Job.NOT_ALLOWED));
        Selection selection = new SelectionParser(sessions.starts().choices()).parse(apiCall, app, body.choices());
        RequestId ticket = ticket(body.ticket(), apiCall);
        SessionRequest request;
        try {
            request = new SessionRequest(
                    key(editor, ticket),
                    ticket,
                    Optional.ofNullable(body.node()).map(NodeName::new),
                    selection,
                    body.ticket() == null || Boolean.TRUE.equals(body.first()),
                    Boolean.TRUE.equals(body.queue()),
                    job(body, app.withSelection(selection), apiCall));
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, String.valueOf(wrong.getMessage()));
        }
        return sessions.submit(request, apiCall);
    }

    private Job job(JobRequest body, App app, ApiCall apiCall) {
        Duration allowed = sessions.appCatalog()
                .allowance(app, apiCall.caller().user())
                .idle()
                .maxLife()
                .orElse(Job.MAX_TIME_LIMIT);
        Duration maxLife = engineTimeLimit
                .apply(app)
                .filter(it -> it.compareTo(allowed) < 0)
                .orElse(allowed);
        long seconds = Optional.ofNullable(body.timeLimitSeconds())
                .orElse(Math.min(maxLife.toSeconds(), Job.DEFAULT_TIME_LIMIT.toSeconds()));
        if (seconds > maxLife.toSeconds())
            throw apiCall.refuse(
                    400,
                    Message.of(
                            "start.job-too-long",
                            "the time limit for this app can be at most {time}",
                            DurationFormat.message(maxLife)));
        return new JobJson(body.command(), body.directory(), seconds).toJob();
    }

    private static RequestId ticket(@Nullable String ticket, ApiCall apiCall) {
        return QueueTickets.parse(ticket == null ? RandomBytes.hex(16) : ticket)
                .orElseThrow(() ->
                        apiCall.refuse(400, "ticket: must have 1 to 64 letters, digits, dots, hyphens or underscores"));
    }

    /// Includes the account, so that a ticket never finds the job of an earlier user with the same name.
    private SessionKey key(SessionKey editor, RequestId ticket) {
        String account = users.accountOf(editor.owner()).map(AccountId::value).orElse("");
        return JobKeys.of(editor.owner(), editor.app(), Digests.sha256(account + "/" + ticket));
    }
}
