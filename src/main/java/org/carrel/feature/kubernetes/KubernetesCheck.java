package org.carrel.feature.kubernetes;

import static org.carrel.feature.kubernetes.HomeVolume.CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.kubernetes.client.ApiServer;
import org.carrel.feature.kubernetes.client.ApiServers;
import org.carrel.feature.kubernetes.client.KubernetesRefusal;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.engine.Submission;
import org.carrel.server.EngineProvider.Report;

/// Tries the cluster for `carrel check`. It only reads and sends dry runs.
final class KubernetesCheck {
    private static final String ACCESS_REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    private static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
    private static final UserId USER = new UserId("carrel-check");
    private static final AccountId ACCOUNT = AccountId.derived(USER, 0);
    private static final SessionId SESSION = new SessionId("checkcheckcheck2");

    private final KubernetesSettings settings;
    private final NamespaceApi api;
    private final List<String> summary = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    private KubernetesCheck(KubernetesSettings settings, ApiServer server) {
        this.settings = settings;
        api = new NamespaceApi(server, settings.namespace());
    }

    static Report run(KubernetesSettings settings, List<App> apps) throws InterruptedException {
        try (ApiServer server = ApiServers.open(settings.kubeconfig(), settings.context())) {
            return new KubernetesCheck(settings, server).check(apps);
        } catch (IOException e) {
            return new Report(List.of(), List.of(), List.of("could not check Kubernetes: " + e.getMessage()));
        }
    }

    private Report check(List<App> apps) throws IOException, InterruptedException {
        summary.add("Kubernetes " + api.get("/version").path("gitVersion").asText() + ", namespace " + api.namespace());
        checkPermissions();
        if (errors.isEmpty()) {
            checkHomes();
            describeQuotas();
            for (App app : apps) checkApp(app);
        }
        return new Report(summary, warnings, errors);
    }

    private void checkPermissions() throws IOException, InterruptedException {
        requireVerbs("pods", "create", "get", "list", "watch", "patch", "delete");
        requireVerbs("pods/log", "get");
        requireVerbs("secrets", "create", "delete");
        requireVerbs("events", "list");
        if (settings.homes().sharedClaim().isPresent()) requireVerbs(CLAIMS, "get");
        else requireVerbs(CLAIMS, "get", "create");
    }

    private void requireVerbs(String resource, String... verbs) throws IOException, InterruptedException {
        List<String> missing = missingVerbs(resource, verbs);
        if (!missing.isEmpty())
            errors.add("Carrel's Role in the namespace %s lacks verbs for %s; add %s"
                    .formatted(api.namespace(), resource, String.join(", ", missing)));
    }

    private List<String> missingVerbs(String resource, String... verbs) throws IOException, InterruptedException {
        String[] parts = resource.split("/", 2);
        List<String> missing = new ArrayList<>();
        for (String verb : verbs) {
            ObjectNode review = JsonNodeFactory.instance.objectNode();
            review.withObject("/spec/resourceAttributes")
                    .put("namespace", api.namespace())
                    .put("verb", verb)
                    .put("resource", parts[0])
                    .put("subresource", parts.length > 1 ? parts[1] : "");
            if (!api.create(ACCESS_REVIEWS, review).at("/status/allowed").asBoolean()) missing.add(verb);
        }
        return missing;
    }

    private void checkHomes() throws IOException, InterruptedException {
        Optional<String> shared = settings.homes().sharedClaim();
        if (shared.isEmpty()) {
            if (!missingVerbs(CLAIMS, "list", "patch").isEmpty())
                warnings.add("Carrel cannot protect the homes of earlier versions from pruning by Argo CD;"
                        + " allow its Role to list and patch " + CLAIMS);
            checkStorageClass();
            dryRun(
                    "a new home",
                    CLAIMS,
                    new HomeVolume(settings, ACCOUNT).claim().orElseThrow());
            return;
        }
        Optional<JsonNode> claim = api.find(CLAIMS + "/" + shared.get());
        if (claim.isEmpty())
            errors.add("the claim " + shared.get()
                    + " does not exist; create it, or change `kubernetes.homes.shared-claim`");
        else if (claim.get()
                .at("/spec/accessModes")
                .valueStream()
                .noneMatch(mode -> mode.asText().equals("ReadWriteMany")))
            warnings.add("the claim " + shared.get()
                    + " is not ReadWriteMany, so only one machine at a time can use the homes");
        else summary.add("homes are in the claim " + shared.get());
    }

    private void checkStorageClass() throws IOException, InterruptedException {
        Optional<JsonNode> classes = listIfAllowed("/apis/storage.k8s.io/v1/", "storageclasses");
        if (classes.isEmpty()) return;
        Optional<String> wanted = settings.homes().storageClass();
        Optional<JsonNode> found = classes.get()
                .valueStream()
                .filter(it -> wanted.isPresent()
                        ? nameOf(it).equals(wanted.get())
                        : it.at("/metadata/annotations").path(DEFAULT_CLASS).asBoolean())
                .findFirst();
        String advice = "; set `kubernetes.homes.storage-class` to one of "
                + classes.get().valueStream().map(KubernetesCheck::nameOf).toList();
        if (found.isEmpty() && wanted.isPresent())
            errors.add("the storage class " + wanted.get() + " does not exist" + advice);
        else if (found.isEmpty())
            warnings.add("the cluster has no default storage class, so apps that need a home cannot start" + advice);
        else if (!found.get().path("volumeBindingMode").asText().equals("WaitForFirstConsumer"))
            warnings.add("the storage class " + nameOf(found.get())
                    + " may create a home in a zone where its session cannot run;"
                    + " use a class with `volumeBindingMode: WaitForFirstConsumer`");
        else summary.add("each home has " + settings.homes().size() + " in the storage class " + nameOf(found.get()));
    }

    private void describeQuotas() throws IOException, InterruptedException {
        for (JsonNode quota : listIfAllowed("", "resourcequotas").orElseGet(JsonNodeFactory.instance::arrayNode))
            quota.at("/status/hard")
                    .forEachEntry((resource, limit) -> summary.add("quota %s: %s of %s %s used"
                            .formatted(
                                    nameOf(quota),
                                    quota.at("/status/used").path(resource).asText("0"),
                                    limit.asText(),
                                    resource)));
    }

    private Optional<JsonNode> listIfAllowed(String prefix, String resource) throws IOException, InterruptedException {
        try {
            return Optional.of(api.get(prefix + resource).path("items"));
        } catch (KubernetesRefusal _) {
            summary.add(resource + " were not checked, because Carrel may not list them");
            return Optional.empty();
        }
    }

    /// Tries the default options, and then each other option by itself.
    private void checkApp(App app) throws IOException, InterruptedException {
        String subject = "the app " + app.id();
        if (!tryPod(subject, app.withSelection(Selection.NONE))) return;
        for (Choice choice : app.choices().offered())
            for (Choice.Option option :
                    choice.options().subList(1, choice.options().size()))
                tryPod(
                        subject + " with " + choice.name() + "=" + option.name(),
                        app.withSelection(new Selection(Map.of(choice.name(), option.name()))));
    }

    private boolean tryPod(String subject, App app) throws IOException, InterruptedException {
        EngineRequest request = new EngineRequest(app, Optional.of(ACCOUNT), Purpose.INTERACTIVE);
        String directory = SessionManifests.DIRECTORY;
        LaunchSpec spec = new LaunchSpec(
                SESSION,
                USER,
                new LaunchSpec.Program(app.command(), app.environment(), "", Map.of()),
                new Endpoint.Unix(directory + "/run/s"),
                app.limits(),
                new LaunchSpec.Options(
                        Optional.empty(),
                        OptionalInt.empty(),
                        app.launching().container(),
                        Map.of(),
                        List.of(),
                        Optional.of(request)),
                new LaunchSpec.Storage(true, List.of()));
        try {
            return dryRun(
                    subject,
                    "pods",
                    new SessionManifests(settings, "check", new Submission(spec, request, directory, "")).pod());
        } catch (LaunchException e) {
            errors.add(subject + ": " + e.getMessage());
            return false;
        }
    }

    /// A full quota is only a warning, because it may have room again later.
    private boolean dryRun(String subject, String collection, JsonNode object)
            throws IOException, InterruptedException {
        try {
            api.dryRun(collection, object);
            return true;
        } catch (KubernetesRefusal e) {
            (e.isTemporary() || e.exceedsQuota() ? warnings : errors).add(subject + ": " + PodCreation.explain(e));
            return false;
        }
    }

    private static String nameOf(JsonNode object) {
        return object.at("/metadata/name").asText();
    }
}
