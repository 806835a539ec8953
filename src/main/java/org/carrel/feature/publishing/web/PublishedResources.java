package org.carrel.feature.publishing.web;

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
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.GroupInfo;
import org.carrel.web.rest.Api;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;

/// Published apps, for their owners and administrators; for others they don't exist. `{app}` is the GUID, or what the
/// catalog calls it. `Publishing` decides who may what.
public final class PublishedResources {
    private static final String ONE = ApiWords.PUBLISHED + "/{app}";
    private static final String NONE = "the app does not exist, or you are not one of its owners";
    private static final String UNHEARD = "this node does not have the gateway role";
    private static final Shape APP = new Shape.Record(PublishedInfo.class);
    /// of the users that a refusal names
    private static final int NAMED_MOST = 10;

    private final Publishing publishing;
    private final PublishedMapper mapper;
    private final Predicate<UserId> people;
    private final Supplier<List<Principal>> allUsers;

    @FunctionalInterface
    private interface Refusable {
        Answer answer(ApiCall call) throws PublishRefusal, IOException, InterruptedException;
    }

    /// @param people whether somebody of that name may sign in
    public PublishedResources(
            Publishing publishing,
            PublishedMapper mapper,
            Predicate<UserId> people,
            Supplier<List<Principal>> allUsers) {
        this.publishing = publishing;
        this.mapper = mapper;
        this.people = people;
        this.allUsers = allUsers;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiWords.PUBLISHED,
                                "listPublished",
                                "List the published apps that you own, or all published apps if you are an administrator")
                        .to(AccessRule.USE_OR_PUBLISH)
                        .answers(
                                200,
                                new Shape.ListOf(PublishedSummary.class),
                                "the response lists the published apps, oldest first")
                        .by(this::list),
                Route.post(
                                ApiWords.PUBLISHED,
                                "createPublished",
                                "Create an empty published app with you as its only owner")
                        .to(AccessRule.PUBLISH)
                        .takes(PublishedNamesRequest.class)
                        .answers(201, APP, "the app")
                        .fails(
                                409,
                                "possible causes: you already own an app with this name; there are too many published apps; or "
                                        + UNHEARD)
                        .by(refusing(this::create)),
                Route.get(ONE, "showPublished", "Get a published app and its versions")
                        .to(AccessRule.USE_OR_PUBLISH)
                        .answers(200, APP, "the app")
                        .fails(404, NONE)
                        .by(refusing(call -> answer(named(call)))),
                changing(Route.delete(
                                ONE, "deletePublished", "Permanently delete a published app and stop its sessions"))
                        .answers(204, new Shape.Nothing(), "the app was deleted, including its versions and variables")
                        .by(refusing(this::delete)),
                changing(Route.post(
                                ONE + "/versions",
                                "uploadVersion",
                                "Upload a new version of an app. The upload must be a"
                                        + " tar.gz archive that contains manifest.json"))
                        .takesFile("application/gzip")
                        .answers(
                                201,
                                new Shape.Record(PublishedVersion.class),
                                "the version was stored; to build the version, create a deployment")
                        .fails(413, "the upload is larger than the publishing.size setting allows")
                        .fails(507, "there is not enough disk space for the upload")
                        .by(refusing(this::upload)),
                changing(Route.post(
                                ONE + "/deployments",
                                "deployVersion",
                                "Deploy a version of an app, either as the live version or as a preview"))
                        .takes(PublishedDeploymentRequest.class)
                        .answers(
                                202,
                                new Shape.Record(PublishedDeployment.class),
                                "the deployment was created; request the deployment's log to follow its progress")
                        .by(refusing(this::deploy)),
                Route.get(ONE + "/deployments/{id}", "deploymentLog", "Get the status and the log of a deployment")
                        .to(AccessRule.USE_OR_PUBLISH)
                        .parameter(
                                "first",
                                Type.WHOLE_NUMBER,
                                "return the log starting at this line number; the first line is 0")
                        .parameter(
                                "wait",
                                Type.WHOLE_NUMBER,
                                "wait up to this many seconds (at most 5) for new log lines or for the deployment to finish")
                        .answers(
                                200,
                                new Shape.Record(PublishedLog.class),
                                "the response contains the deployment's status and log lines;"
                                        + " repeat the request until the deployment has finished")
                        .fails(404, NONE + ", or the deployment does not exist")
                        .fails(409, UNHEARD)
                        .by(refusing(this::log)),
                changing(Route.post(
                                ONE + "/permissions",
                                "permitPublished",
                                "Set who owns a published app and who can open it"))
                        .takes(PublishedPermissionsRequest.class)
                        .answers(200, APP, "the updated app")
                        .by(refusing(this::permit)),
                changing(Route.post(
                                ONE + "/variables",
                                "setVariables",
                                "Set or remove an app's secret variables; changes apply to new sessions"))
                        .takes(PublishedVariablesRequest.class)
                        .answers(200, APP, "the updated app")
                        .by(refusing(this::setVariables)),
                changing(
                                Route.post(
                                        ONE + "/title",
                                        "renamePublished",
                                        "Rename a published app. If the app has already been deployed, its URL does not change"))
                        .takes(PublishedNamesRequest.class)
                        .answers(200, APP, "the updated app")
                        .by(refusing(this::rename)),
                changing(Route.post(ONE + "/description", "describePublished", "Set the description on an app's tile"))
                        .takes(PublishedDescriptionRequest.class)
                        .answers(200, APP, "the updated app")
                        .by(refusing(this::describe)),
                changing(Route.delete(
                                ONE + "/sessions/{id}",
                                "stopPublishedSession",
                                "Stop a user's session of a published app"))
                        .answers(204, new Shape.Nothing(), "the session is stopping")
                        .fails(503, "the session's node is not responding")
                        .by(refusing(this::stopSession)),
                Route.get(ONE + "/groups", "listAudienceGroups", "List the known groups that an app can be opened to")
                        .to(AccessRule.USE_OR_PUBLISH)
                        .answers(200, new Shape.ListOf(GroupInfo.class), "the groups, sorted by name")
                        .fails(404, NONE)
                        .by(refusing(this::groups)),
                changing(Route.post(
                                ONE + "/trust",
                                "trustPublished",
                                "Mark a published app as trusted (administrators only). A"
                                        + " trusted app is allowed to use the same host name as the portal"))
                        .takes(PublishedTrustRequest.class)
                        .answers(200, APP, "the updated app")
                        .by(refusing(this::trust)));
    }

    private static Route.Builder changing(Route.Builder route) {
        return route.to(AccessRule.PUBLISH).fails(404, NONE).fails(409, UNHEARD);
    }

    private static Route.Resource refusing(Refusable resource) {
        return call -> {
            try {
                return resource.answer(call);
            } catch (PublishRefusal refusal) {
                throw call.refuse(refusal.status(), refusal.sentence());
            }
        };
    }

    private Answer list(ApiCall call) {
        List<PublishedApp> managed = publishing.managed(call.asker());
        return ApiCall.json(
                200, new Items<>(managed.stream().map(mapper::summary).toList()));
    }

    private Answer create(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedNamesRequest names = call.body(PublishedNamesRequest.class);
        PublishedApp made = publishing.create(asker(call), text(names.name()), text(names.title()));
        return ApiCall.json(201, mapper.info(made)).with("Location", ApiWords.PUBLISHED + "/" + made.guid());
    }

    private Answer rename(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedNamesRequest names = call.body(PublishedNamesRequest.class);
        return answer(publishing.rename(asker(call), call.name("app"), text(names.name()), text(names.title())));
    }

    private Answer describe(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        String description = text(call.body(PublishedDescriptionRequest.class).description());
        return answer(publishing.describe(asker(call), call.name("app"), description.strip()));
    }

    private Answer stopSession(ApiCall call) throws PublishRefusal, InterruptedException {
        publishing.stopSession(asker(call), call.name("app"), call.name("id"));
        return Answer.empty(204);
    }

    private Answer groups(ApiCall call) throws PublishRefusal {
        named(call); // refuses everyone but the app's owners and administrators
        return ApiCall.json(
                200,
                new Items<>(Principal.groupSizes(allUsers.get()).entrySet().stream()
                        .map(it -> new GroupInfo(it.getKey(), it.getValue()))
                        .toList()));
    }

    private Answer delete(ApiCall call) throws PublishRefusal, InterruptedException {
        publishing.delete(asker(call), call.name("app"));
        return Answer.empty(204);
    }

    private Answer upload(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedApp app = named(call);
        AppVersion version =
                publishing.upload(asker(call), app.guid(), call.request().body(publishing.mostBytes()));
        return ApiCall.json(201, PublishedMapper.version(app, version));
    }

    private Answer deploy(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedDeploymentRequest wanted = call.body(PublishedDeploymentRequest.class);
        PublishedApp app = named(call);
        Integer number = wanted.version();
        OptionalInt version = number == null ? OptionalInt.empty() : OptionalInt.of(idOf(app, number, call));
        Deployment begun = publishing.deploy(asker(call), app.guid(), version, !Boolean.TRUE.equals(wanted.preview()));
        return ApiCall.json(202, PublishedMapper.deployment(app, begun))
                .with("Location", ApiWords.PUBLISHED + "/" + app.guid() + "/deployments/" + begun.id());
    }

    private static int idOf(PublishedApp app, int number, ApiCall call) {
        return app.history().versions().stream()
                .filter(it -> it.number() == number)
                .findFirst()
                .orElseThrow(() -> call.refuse(
                        404,
                        "app version not found; only the newest " + VersionHistory.VERSIONS_KEPT
                                + " versions are kept"))
                .id();
    }

    private Answer log(ApiCall call) throws PublishRefusal, InterruptedException {
        int first = call.number("first", 0, 0, Integer.MAX_VALUE);
        Duration wait = Duration.ofSeconds(call.number("wait", 0, 0, (int) PublishDesk.WAIT_MOST.toSeconds()));
        Deployment deployment = named(call)
                .history()
                .deployment(call.name("id"))
                .orElseThrow(() -> call.refuse(404, "deployment not found for this app"));
        return ApiCall.json(200, PublishedMapper.log(publishing.watch(call.asker(), deployment.id(), first, wait)));
    }

    private Answer permit(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedPermissionsRequest wanted = call.body(PublishedPermissionsRequest.class);
        PublishedApp app = named(call);
        Permissions old = app.permissions();
        List<String> groups = wanted.groups();
        Permissions next;
        try {
            next = new Permissions(
                    users(wanted.owners(), old.owners()),
                    Objects.requireNonNullElse(wanted.everybody(), old.everybody()),
                    users(wanted.users(), old.users()),
                    groups == null ? old.groups() : Set.copyOf(texts(groups)));
        } catch (IllegalArgumentException senseless) {
            throw call.refuse(400, String.valueOf(senseless.getMessage()));
        }
        return answer(publishing.permit(asker(call), app, next));
    }

    /// Whoever is named already may stay, so that a user who has left keeps nobody from changing the rest.
    private Set<UserId> users(@Nullable List<String> names, Set<UserId> old) {
        if (names == null) return old;
        Predicate<UserId> known = people.or(old::contains);
        String unknown = texts(names).stream()
                .filter(name -> UserId.ofTyped(name).filter(known).isEmpty())
                .map(name -> "\"" + Api.shown(name) + "\"")
                .sorted()
                .limit(NAMED_MOST)
                .collect(Collectors.joining(", "));
        if (!unknown.isEmpty())
            throw new IllegalArgumentException("user not found: " + unknown
                    + "; to give access to users who have never signed in, add their group instead");
        return names.stream().flatMap(name -> UserId.ofTyped(name).stream()).collect(Collectors.toSet());
    }

    private Answer setVariables(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        PublishedVariablesRequest wanted = call.body(PublishedVariablesRequest.class);
        Map<String, Optional<SecretValue>> changes = new HashMap<>();
        for (String name : texts(Objects.requireNonNullElse(wanted.remove(), List.of())))
            changes.put(name, Optional.empty());
        Objects.requireNonNullElse(wanted.set(), Map.<String, String>of()).forEach((name, value) -> {
            if (value == null)
                throw call.refuse(400, "set: each value must be a string; use \"remove\" to delete a variable");
            changes.put(name, Optional.of(new SecretValue(value)));
        });
        return answer(publishing.setVariables(asker(call), call.name("app"), changes));
    }

    private Answer trust(ApiCall call) throws PublishRefusal, IOException, InterruptedException {
        boolean trusted = call.body(PublishedTrustRequest.class).trusted();
        return answer(publishing.trust(asker(call), call.name("app"), trusted));
    }

    private PublishedApp named(ApiCall call) throws PublishRefusal {
        return publishing.find(call.asker(), call.name("app"));
    }

    private Answer answer(PublishedApp app) {
        return ApiCall.json(200, mapper.info(app));
    }

    private static Publishing.Asker asker(ApiCall call) {
        return new Publishing.Asker(call.asker(), call.head());
    }

    private static String text(@Nullable String given) {
        return Objects.requireNonNullElse(given, "");
    }

    /// JSON may hold `null` in a list.
    private static List<String> texts(List<String> given) {
        return given.stream().map(PublishedResources::text).toList();
    }
}
