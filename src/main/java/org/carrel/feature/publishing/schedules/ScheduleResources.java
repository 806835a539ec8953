package org.carrel.feature.publishing.schedules;

import static org.carrel.feature.publishing.web.PublishedRoutes.APP_PATH;
import static org.carrel.feature.publishing.web.PublishedRoutes.caller;
import static org.carrel.feature.publishing.web.PublishedRoutes.mapRefusals;
import static org.carrel.feature.publishing.web.PublishedRoutes.mutatingRoute;
import static org.carrel.feature.publishing.web.PublishedRoutes.readingRoute;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// The REST endpoints for an app's schedule and runs, for its owners and administrators.
record ScheduleResources(Publishing publishing, Schedules schedules, RunCluster cluster) {
    private static final String SCHEDULE = APP_PATH + "/schedule";
    private static final String RUNS = APP_PATH + "/runs";

    List<Route> routes() {
        return List.of(
                readingRoute(Route.get(SCHEDULE, "showSchedule", "Get the schedule of a published document or script"))
                        .answers(200, ScheduleInfo.class, "the schedule")
                        .handledBy(mapRefusals(call -> info(find(call)))),
                mutatingRoute(Route.post(SCHEDULE, "setSchedule", "Set the schedule of a published document or script"))
                        .requestBody(ScheduleSpec.class)
                        .answers(200, ScheduleInfo.class, "the new schedule")
                        .handledBy(mapRefusals(this::set)),
                mutatingRoute(Route.delete(SCHEDULE, "removeSchedule", "Remove a schedule, and keep its runs"))
                        .answersNoContent("the app has no schedule")
                        .handledBy(mapRefusals(this::remove)),
                readingRoute(Route.get(RUNS, "listRuns", "List the recent runs of a published document or script"))
                        .answersList(RunInfo.class, "the runs, newest first")
                        .handledBy(mapRefusals(this::list)),
                mutatingRoute(Route.post(RUNS, "startRun", "Run the live version now, unless a run is in progress"))
                        .answers(202, RunInfo.class, "the new run")
                        .fails(507, "the disk is full")
                        .handledBy(mapRefusals(this::start)),
                // COMPAT(0.10.0): This is a separate route because version 0.10.0 ignores the body of a request to the
                // previous one.
                mutatingRoute(Route.post(
                                APP_PATH + "/custom-runs", "startCustomRun", "Run the live version with parameters"))
                        .requestBody(CustomRunRequest.class)
                        .answers(202, RunInfo.class, "the new run")
                        .fails(507, "the disk is full")
                        .handledBy(mapRefusals(this::startCustom)),
                readingRoute(Route.get(RUNS + "/{run}", "showRun", "Get a run and its log"))
                        .answers(200, RunDetails.class, "the run")
                        .handledBy(mapRefusals(this::show)),
                mutatingRoute(Route.post(RUNS + "/{run}/stop", "stopRun", "Stop a run, which then counts as failed"))
                        .answersNoContent("the run is stopping or has ended")
                        .handledBy(mapRefusals(this::stop)),
                mutatingRoute(Route.delete(
                                RUNS + "/{run}/output", "deleteOutput", "Delete the output of a run that has ended"))
                        .answersNoContent("the run has no output")
                        .handledBy(mapRefusals(this::deleteOutput)));
    }

    private Answer info(PublishedApp app) {
        Optional<Recurrence> recurrence = schedules.of(app.guid());
        Optional<Message> problem = schedules.problem(app);
        Optional<Instant> next = recurrence
                .filter(_ -> problem.isEmpty())
                .map(it -> it.next(schedules.clock().instant()));
        return ApiCall.json(
                200,
                new ScheduleInfo(
                        recurrence
                                .map(it -> ScheduleSpec.of(it, schedules.parameters(app.guid())))
                                .orElse(null),
                        next.orElse(null),
                        problem.map(Message::text).orElse(null),
                        problem.map(Message::toField).orElse(null),
                        schedules.limits().minInterval().toMinutes()));
    }

    private Answer set(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = findChangeable(call);
        ScheduleSpec spec = call.body(ScheduleSpec.class);
        Recurrence recurrence;
        try {
            recurrence = spec.parse();
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, Message.from(invalid));
        }
        RunParameters before = schedules.parameters(app.guid());
        RunParameters parameters = parameters(call, app, spec.parameters());
        // That gateway would neither show the schedule nor use its parameters for a manual run.
        if (parameters.ifAny().isPresent() && cluster.hasOlderGateway())
            throw call.refuse(
                    409,
                    Message.of(
                            "parameters.older-gateway",
                            "a gateway is too old for a schedule with parameters; ask an administrator to upgrade it"));
        schedules.set(app, recurrence, parameters);
        approve(call, app, spec.parameters(), true);
        publishing.auditChange(
                caller(call),
                app,
                "schedule",
                ScheduleSpec.of(recurrence, parameters).describe());
        auditParameters(call, app, before, parameters);
        return info(app);
    }

    /// Returns the requested parameters, or else those of the schedule. Only owners may choose others, because
    /// parameters direct code that has the app's secrets.
    private RunParameters parameters(ApiCall call, PublishedApp app, @Nullable Map<String, Object> requested)
            throws PublishRefusal {
        RunParameters scheduled = schedules.parameters(app.guid());
        if (requested == null || requested.equals(scheduled.values())) return scheduled;
        publishing.findOwned(caller(call), app.guid());
        try {
            return RunParameters.parse(requested);
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, Message.from(invalid));
        }
    }

    /// A request that omits the parameters keeps them without approving them.
    private void approve(ApiCall call, PublishedApp app, @Nullable Map<String, Object> requested, boolean ofSchedule)
            throws PublishRefusal {
        if (requested != null && !requested.isEmpty())
            publishing.approveParameters(caller(call), app, new RunParameters(requested).json(), ofSchedule);
    }

    /// The values are left out because they may be personal data.
    private void auditParameters(ApiCall call, PublishedApp app, RunParameters before, RunParameters chosen) {
        if (chosen.equals(before)) return;
        String names = String.join(" ", chosen.values().keySet());
        publishing.auditChange(caller(call), app, "parameters", names.isEmpty() ? "none" : names);
    }

    private Answer remove(ApiCall call) throws PublishRefusal {
        PublishedApp app = findChangeable(call);
        schedules.remove(app);
        publishing.auditChange(caller(call), app, "schedule", "none");
        return Answer.empty(204);
    }

    private Answer list(ApiCall call) throws PublishRefusal {
        PublishedApp app = find(call);
        return ApiCall.items(schedules.runs().of(app.guid()).runs().stream()
                .map(run -> RunInfo.of(app, run))
                .toList());
    }

    private Answer start(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = findChangeable(call);
        // This route has always accepted any body, but it must not drop parameters silently.
        if (new String(call.file(Json.MAX_REQUEST_BYTES), StandardCharsets.UTF_8).contains("\"parameters\""))
            throw call.refuse(400, "to set parameters, send the request to custom-runs instead of runs");
        return run(call, app, schedules.parameters(app.guid()));
    }

    private Answer startCustom(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = findChangeable(call);
        Map<String, Object> requested = call.body(CustomRunRequest.class).parameters();
        RunParameters parameters = parameters(call, app, requested);
        // The approval must precede the run, but a refused request must not replace the approval of a queued run.
        if (schedules.runs().of(app.guid()).active().isEmpty()) approve(call, app, requested, false);
        return run(call, app, parameters);
    }

    private Answer run(ApiCall call, PublishedApp app, RunParameters parameters) throws PublishRefusal {
        Run run = schedules.runNow(app, call.caller().person(), parameters, cluster.local());
        publishing.auditChange(caller(call), app, "run", run.id());
        auditParameters(call, app, schedules.parameters(app.guid()), parameters);
        return ApiCall.json(202, RunInfo.of(app, run))
                .with("Location", RUNS.replace("{app}", app.guid()) + "/" + run.id());
    }

    private Answer show(ApiCall call) throws PublishRefusal, InterruptedException {
        PublishedApp app = find(call);
        Run run = findRun(call, app);
        Optional<RunExecutor.Status> status = run.isRunning() ? status(app, run) : Optional.empty();
        Optional<RunResult> result = run.result().or(() -> status.flatMap(RunExecutor.Status::result));
        List<String> lines = result.isPresent()
                ? cluster.readLog(result.get())
                : status.map(RunExecutor.Status::lines).orElse(List.of());
        boolean isQueued =
                status.filter(it -> it.phase() == RunExecutor.Phase.QUEUED).isPresent();
        String waiting = isQueued && !lines.isEmpty() ? lines.getLast() : null;
        return ApiCall.json(200, new RunDetails(RunInfo.of(app, run), lines, waiting));
    }

    /// @return empty if the execution has not started, or if its node is not responding
    private Optional<RunExecutor.Status> status(PublishedApp app, Run run) throws InterruptedException {
        Optional<NodeName> node = run.claim().node();
        try {
            return node.isEmpty()
                    ? Optional.empty()
                    : cluster.at(node.get()).status(RunExecutor.Execution.idOf(app.guid(), run));
        } catch (IOException noResponse) {
            return Optional.empty();
        }
    }

    private Answer stop(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = findChangeable(call);
        Run run = findRun(call, app);
        if (!run.isRunning()) return Answer.empty(204);
        schedules.runs().stop(app.guid(), run, RunResult.CANCELED);
        publishing.auditChange(caller(call), app, "stopped", run.id());
        return Answer.empty(204);
    }

    private Answer deleteOutput(ApiCall call) throws PublishRefusal, IOException {
        PublishedApp app = findChangeable(call);
        Run run = findRun(call, app);
        if (run.isRunning())
            throw call.refuse(409, Message.of("run.stop-first", "the run is still in progress; stop it instead"));
        if (run.output().isPresent()) {
            schedules.runs().deleteOutput(app.guid(), run);
            publishing.auditChange(caller(call), app, "deleted-output", run.id());
        }
        return Answer.empty(204);
    }

    private Run findRun(ApiCall call, PublishedApp app) {
        return schedules
                .runs()
                .of(app.guid())
                .find(call.pathParameter("run"))
                .orElseThrow(() -> call.refuse(404, "run not found for this app"));
    }

    private PublishedApp find(ApiCall call) throws PublishRefusal {
        return publishing.find(call.caller(), call.pathParameter("app"));
    }

    private PublishedApp findChangeable(ApiCall call) throws PublishRefusal {
        return publishing.findChangeable(caller(call), call.pathParameter("app"));
    }
}
