package org.carrel.feature.revisions;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.RevisionStatus;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.Digest;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.revisions.ContentStore.Part;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints behind `carrel apply`. Settings contain secrets and commands, so an administrator of the
/// portal can only read a node's status.
///
/// @param service empty if this node is not part of a cluster
record RevisionResources(Optional<Revisions> service, NodeName node, Audit audit) {
    static final String REVISIONS = ApiProtocol.ROOT + "/revisions";
    static final String FILES = REVISIONS + "/files/";
    static final String FILE_TYPE = "application/octet-stream";
    private static final String LOCAL = ". This request must be sent to a node's local socket";

    List<Route> routes() {
        return List.of(
                Route.get(RevisionStatus.PATH, "getRevisionStatus", "Get this node's revision of the settings and apps")
                        .requires(AccessRule.ADMIN)
                        .answers(200, RevisionStatus.class, "the node's status")
                        .handledBy(_ -> ApiCall.json(200, status())),
                Route.get(REVISIONS, "listRevisions", "List the revisions and the status of each node" + LOCAL)
                        .requires(AccessRule.LOCAL_SOCKET)
                        .answers(200, RevisionOverview.class, "the revisions")
                        .fails(409, "the node is not part of a cluster")
                        .handledBy(call -> ApiCall.json(200, require(call).overview())),
                Route.post(REVISIONS, "applyRevision", "Sign and distribute a revision" + LOCAL)
                        .requires(AccessRule.LOCAL_SOCKET)
                        .requestBody(ApplyRequest.class)
                        .answers(201, SignedManifest.class, "the new revision")
                        .fails(404, "the revision to restore does not exist")
                        .fails(409, "the node cannot apply revisions, or the parent is not current")
                        .fails(422, "the node cannot use the revision")
                        .fails(503, "the files are not available")
                        .handledBy(reportingFailures(this::apply)),
                Route.post(FILES + "{part}", "uploadRevisionFile", "Upload a file for a revision" + LOCAL)
                        .requires(AccessRule.LOCAL_SOCKET)
                        .fileBody(FILE_TYPE)
                        .answers(201, Digest.class, "the file's digest")
                        .fails(409, "the node is not part of a cluster")
                        .fails(503, "the file could not be stored")
                        .handledBy(reportingFailures(this::upload)),
                Route.get(FILES + "{part}/{digest}", "getRevisionFile", "Download a piece of a revision's file" + LOCAL)
                        .requires(AccessRule.LOCAL_SOCKET)
                        .parameter("offset", Route.Parameter.Type.INTEGER, "the position of the piece, in bytes")
                        .answers(200, RevisionFilePiece.class, "at most 1 MiB of the file")
                        .fails(409, "the node is not part of a cluster")
                        .fails(503, "no reachable node has the file")
                        .handledBy(reportingFailures(this::piece)));
    }

    /// A piece of a file, in Base64.
    public record RevisionFilePiece(byte[] bytes) {}

    private RevisionStatus status() {
        return service.map(it -> it.overview().nodes().getFirst())
                .orElseGet(() -> new RevisionStatus(node.value(), RevisionStatus.NONE, null, null, List.of()));
    }

    private Answer apply(ApiCall call) throws IOException, InterruptedException {
        return switch (require(call).apply(call.body(ApplyRequest.class))) {
            case Revisions.Refused(int status, String reason) -> throw call.refuse(status, reason);
            case Revisions.Applied(SignedManifest revision) -> {
                audit.note(call.auditEntry(Audit.EventType.SETTINGS_APPLY)
                        .with("revision", revision.number())
                        .with("id", revision.id())
                        .with("content", revision.manifest().describe())
                        .withRequest(call.head()));
                yield ApiCall.json(201, revision);
            }
        };
    }

    private Answer upload(ApiCall call) throws IOException {
        return ApiCall.json(201, require(call).upload(part(call), call.request().body(ContentStore.MAX_APP_BYTES)));
    }

    private Answer piece(ApiCall call) throws IOException, InterruptedException {
        if (!Digest.isWellFormed(call.pathParameter("digest")))
            throw call.refuse(400, "digest: must be 64 hexadecimal digits");
        Digest digest = new Digest(call.pathParameter("digest"));
        int offset = call.number("offset", 0, 0, Integer.MAX_VALUE);
        return ApiCall.json(200, new RevisionFilePiece(require(call).piece(part(call), digest, offset)));
    }

    private static Route.Resource reportingFailures(Route.Resource resource) {
        return call -> {
            try {
                return resource.answer(call);
            } catch (IOException failed) {
                throw call.refuse(503, String.valueOf(failed.getMessage()));
            }
        };
    }

    private static Part part(ApiCall call) {
        return Stream.of(Part.values())
                .filter(it -> it.word().equals(call.pathParameter("part")))
                .findFirst()
                .orElseThrow(() -> call.refuse(400, "part: must be shared or gateways"));
    }

    private Revisions require(ApiCall call) {
        return service.orElseThrow(() -> call.refuse(
                409,
                "this node is not part of a cluster, so it reads its files"
                        + " directly. To create a cluster, run `carrel init` and restart Carrel"));
    }
}
