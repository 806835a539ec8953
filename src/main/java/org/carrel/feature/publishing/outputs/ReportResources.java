package org.carrel.feature.publishing.outputs;

import static org.carrel.feature.publishing.web.PublishedRoutes.mapRefusals;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.ZipWriter;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.ReportLinks;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints with which a report's audience gets earlier outputs and subscribes to emails.
/// @param mail empty if no mail server is configured
record ReportResources(
        Reports reports, Subscriptions subscriptions, UserAddresses addresses, Optional<ReportMail> mail, Audit audit) {
    static final String PAGE = ReportLinks.REPORTS_PAGE;
    private static final String REPORTS = ApiProtocol.ROOT + "/reports";
    private static final String REPORT = REPORTS + "/{guid}";

    private static final Message NOT_FOUND =
            Message.of("report.not-found", "the report does not exist, or you are not in its audience");
    private static final String NO_MAIL = "this server cannot send email; contact an administrator";
    /// Matches the files that a session does not serve either.
    private static final Pattern HIDDEN = Pattern.compile("(^|/)\\.|^(manifest\\.json|carrel\\.yaml)$");

    /// @param outputs newest first
    /// @param runFailedAt when the last run of a report's live version failed; absent unless that run failed
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ReportInfo(
            String guid,
            String title,
            String url,
            boolean subscribed,
            List<ReportOutput> outputs,
            @Nullable Instant runFailedAt) {}

    /// @param url opens the output in a browser
    public record ReportOutput(String run, Instant at, int version, String url, String downloadUrl) {}

    List<Route> routes() {
        return List.of(
                Route.get(REPORTS, "listReports", "List the scheduled reports that you can open")
                        .requires(AccessRule.USE)
                        .answersList(ReportInfo.class, "the reports that have run, sorted by title")
                        .handledBy(this::list),
                ofReport(Route.get(REPORT, "showReport", "Get a report and its outputs"))
                        .answers(200, ReportInfo.class, "the report")
                        .handledBy(call -> ApiCall.json(200, info(call, requireReport(call)))),
                ofReport(Route.get(REPORT + "/outputs/{run}", "downloadOutput", "Download an output of a report"))
                        .answers(200, new Route.Shape.Zip(), "the output as a ZIP archive")
                        .fails(503, "no reachable node has the output")
                        .handledBy(mapRefusals(this::download)),
                ofReport(Route.post(
                                REPORT + "/subscription",
                                "subscribeToReport",
                                "Get an email after each run of a report"))
                        .answersNoContent("you are subscribed")
                        .fails(
                                409,
                                "you have no email address, the server cannot send email, or the report has too many subscribers")
                        .handledBy(mapRefusals(this::subscribe)),
                ofReport(Route.delete(
                                REPORT + "/subscription", "unsubscribeFromReport", "Stop the emails about a report"))
                        .answersNoContent("you are not subscribed")
                        .handledBy(mapRefusals(this::unsubscribe)));
    }

    private static Route.Builder ofReport(Route.Builder route) {
        return route.requires(AccessRule.USE).fails(404, NOT_FOUND.text());
    }

    private PublishedApp requireReport(ApiCall call) {
        return reports.find(call.caller(), call.pathParameter("guid")).orElseThrow(() -> call.refuse(404, NOT_FOUND));
    }

    private Answer list(ApiCall call) {
        return ApiCall.items(reports.of(call.caller())
                .map(app -> info(call, app))
                .sorted(Comparator.comparing(ReportInfo::title).thenComparing(ReportInfo::guid))
                .toList());
    }

    private ReportInfo info(ApiCall call, PublishedApp app) {
        String url = "/app/" + app.app();
        List<ReportOutput> outputs = reports.outputs(call.caller(), app).stream()
                .map(it -> new ReportOutput(
                        it.run(),
                        it.at(),
                        it.version().number(),
                        url + "/" + it.sessionName(),
                        REPORTS + "/" + app.guid() + "/outputs/" + it.run()))
                .toList();
        return new ReportInfo(
                app.guid(),
                app.names().displayName(),
                url,
                subscriptions.has(app.guid(), call.caller().person()),
                outputs,
                reports.runs().failedAt(app).orElse(null));
    }

    private Output requireOutput(ApiCall call) {
        return reports.outputs(call.caller(), requireReport(call)).stream()
                .filter(it -> it.run().equals(call.pathParameter("run")))
                .findFirst()
                .orElseThrow(
                        () -> call.refuse(404, "this output is no longer available; open the report from the portal"));
    }

    private Answer download(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = requireReport(call);
        Output output = call.authorize(this::requireOutput);
        Path directory = reports.files().directory(output);
        String time = output.at().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
        return new Answer.Download(
                app.app() + "-" + time + ".zip", OptionalLong.empty(), out -> writeZip(directory, output.at(), out));
    }

    private static void writeZip(Path directory, Instant modified, OutputStream out) throws IOException {
        OutputStream buffered = new BufferedOutputStream(out);
        try (ZipWriter zip = new ZipWriter(buffered);
                Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(it -> Files.isRegularFile(it, LinkOption.NOFOLLOW_LINKS))
                    .toList()) {
                String name = directory.relativize(file).toString();
                if (HIDDEN.matcher(name).find()) continue;
                try (InputStream content = Files.newInputStream(file)) {
                    zip.addFile(name, modified, content);
                }
            }
            zip.finish();
        }
        buffered.flush();
    }

    private Answer subscribe(ApiCall call) throws PublishRefusal {
        PublishedApp app = requireReport(call);
        if (mail.isEmpty()) throw call.refuse(409, NO_MAIL);
        if (addresses.of(call.caller().person()).isEmpty())
            throw call.refuse(409, Message.of("report.needs-address", "set your email address before you subscribe"));
        subscriptions.add(app.guid(), call.caller().person());
        audit.note(entry(call, "subscribed").with("app", app.app()));
        return Answer.empty(204);
    }

    private Answer unsubscribe(ApiCall call) throws PublishRefusal {
        PublishedApp app = requireReport(call);
        subscriptions.remove(app.guid(), call.caller().person());
        audit.note(entry(call, "unsubscribed").with("app", app.app()));
        return Answer.empty(204);
    }

    private static Audit.Entry entry(ApiCall call, String change) {
        return call.auditEntry(Audit.EventType.SUBSCRIPTION)
                .with("change", change)
                .withRequest(call.head());
    }
}
