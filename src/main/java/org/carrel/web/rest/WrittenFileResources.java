package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.WrittenFilesInfo;
import org.carrel.api.WrittenFilesInfo.Report;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.WrittenFiles;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// Provides the REST endpoints that list and download the files that sessions wrote to their working copies of an app's
/// directory. The endpoints are for the app's managers.
public record WrittenFileResources(AppCatalog catalog, Views views, Nodes nodes, Audit audit) {
    private static final String PATH = ApiProtocol.APPS + "/{id}/written-files";
    private static final int MAX_PIECES = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Instant END_OF_TIME = Instant.parse("9999-01-01T00:00:00Z");

    public List<Route> routes() {
        return List.of(
                Route.get(PATH, "listWrittenFiles", "List the files that ended sessions wrote to their working copies")
                        .requires(AccessRule.USE)
                        .parameter("before", Type.TEXT, "return only sessions that ended before this time")
                        .answers(
                                200,
                                WrittenFilesInfo.class,
                                "the sessions, most recent first; empty unless you manage the app")
                        .handledBy(this::list),
                Route.get(PATH + "/{node}/{session}", "getWrittenFiles", "Download the files that a session wrote")
                        .requires(AccessRule.USE)
                        .parameter(
                                "piece",
                                Type.INTEGER,
                                "return this piece of the archive, counted from 0; every piece but the last has 2 MiB")
                        .answers(200, new Shape.Zip(), "a ZIP archive, or one piece of it")
                        .fails(409, "the archive must be downloaded in pieces")
                        .fails(404, "the files do not exist, or you do not manage the app")
                        .fails(503, "the node that stores the files is not responding")
                        .handledBy(this::download));
    }

    private Answer list(ApiCall call) throws InterruptedException {
        Instant before = call.value("before", WrittenFileResources::time).orElse(END_OF_TIME);
        Optional<String> app = managedApp(call);
        if (app.isEmpty()) return ApiCall.json(200, new WrittenFilesInfo(List.of(), List.of(), null, List.of()));
        AppId id = new AppId(call.pathParameter("id"));
        Nodes.Responses<OfNode> responses = nodes.all(
                views.current(),
                TIMEOUT,
                node -> new OfNode(node.writtenFiles().reports(app.get(), before), changedOriginals(node, id)));
        String path = PATH.replace("{id}", call.pathParameter("id"));
        List<Report> reports = responses.answers().entrySet().stream()
                .flatMap(node -> node.getValue().reports().stream()
                        .filter(report -> SessionId.isWellFormed(report.session()))
                        .map(report -> report.at(path + "/" + node.getKey() + "/" + report.session())))
                .sorted(Comparator.comparing(Report::endedAt).reversed())
                .limit(WrittenFiles.MAX_REPORTS)
                .toList();
        return ApiCall.json(
                200,
                new WrittenFilesInfo(
                        reports,
                        responses.unreachable().stream().map(NodeName::value).toList(),
                        reports.size() == WrittenFiles.MAX_REPORTS
                                ? reports.getLast().endedAt()
                                : null,
                        responses.answers().values().stream()
                                .flatMap(node -> node.changedOriginals().stream())
                                .distinct()
                                .sorted()
                                .toList()));
    }

    private record OfNode(List<Report> reports, List<String> changedOriginals) {}

    /// COMPAT(0.10.0): A node that runs 0.10.0 lacks this call, and its reports must still be listed.
    private static List<String> changedOriginals(Node node, AppId app) throws InterruptedException {
        try {
            return node.changedOriginals(app);
        } catch (IOException olderNode) {
            return List.of();
        }
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new IllegalArgumentException("must be a time such as 2026-12-01T09:30:00Z", invalid);
        }
    }

    private Answer download(ApiCall call) throws InterruptedException {
        String app = managedApp(call).orElseThrow(() -> notFound(call));
        int piece = call.number("piece", 0, 0, MAX_PIECES);
        byte[] archive;
        try {
            archive = nodes.at(new NodeName(call.pathParameter("node")))
                    .writtenFiles()
                    .piece(app, new SessionId(call.pathParameter("session")), (long) piece * WrittenFiles.PIECE_BYTES);
        } catch (IllegalArgumentException malformed) {
            throw notFound(call);
        } catch (IOException unreachable) {
            throw call.refuse(
                    503,
                    Message.of("written.unreachable", "could not fetch the files from their node; try again later"));
        }
        if (archive.length == 0 && piece == 0) throw notFound(call);
        if (archive.length == WrittenFiles.PIECE_BYTES
                && call.parameter("piece").isEmpty())
            throw call.refuse(
                    409,
                    "the archive is too large for one response; request `piece=0`, `piece=1` and so on,"
                            + " until a piece is smaller than 2 MiB");
        audit.note(call.auditEntry(Audit.EventType.LOG_READ)
                .with("session", call.pathParameter("session"))
                .with("app", call.pathParameter("id"))
                .with("part", "written-files")
                .withRequest(call.head()));
        return Answer.of(200, "application/zip", archive)
                .with(
                        "Content-Disposition",
                        "attachment; filename=" + call.pathParameter("id") + "-" + call.pathParameter("session")
                                + ".zip")
                .with("Cache-Control", "no-store")
                .with("X-Content-Type-Options", "nosniff");
    }

    private Optional<String> managedApp(ApiCall call) {
        if (!AppId.isWellFormed(call.pathParameter("id"))) return Optional.empty();
        AppId id = new AppId(call.pathParameter("id"));
        Optional<App> definition = catalog.definition(id);
        // Administrators can name a removed app, or the GUID of a removed published app.
        if (definition.isEmpty() && call.caller().isAdmin())
            return Optional.of(
                    WrittenFiles.keyOf(id, Optional.of(id.value()).filter(Published.GUID.asMatchPredicate())));
        return definition
                .filter(app -> app.audience().isManagedBy(call.caller()))
                .map(app ->
                        WrittenFiles.keyOf(app.id(), app.launching().published().map(Published::guid)));
    }

    private static ApiRefusal notFound(ApiCall call) {
        return call.refuse(404, "the files do not exist, or you do not manage the app");
    }
}
