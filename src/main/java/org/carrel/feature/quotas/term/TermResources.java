package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints behind `carrel end-term`.
public record TermResources(TermService service, Audit audit) {
    public static final String TERMS = ApiProtocol.ROOT + "/terms";
    private static final String MEMBER = TERMS + "/{group}/{account}";

    @FunctionalInterface
    private interface Step {
        Answer run(ApiCall call, TermSelection selection) throws IOException, InterruptedException;
    }

    public List<Route> routes() {
        return List.of(
                route(
                        Route.get(
                                        TERMS + "/{group}",
                                        "previewTermEnd",
                                        "Show which members of a group would be removed")
                                .answers(200, TermPreview.class, "the group's members, sorted by name"),
                        (_, selection) -> ApiCall.json(200, service.preview(selection))),
                route(
                        Route.post(
                                        MEMBER + "/archive",
                                        "archiveMember",
                                        "Disable a group member and start to archive their files")
                                .answersNoContent("the archive has started; download its chunks in order"),
                        this::archive),
                route(
                        Route.get(
                                        MEMBER + "/archive",
                                        "getMemberArchive",
                                        "Download one chunk of a group member's archive")
                                .parameter("chunk", Route.Parameter.Type.INTEGER, "the number of the chunk, from 0")
                                .answers(200, OutgoingTransfer.Chunk.class, "the requested chunk"),
                        this::chunk),
                route(
                        Route.delete(MEMBER, "eraseMember", "Remove a group member and permanently delete their files")
                                .parameter(
                                        "archived",
                                        Route.Parameter.Type.BOOLEAN,
                                        "whether you have verified an archive")
                                .answersNoContent(
                                        "the user was removed; each node deletes its files in the background"),
                        this::remove));
    }

    private Route route(Route.Builder builder, Step step) {
        return builder.requires(AccessRule.ADMIN)
                .parameter(
                        "also",
                        Route.Parameter.Type.TEXT,
                        "comma-separated groups that do not protect a member from removal")
                .fails(403, "the request was not sent to a node's local socket")
                .fails(409, "the request failed; the 'detail' field says why")
                .handledBy(call -> run(call, step));
    }

    private Answer run(ApiCall call, Step step) throws InterruptedException {
        if (!AccessPolicy.mayEndTerm(call.request().requester()))
            throw call.refuse(
                    403, "a term cannot be ended over the network. Run `carrel end-term` as root on a gateway");
        try {
            service.requireNoEngine();
            List<String> alsoIn = call.parameter("also")
                    .filter(it -> !it.isEmpty())
                    .map(it -> List.of(it.split(",")))
                    .orElse(List.of());
            return step.run(call, new TermSelection(call.pathParameter("group"), Set.copyOf(alsoIn)));
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, String.valueOf(invalid.getMessage()));
        } catch (IOException failed) {
            throw call.refuse(409, String.valueOf(failed.getMessage()));
        }
    }

    private Answer archive(ApiCall call, TermSelection selection) throws IOException, InterruptedException {
        UserId user = service.startArchive(selection, account(call));
        audit.note(call.auditEntry(Audit.EventType.USER_CHANGED)
                .with("user", user)
                .with("state", "disabled")
                .with("files", "archive started")
                .withRequest(call.head()));
        return Answer.empty(204);
    }

    private Answer chunk(ApiCall call, TermSelection selection) throws IOException, InterruptedException {
        return ApiCall.json(200, service.chunk(account(call), call.number("chunk", 0, 0, Integer.MAX_VALUE)));
    }

    private Answer remove(ApiCall call, TermSelection selection) throws IOException, InterruptedException {
        boolean isArchived = call.flag("archived");
        UserId user = service.remove(selection, account(call), isArchived);
        audit.note(call.auditEntry(Audit.EventType.USER_REMOVED)
                .with("user", user)
                .with("groups", selection.group())
                .with("files", isArchived ? "archived and deleted" : "deleted")
                .withRequest(call.head()));
        return Answer.empty(204);
    }

    private static AccountId account(ApiCall call) {
        return new AccountId(call.pathParameter("account"));
    }
}
