package org.carrel.feature.secrets;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.secrets.SecretsInfo.SecretEditorInfo;
import org.carrel.feature.secrets.SecretsInfo.SecretInfo;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints for the caller's own secrets. No endpoint returns a value or names another user.
public record SecretResources(SecretStore store, AppCatalog catalog, Audit audit) {
    private static final String SECRETS = ApiProtocol.ROOT + "/me/secrets";
    private static final String SECRET = SECRETS + "/{secret}";
    private static final String APPROVAL = ApiProtocol.ROOT + "/me/secret-approvals/{app}";
    private static final String LISTED = "the names of your secrets, and the editors that receive them";
    private static final Message NO_SECRET = Message.of("secret.not-found", "you have no secret with this name");
    private static final Message NO_EDITOR =
            Message.of("secret.no-editor", "the editor does not exist, or you do not have access to it");

    public record SecretRequest(@Nullable String value) {
        @Override
        public String toString() {
            return "SecretRequest[…]";
        }
    }

    public List<Route> routes() {
        return List.of(
                Route.get(SECRETS, "listSecrets", "List your personal secrets, without their values")
                        .requires(AccessRule.USE)
                        .answers(200, SecretsInfo.class, LISTED)
                        .handledBy(this::list),
                Route.post(SECRET, "setSecret", "Store an environment variable for your new editor sessions and jobs")
                        .requires(AccessRule.USE)
                        .requestBody(SecretRequest.class)
                        .answers(200, SecretsInfo.class, LISTED)
                        .handledBy(this::set),
                Route.delete(SECRET, "deleteSecret", "Delete a personal secret; running sessions keep it")
                        .requires(AccessRule.USE)
                        .answers(200, SecretsInfo.class, LISTED)
                        .fails(404, NO_SECRET.text())
                        .handledBy(this::delete),
                Route.post(APPROVAL, "approveSecrets", "Give your secrets to an editor that loads other people's code")
                        .requires(AccessRule.USE)
                        .answers(200, SecretsInfo.class, LISTED)
                        .fails(404, NO_EDITOR.text())
                        .handledBy(this::approve),
                Route.delete(APPROVAL, "revokeSecrets", "Revoke your approval of an editor")
                        .requires(AccessRule.USE)
                        .answers(200, SecretsInfo.class, LISTED)
                        .fails(404, NO_EDITOR.text())
                        .handledBy(this::revoke));
    }

    private Answer list(ApiCall call) {
        UserSecrets own = store.of(user(call));
        List<SecretInfo> secrets = own.variables().values().keySet().stream()
                .map(name -> new SecretInfo(name, own.variables().changedAt(name)))
                .toList();
        return ApiCall.json(
                200,
                new SecretsInfo(
                        secrets, editors(call).map(app -> describe(app, own)).toList()));
    }

    private SecretEditorInfo describe(App app, UserSecrets own) {
        SecretDelivery delivery = store.deliveryTo(app);
        boolean isApproved = own.approves(app.id());
        return new SecretEditorInfo(
                app.id().value(), app.title(), delivery.word(), isApproved, delivery.happens(isApproved));
    }

    private Answer set(ApiCall call) throws IOException {
        String value = call.body(SecretRequest.class).value();
        if (value == null) throw call.refuse(400, "value: this field is required, and must be a string");
        try {
            store.set(user(call), call.pathParameter("secret"), new SecretValue(value));
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, Message.from(invalid));
        }
        return changed(call, "set", "secret");
    }

    private Answer delete(ApiCall call) throws IOException {
        String name = call.pathParameter("secret");
        if (store.of(user(call)).variables().valueOf(name).isEmpty()) throw call.refuse(404, NO_SECRET);
        store.delete(user(call), name);
        return changed(call, "delete", "secret");
    }

    private Answer approve(ApiCall call) throws IOException {
        store.approve(user(call), editor(call));
        return changed(call, "approve", "app");
    }

    private Answer revoke(ApiCall call) throws IOException {
        store.revoke(user(call), editor(call));
        return changed(call, "revoke", "app");
    }

    /// @param target the path parameter that names what was changed
    private Answer changed(ApiCall call, String action, String target) {
        audit.note(call.auditEntry(Audit.EventType.SECRET)
                .with("action", action)
                .with(target, call.pathParameter(target))
                .withRequest(call.head()));
        return list(call);
    }

    private Stream<App> editors(ApiCall call) {
        return catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app ->
                        store.deliveryTo(app) != SecretDelivery.NO_EDITOR && AccessPolicy.mayStart(call.caller(), app));
    }

    private AppId editor(ApiCall call) {
        return editors(call)
                .map(App::id)
                .filter(id -> id.value().equals(call.pathParameter("app")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, NO_EDITOR));
    }

    /// A variable can make an editor run code in the home, so secrets need the same rights as the user's files.
    private static UserId user(ApiCall call) {
        if (AccessPolicy.mayUseOwnFiles(call.request().requester())
                && call.caller().user() instanceof UserId user) return user;
        throw call.refuse(403, "secrets belong to a user; send your own token, which must allow you to open sessions");
    }
}
