package org.carrel.feature.publishing.web;

import static org.carrel.feature.publishing.web.PublishedRoutes.APP_PATH;
import static org.carrel.feature.publishing.web.PublishedRoutes.NOT_A_GATEWAY;
import static org.carrel.feature.publishing.web.PublishedRoutes.NOT_FOUND;
import static org.carrel.feature.publishing.web.PublishedRoutes.caller;
import static org.carrel.feature.publishing.web.PublishedRoutes.mapRefusals;
import static org.carrel.feature.publishing.web.PublishedRoutes.mutatingRoute;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.api.ApiProtocol;
import org.carrel.api.GroupInfo;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.text.InvalidInput;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.PublishService;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.NotFoundErrors;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints for published apps, which are visible only to their owners and to administrators. The
/// path parameter `{app}` is the app's GUID or its catalog ID. `Publishing` checks the permissions.
///
/// @param canSignIn tests whether a user with the given name may sign in
public record PublishedResources(
        Publishing publishing,
        PublishedMapper mapper,
        Predicate<UserId> canSignIn,
        Supplier<List<Principal>> allUsers) {
    /// The root path of the REST endpoints for published apps.
    public static final String PUBLISHED = ApiProtocol.ROOT + "/published";

    /// The maximum number of user names that an error message lists.
    private static final int MAX_LISTED_USERS = 10;

    public List<Route> routes() {
        return List.of(
                Route.get(
                                PUBLISHED,
                                "listPublished",
                                "List the published apps that you own, or all published apps if you are an administrator")
                        .requires(AccessRule.USE_OR_PUBLISH)
                        .answersList(PublishedSummary.class, "the response lists the published apps, oldest first")
                        .handledBy(this::list),
                Route.post(PUBLISHED, "createPublished", "Create an empty published app with you as its only owner")
                        .requires(AccessRule.PUBLISH)
                        .requestBody(PublishedNamesRequest.class)
                        .answers(201, PublishedInfo.class, "the app")
                        .fails(
                                409,
                                "possible causes: you already own an app with this name; there are too many published apps; or "
                                        + NOT_A_GATEWAY)
                        .handledBy(mapRefusals(this::create)),
                Route.get(APP_PATH, "showPublished", "Get a published app and its versions")
                        .requires(AccessRule.USE_OR_PUBLISH)
                        .answers(200, PublishedInfo.class, "the app")
                        .fails(404, NOT_FOUND)
                        .handledBy(mapRefusals(call -> answer(requireApp(call)))),
                mutatingRoute(Route.delete(
                                APP_PATH,
                                "deletePublished",
                                "Permanently delete a published app and stop its sessions"))
                        .answersNoContent("the app was deleted, including its versions and variables")
                        .handledBy(mapRefusals(this::delete)),
                mutatingRoute(Route.post(
                                APP_PATH + "/versions",
                                "uploadVersion",
                                "Upload a new version of an app. The upload must be a"
                                        + " tar.gz archive that contains manifest.json"))
                        .fileBody("application/gzip")
                        .answers(
                                201,
                                PublishedVersion.class,
                                "the version was stored; to build the version, create a deployment")
                        .fails(413, "the upload is larger than the publishing.size setting allows")
                        .fails(507, "there is not enough disk space for the upload")
                        .handledBy(mapRefusals(this::upload)),
                mutatingRoute(Route.post(
                                APP_PATH + "/deployments",
                                "deployVersion",
                                "Deploy a version of an app, either as the live version or as a preview"))
                        .requestBody(PublishedDeploymentRequest.class)
                        .answers(
                                202,
                                PublishedDeployment.class,
                                "the deployment was created; request the deployment's log to follow its progress")
                        .handledBy(mapRefusals(this::deploy)),
                Route.get(APP_PATH + "/deployments/{id}", "deploymentLog", "Get the status and the log of a deployment")
                        .requires(AccessRule.USE_OR_PUBLISH)
                        .parameter(
                                "first",
                                Type.INTEGER,
                                "return the log starting at this line number; the first line is 0")
                        .parameter(
                                "wait",
                                Type.INTEGER,
                                "wait up to this many seconds (at most 5) for new log lines or for the deployment to finish")
                        .answers(
                                200,
                                PublishedLog.class,
                                "the response contains the deployment's status and log lines;"
                                        + " repeat the request until the deployment has finished")
                        .fails(404, NOT_FOUND + ", or the deployment does not exist")
                        .fails(409, NOT_A_GATEWAY)
                        .handledBy(mapRefusals(this::log)),
                updateRoute("/permissions", "permitPublished", "Set who owns a published app and who can open it")
                        .requestBody(PublishedPermissionsRequest.class)
                        .handledBy(mapRefusals(this::setPermissions)),
                updateRoute(
                                "/variables",
                                "setVariables",
                                "Set or remove an app's secret variables; changes apply to new sessions")
                        .requestBody(PublishedVariablesRequest.class)
                        .handledBy(mapRefusals(this::setVariables)),
                updateRoute(
                                "/title",
                                "renamePublished",
                                "Rename a published app. If the app has already been deployed, its URL does not change")
                        .requestBody(PublishedNamesRequest.class)
                        .handledBy(mapRefusals(this::rename)),
                updateRoute("/description", "describePublished", "Set the description on an app's tile")
                        .requestBody(PublishedDescriptionRequest.class)
                        .handledBy(mapRefusals(this::describe)),
                mutatingRoute(Route.delete(
                                APP_PATH + "/sessions/{id}",
                                "stopPublishedSession",
                                "Stop a user's session of a published app"))
                        .answersNoContent("the session is stopping")
                        .fails(503, "the session's node is not responding")
                        .inBatches(1)
                        .handledBy(mapRefusals(this::stopSession)),
                Route.get(
                                APP_PATH + "/groups",
                                "listAudienceGroups",
                                "List the known groups that an app can be opened to")
                        .requires(AccessRule.USE_OR_PUBLISH)
                        .answersList(GroupInfo.class, "the groups, sorted by name")
                        .fails(404, NOT_FOUND)
                        .handledBy(mapRefusals(this::groups)),
                updateRoute(
                                "/trust",
                                "trustPublished",
                                "Mark a published app as trusted (administrators only). A"
                                        + " trusted app is allowed to use the same host name as the portal")
                        .requestBody(PublishedTrustRequest.class)
                        .handledBy(mapRefusals(this::trust)));
    }

    private static Route.Builder updateRoute(String subpath, String id, String summary) {
        return mutatingRoute(Route.post(APP_PATH + subpath, id, summary))
                .answers(200, PublishedInfo.class, "the updated app");
    }

    private Answer list(ApiCall call) {
        List<PublishedApp> managed = publishing.managed(call.caller());
        return ApiCall.items(managed.stream().map(mapper::summary).toList());
    }

    private Answer create(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedNamesRequest names = call.body(PublishedNamesRequest.class);
        PublishedApp created = publishing.create(caller(call), nullToEmpty(names.name()), nullToEmpty(names.title()));
        return ApiCall.json(201, mapper.info(created)).with("Location", PUBLISHED + "/" + created.guid());
    }

    private Answer rename(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedNamesRequest names = call.body(PublishedNamesRequest.class);
        return answer(publishing.rename(
                caller(call), call.pathParameter("app"), nullToEmpty(names.name()), nullToEmpty(names.title())));
    }

    private Answer describe(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        String description =
                nullToEmpty(call.body(PublishedDescriptionRequest.class).description());
        return answer(publishing.describe(caller(call), call.pathParameter("app"), description.strip()));
    }

    private Answer stopSession(ApiCall call) throws PublishRefusal, InterruptedException {
        publishing.stopSession(caller(call), call.pathParameter("app"), call.pathParameter("id"));
        return Answer.empty(204);
    }

    private Answer groups(ApiCall call) throws PublishRefusal {
        requireApp(call); // Rejects everyone except the app's owners and administrators.
        return ApiCall.items(Principal.groupSizes(allUsers.get()).entrySet().stream()
                .map(it -> new GroupInfo(it.getKey(), it.getValue()))
                .toList());
    }

    private Answer delete(ApiCall call) throws PublishRefusal, InterruptedException {
        publishing.delete(caller(call), call.pathParameter("app"));
        return Answer.empty(204);
    }

    private Answer upload(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = requireApp(call);
        call.recheckWith(who -> publishing.mayUpload(new Publishing.Actor(who, call.head()), app.guid()));
        AppVersion version =
                publishing.upload(caller(call), app.guid(), call.request().body(publishing.maxBundleBytes()));
        return ApiCall.json(201, PublishedMapper.version(app, version));
    }

    private Answer deploy(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedDeploymentRequest request = call.body(PublishedDeploymentRequest.class);
        PublishedApp app = requireApp(call);
        Integer number = request.version();
        OptionalInt version = number == null
                ? OptionalInt.empty()
                : OptionalInt.of(PublishedRoutes.version(app, number.toString()).id());
        Deployment deployment =
                publishing.deploy(caller(call), app.guid(), version, !Boolean.TRUE.equals(request.preview()));
        return ApiCall.json(202, PublishedMapper.deployment(app, deployment))
                .with("Location", PUBLISHED + "/" + app.guid() + "/deployments/" + deployment.id());
    }

    private Answer log(ApiCall call) throws PublishRefusal, InterruptedException {
        int first = call.number("first", 0, 0, Integer.MAX_VALUE);
        Duration wait = Duration.ofSeconds(call.number("wait", 0, 0, (int) PublishService.MAX_WAIT.toSeconds()));
        Deployment deployment = requireApp(call)
                .history()
                .deployment(call.pathParameter("id"))
                .orElseThrow(() -> call.refuse(404, "deployment not found for this app"));
        return ApiCall.json(200, PublishedMapper.log(publishing.watch(call.caller(), deployment.id(), first, wait)));
    }

    private Answer setPermissions(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedPermissionsRequest request = call.body(PublishedPermissionsRequest.class);
        PublishedApp app = requireApp(call);
        Permissions old = app.permissions();
        List<String> groups = request.groups();
        Permissions next;
        try {
            next = new Permissions(
                    resolveUsers(request.owners(), old.owners()),
                    Objects.requireNonNullElse(request.everybody(), old.everybody()),
                    resolveUsers(request.users(), old.users()),
                    groups == null ? old.groups() : Set.copyOf(nullsToEmpty(groups)));
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, Message.from(invalid));
        }
        Boolean visitors = request.visitors();
        if (Boolean.TRUE.equals(visitors)) {
            publishing.requireVisitorsAllowed();
            // Open the app last, so that a rejected request exposes nothing.
            publishing.permit(caller(call), app, next);
            return answerWithWarnings(app, publishing.setPublic(caller(call), app.guid(), true));
        }
        if (visitors != null || Boolean.FALSE.equals(request.everybody()))
            publishing.setPublic(caller(call), app.guid(), false);
        return answerWithWarnings(app, publishing.permit(caller(call), app, next));
    }

    /// Resolves user names and rejects unknown users. The users in `old` are always accepted. Otherwise, one user
    /// who was removed from Carrel would block every other change to the list.
    private Set<UserId> resolveUsers(@Nullable List<String> names, Set<UserId> old) {
        if (names == null) return old;
        Predicate<UserId> known = canSignIn.or(old::contains);
        String unknown = nullsToEmpty(names).stream()
                .filter(name -> UserId.ofTyped(name).filter(known).isEmpty())
                .map(name -> "\"" + RestApi.sanitizeForDisplay(name) + "\"")
                .sorted()
                .limit(MAX_LISTED_USERS)
                .collect(Collectors.joining(", "));
        if (!unknown.isEmpty())
            throw new InvalidInput(NotFoundErrors.unknownUsers(unknown)
                    .then(Message.of(
                            "user.add-group",
                            "to give access to users who have never signed in, add their group instead")));
        return names.stream().flatMap(name -> UserId.ofTyped(name).stream()).collect(Collectors.toSet());
    }

    private Answer setVariables(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedVariablesRequest request = call.body(PublishedVariablesRequest.class);
        Map<String, Optional<SecretValue>> changes = new HashMap<>();
        for (String name : nullsToEmpty(Objects.requireNonNullElse(request.remove(), List.of())))
            changes.put(name, Optional.empty());
        Objects.requireNonNullElse(request.set(), Map.<String, String>of()).forEach((name, value) -> {
            if (value == null)
                throw call.refuse(400, "set: each value must be a string; use \"remove\" to delete a variable");
            changes.put(name, Optional.of(new SecretValue(value)));
        });
        return answer(publishing.setVariables(caller(call), call.pathParameter("app"), changes));
    }

    private Answer trust(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        boolean trusted = call.body(PublishedTrustRequest.class).trusted();
        return answer(publishing.trust(caller(call), call.pathParameter("app"), trusted));
    }

    private PublishedApp requireApp(ApiCall call) throws PublishRefusal {
        return publishing.find(call.caller(), call.pathParameter("app"));
    }

    private Answer answer(PublishedApp app) {
        return ApiCall.json(200, mapper.info(app));
    }

    private Answer answerWithWarnings(PublishedApp before, PublishedApp after) {
        return ApiCall.json(200, mapper.info(after, publishing.ownerWarnings(before, after)));
    }

    private static String nullToEmpty(@Nullable String given) {
        return Objects.requireNonNullElse(given, "");
    }

    /// Replaces the `null` elements that a JSON array may contain with empty strings.
    private static List<String> nullsToEmpty(List<String> given) {
        return given.stream().map(PublishedResources::nullToEmpty).toList();
    }
}
