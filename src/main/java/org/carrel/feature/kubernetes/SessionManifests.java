package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.engine.Submission;

/// Builds the pod and the Secret of one session. The pod meets the "restricted" Pod Security Standard.
final class SessionManifests {
    static final String DIRECTORY = "/carrel";
    private static final String CREDENTIALS = "/carrel-credentials";
    private static final String SECRET_VOLUME = "carrel-files";
    private static final String FILE_PREFIX = "file.";
    private static final String VISIBLE_GPUS = "NVIDIA_VISIBLE_DEVICES";
    private static final int FILE_MODE = 0440;
    private static final Pattern ANNOTATION =
            Pattern.compile("([a-z0-9][a-z0-9.-]{0,190}/)?[A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?");
    /// Creates the files that precede `--`, and runs the command that follows it.
    private static final String INSIDE_SCRIPT = "while [ \"$1\" != -- ]; do : >\"$1\"; shift; done; shift; exec \"$@\"";

    private final KubernetesSettings settings;
    private final String node;
    private final Submission submission;
    private final LaunchSpec launch;
    private final Container container;
    private final Optional<HomeVolume> home;

    /// @param node the value of `PodNames.NODE_LABEL`
    SessionManifests(KubernetesSettings settings, String node, Submission submission) throws LaunchException {
        this.settings = settings;
        this.node = node;
        this.submission = submission;
        launch = submission.spec();
        container = launch.options()
                .container()
                .orElseThrow(() -> new LaunchException("an app needs an `image` to run on Kubernetes"));
        boolean needsHome = launch.storage().keepsFiles() && launch.user() instanceof UserId;
        home = submission.request().account().filter(_ -> needsHome).map(account -> new HomeVolume(settings, account));
        if (needsHome && home.isEmpty())
            throw new LaunchException("could not find the account that owns your home directory; sign in again");
    }

    Optional<JsonNode> claim() {
        return home.flatMap(HomeVolume::claim);
    }

    ObjectNode pod() {
        ObjectNode pod = newObject();
        annotate(pod.withObject("/metadata/annotations"));
        ObjectNode spec = pod.putObject("spec")
                .put("restartPolicy", "Never")
                .put("shareProcessNamespace", true)
                .put("automountServiceAccountToken", false)
                // A Service named `jupyter` would otherwise set JUPYTER_PORT to a URL.
                .put("enableServiceLinks", false);
        spec.putArray("schedulingGates").addObject().put("name", PodNames.GATE);
        spec.putObject("securityContext")
                .put("runAsNonRoot", true)
                .put("runAsUser", settings.uid())
                .put("runAsGroup", settings.uid())
                .put("fsGroup", settings.uid())
                // The default policy changes the mode of every file in the home at every start.
                .put("fsGroupChangePolicy", "OnRootMismatch")
                .putObject("seccompProfile")
                .put("type", "RuntimeDefault");
        ObjectNode inside = insideContainer();
        ObjectNode app = appContainer();
        // The sidecar is an ordinary container, because the kubelet waits for an init container before it continues.
        spec.putArray("containers").add(inside).add(app);
        addVolumes(spec.putArray("volumes"), inside, app);
        home.ifPresent(it -> it.addTo(pod, app));
        settings.pod().ifPresent(fragment -> PodFragments.merge(pod, fragment));
        for (JsonNode fragment :
                KubernetesAppSchema.fragments(submission.request().options())) PodFragments.merge(pod, fragment);
        hideUnrequestedGpus(app);
        return pod;
    }

    /// Returns the Secret, which Kubernetes deletes together with the pod that owns it.
    ObjectNode secret(String podUid) {
        ObjectNode secret = newObject().put("immutable", true);
        secret.withArray("/metadata/ownerReferences")
                .addObject()
                .put("apiVersion", "v1")
                .put("kind", "Pod")
                .put("name", PodNames.of(launch.id()))
                .put("uid", podUid);
        ObjectNode data = secret.putObject("stringData").put("credentials", submission.credentials());
        // The start script of Jupyter's official images fails unless `jovyan` exists.
        data.put("passwd", """
        root:x:0:0::/root:/bin/sh
        %1$s:x:%2$s:%2$s::%3$s:/bin/bash
        jovyan:x:1000:100::/home/jovyan:/bin/bash
        nobody:x:65534:65534::/nonexistent:/bin/false
        """.formatted(userName(), settings.uid(), homePath()));
        data.put("group", "root:x:0:\n" + userName() + ":x:" + settings.uid() + ":\nusers:x:100:\nnogroup:x:65534:\n");
        launch.program().files().forEach((name, text) -> data.put(FILE_PREFIX + name, text));
        return secret;
    }

    private ObjectNode newObject() {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        ObjectNode labels = object.putObject("metadata")
                .put("name", PodNames.of(launch.id()))
                .putObject("labels");
        PodNames.standardLabels(settings.installation(), "session").forEach(labels::put);
        labels.put(PodNames.NODE_LABEL, node)
                .put(PodNames.SESSION_LABEL, launch.id().value());
        return object;
    }

    private void annotate(ObjectNode annotations) {
        launch.options().labels().forEach((name, value) -> {
            if (ANNOTATION.matcher(name).matches()) annotations.put(name, value);
        });
        annotations
                .put(PodNames.USER_ANNOTATION, launch.user().value())
                .put("org.carrel.app", submission.request().app().id().toString())
                .put("kubectl.kubernetes.io/default-container", PodNames.APP_CONTAINER)
                .put("cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
                .put("karpenter.sh/do-not-disrupt", "true");
        PruneProtection.SESSION.annotations().forEach(annotations::put);
    }

    private ObjectNode appContainer() {
        ObjectNode app = newContainer(PodNames.APP_CONTAINER, container.image(), container.pull());
        // As under Docker, the image's entry point stays, and its default command keeps its working directory.
        launch.program()
                .argv()
                .forEach(argument -> app.withArrayProperty("args").add(escape(argument)));
        if (!launch.program().argv().isEmpty() && !launch.program().directory().isEmpty())
            app.put("workingDir", launch.program().directory());
        Map<String, String> variables = new TreeMap<>(
                Map.of("HOME", homePath(), "USER", userName(), "LOGNAME", userName(), "TMPDIR", DIRECTORY + "/tmp"));
        variables.putAll(launch.program().environment());
        variables.forEach((name, value) ->
                app.withArrayProperty("env").addObject().put("name", name).put("value", escape(value)));
        addResources(app.withObject("/resources/requests"), app.withObject("/resources/limits"));
        return app;
    }

    /// CUDA images ask for all GPUs of the machine, and NVIDIA's device plugin overrides that only if the container
    /// requests a GPU. A fragment may request one under any name of the form `VENDOR/DEVICE`.
    private static void hideUnrequestedGpus(ObjectNode app) {
        if (app.at("/resources/limits")
                .propertyStream()
                .anyMatch(it -> it.getKey().contains("/"))) return;
        if (app.path("env") instanceof ArrayNode variables
                && !variables.findValuesAsText("name").contains(VISIBLE_GPUS))
            variables.addObject().put("name", VISIBLE_GPUS).put("value", "void");
    }

    private void addResources(ObjectNode requests, ObjectNode limits) {
        Resources demand = submission.request().app().demand();
        requests.put("cpu", demand.cpuMillis() + "m").put("memory", mebibytes(demand.memoryBytes()));
        if (launch.limits().cpuMillis() > 0) limits.put("cpu", launch.limits().cpuMillis() + "m");
        if (launch.limits().memoryBytes() > 0)
            limits.put("memory", mebibytes(launch.limits().memoryBytes()));
        if (demand.gpus() > 0) limits.put("nvidia.com/gpu", demand.gpus());
    }

    private ObjectNode insideContainer() {
        ObjectNode inside = newContainer(PodNames.INSIDE_CONTAINER, settings.insideImage(), Container.Pull.MISSING);
        ArrayNode command = inside.putArray("command")
                .add("/bin/sh")
                .add("-c")
                .add(escape(INSIDE_SCRIPT))
                .add("sh");
        // The access token starts as an empty file that the sidecar replaces. A changed Secret takes a minute to
        // arrive.
        launch.program().files().forEach((name, text) -> {
            if (text.isEmpty()) command.add(DIRECTORY + "/" + name);
        });
        List.of("--", "/opt/carrel/carrel", "inside", "session").forEach(command::add);
        List.of("--credentials", CREDENTIALS + "/credentials", "--directory", DIRECTORY)
                .forEach(command::add);
        launch.options().port().ifPresent(port -> command.add("--port").add(Integer.toString(port)));
        // A quota refuses a pod unless every container sets the values that the quota counts.
        inside.withObject("/resources/requests").put("cpu", "50m").put("memory", "64Mi");
        ObjectNode limits = inside.withObject("/resources/limits").put("memory", insideMemoryLimit());
        if (launch.limits().cpuMillis() > 0) limits.put("cpu", "1");
        return inside;
    }

    /// Each open connection takes about 150 kB. A service or a shared session may have 2048 of them, instead of 256.
    private String insideMemoryLimit() {
        App app = submission.request().app();
        return app.service().isPresent() || app.launching().seats() > 1 ? "448Mi" : "192Mi";
    }

    private void addVolumes(ArrayNode volumes, ObjectNode inside, ObjectNode app) {
        for (String path : List.of(DIRECTORY, DIRECTORY + "/run", DIRECTORY + "/tmp")) {
            String name = path.substring(1).replace('/', '-');
            volumes.addObject().put("name", name).putObject("emptyDir");
            mount(inside, name, path);
            mount(app, name, path);
        }
        volumes.addObject()
                .put("name", SECRET_VOLUME)
                .putObject("secret")
                .put("secretName", PodNames.of(launch.id()))
                .put("defaultMode", FILE_MODE);
        mount(inside, SECRET_VOLUME, CREDENTIALS);
        for (String name : List.of("passwd", "group"))
            mount(app, SECRET_VOLUME, "/etc/" + name).put("subPath", name);
        launch.program().files().forEach((name, text) -> {
            if (!text.isEmpty())
                mount(app, SECRET_VOLUME, DIRECTORY + "/" + name).put("subPath", FILE_PREFIX + name);
        });
    }

    private String homePath() {
        return home.map(HomeVolume::path).orElse(DIRECTORY + "/tmp");
    }

    /// The name `root` would resolve to uid 0.
    private String userName() {
        return launch.user() instanceof UserId(var name) && !name.equals("root") ? name : "user";
    }

    private static ObjectNode newContainer(String name, String image, Container.Pull pull) {
        ObjectNode container =
                JsonNodeFactory.instance.objectNode().put("name", name).put("image", image);
        String policy = switch (pull) {
            case MISSING -> "IfNotPresent";
            case ALWAYS -> "Always";
            case NEVER -> "Never";
        };
        container.put("imagePullPolicy", policy);
        container
                .putObject("securityContext")
                .put("allowPrivilegeEscalation", false)
                .withArray("/capabilities/drop")
                .add("ALL");
        return container;
    }

    private static ObjectNode mount(ObjectNode container, String volume, String path) {
        return container
                .withArrayProperty("volumeMounts")
                .addObject()
                .put("name", volume)
                .put("mountPath", path);
    }

    private static String mebibytes(long bytes) {
        return Math.ceilDiv(bytes, 1 << 20) + "Mi";
    }

    /// The kubelet expands `$(NAME)` and `$$` in arguments and variables.
    private static String escape(String text) {
        return text.replace("$", "$$");
    }
}
