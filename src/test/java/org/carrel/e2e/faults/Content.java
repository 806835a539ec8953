package org.carrel.e2e.faults;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.e2e.PublishClient;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.faults.Gateway.Response;

/// A pin and a scheduled script, which the observer has published for the team.
final class Content {
    private static final String SCRIPT_NAME = "nightly";
    private static final String SCRIPT =
            "import os\nopen(os.environ['CARREL_OUTPUT_DIR'] + '/index.html', 'w').write('done')\n";
    private static final Map<String, String> OWNER = SimpleHttp.basic(Cluster.OBSERVER, RunningCarrel.PASSWORD);

    private final Cluster cluster;
    private final Model model;
    private final Picker pick;
    private final Value data = new Value("the pin", Optional.empty(), this::readPin);
    private final Value schedule = new Value(
            "the schedule",
            Optional.of(SCRIPT_NAME),
            at -> at.show(scriptPath("/schedule")).at("/schedule/time").asText());
    private final Value title = field("title", "/title");
    private final Value description = field("description", "/description");
    private final Value variable = field("variable", "/variables/0");
    private final Value trust = field("trust", "/trusted");
    private final Value rateLimit = new Value("the script's rate limit", Optional.empty(), this::readRateLimit);
    private final Set<String> deletedVersions = new HashSet<>();
    private final Set<String> deletedOutputs = new HashSet<>();
    private String key;
    private String pin;
    private String script;

    Content(Cluster cluster, Model model, Picker pick) {
        this.cluster = cluster;
        this.model = model;
        this.pick = pick;
    }

    private Value field(String name, String pointer) {
        return new Value(
                "the script's " + name,
                Optional.empty(),
                at -> at.show(scriptPath("")).at(pointer).asText());
    }

    String create(Gateway at) throws Exception {
        key = at.send(OWNER, "POST", "tokens", Map.of("scopes", List.of("use", "publish")))
                .require()
                .json()
                .get("token")
                .asText();
        PublishClient client = new PublishClient(at.node().portal(), key);
        pin = client.create("cars");
        script = client.create(SCRIPT_NAME);
        at.send(OWNER, "POST", "published/" + pin + "/permissions", Map.of("groups", List.of(Account.TEAM)))
                .require();
        setTrust(at, false);
        return setTitle(at);
    }

    String publishScript(Gateway at) throws Exception {
        Apps.deploy(
                at,
                key,
                script,
                Map.of(
                        "manifest.json",
                        manifest(Map.of("appmode", "python-script", "entrypoint", "main.py")),
                        "main.py",
                        SCRIPT));
        return "published the script";
    }

    String writePin(Gateway at) throws Exception {
        String rows = "rows" + model.nextNumber();
        return data.change(at, rows, () -> {
            Apps.deploy(at, key, pin, pinFiles(rows));
            return rows;
        });
    }

    static Map<String, String> pinFiles(String rows) {
        String manifest = manifest(Map.of("appmode", "static", "content_category", "pin"));
        return Map.of("manifest.json", manifest, "index.html", "pin", "data.txt", rows);
    }

    /// The observer's token for publishing.
    String key() {
        return key;
    }

    /// Versions may get new numbers after a partition, so the action leaves partitions out.
    String deletePinVersion(Gateway at) throws Exception {
        Picker.onlyIf(model.fault != Fault.PARTITION);
        JsonNode versions = at.get(key, versionsPath()).require().json();
        String id = pick.any(
                        versions.valueStream().toList(), it -> !it.get("active").asBoolean())
                .get("id")
                .asText();
        at.send(SimpleHttp.bearer(key), "DELETE", versionsPath() + "/" + id, Map.of())
                .require();
        deletedVersions.add(id);
        return "deleted the pin's version " + id;
    }

    String setSchedule(Gateway at) throws Exception {
        String time = LocalTime.MIDNIGHT.plusMinutes(model.nextNumber()).toString();
        return schedule.change(
                at,
                time,
                () -> send(at, "POST", "/schedule", Map.of("frequency", "daily", "time", time, "zone", "UTC")));
    }

    String removeSchedule(Gateway at) throws Exception {
        return schedule.change(at, Value.REMOVED, () -> send(at, "DELETE", "/schedule", Map.of()));
    }

    String setTitle(Gateway at) throws Exception {
        String text = SCRIPT_NAME + model.nextNumber();
        return title.change(at, text, () -> send(at, "POST", "/title", Map.of("title", text)));
    }

    String setDescription(Gateway at) throws Exception {
        String text = "text" + model.nextNumber();
        return description.change(at, text, () -> send(at, "POST", "/description", Map.of("description", text)));
    }

    String setOption(Gateway at) throws Exception {
        String limit = String.valueOf(1 + model.nextNumber());
        return rateLimit.change(
                at, limit, () -> send(at, "POST", "/options", Map.of("name", "rate-limit", "value", limit)));
    }

    String changeVariable(Gateway at) throws Exception {
        return pick.oneIn(2)
                ? variable.change(at, "WORD", () -> send(at, "POST", "/variables", Map.of("set", Map.of("WORD", "x"))))
                : variable.change(
                        at, Value.REMOVED, () -> send(at, "POST", "/variables", Map.of("remove", List.of("WORD"))));
    }

    String setTrust(Gateway at, boolean trusted) throws Exception {
        return trust.change(
                at,
                Boolean.toString(trusted),
                () -> at.withAdminPassword("POST", scriptPath("/trust"), Map.of("trusted", trusted))
                        .require());
    }

    String startRun(Gateway at) throws Exception {
        var started = pick.oneIn(2)
                ? send(at, "POST", "/runs", Map.of())
                : send(at, "POST", "/custom-runs", Map.of("parameters", Map.of("region", "north")));
        String run = started.json().get("id").asText();
        if (pick.oneIn(4)) send(at, "POST", "/runs/" + run + "/stop", Map.of());
        return "started the run " + run;
    }

    String deleteOutput(Gateway at) throws Exception {
        String run = pick.any(
                        at.list(scriptPath("/runs")), it -> it.path("hasOutput").asBoolean())
                .get("id")
                .asText();
        send(at, "DELETE", "/runs/" + run + "/output", Map.of());
        deletedOutputs.add(run);
        return "deleted the output of the run " + run;
    }

    List<Value> values() {
        return List.of(data, schedule, title, description, variable, trust, rateLimit);
    }

    List<String> wrongReaders() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways)
            for (Account user : model.activeAccounts())
                if (!user.member(Account.ADMIN).isGranted())
                    new Comparison(at, violations)
                            .expect(
                                    user.member(Account.TEAM).isGranted(),
                                    at.get(user, pinPath()).isOk(),
                                    user + " reads the pin");
        return violations;
    }

    List<String> returnedVersions() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways)
            for (String id : at.get(key, versionsPath()).require().json().findValuesAsText("id"))
                new Comparison(at, violations).expect(!deletedVersions.contains(id), true, "the pin's version " + id);
        return violations;
    }

    /// Every run ends, every listed output can be downloaded, and no deleted output can.
    List<String> wrongRuns() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways)
            for (JsonNode run : at.list(scriptPath("/runs"))) {
                String id = run.get("id").asText();
                if (!run.hasNonNull("finished")) violations.add("the run " + id + " does not end\n" + run);
                new Comparison(at, violations)
                        .expect(
                                run.path("hasOutput").asBoolean() && !deletedOutputs.contains(id),
                                at.get(key, "reports/" + script + "/outputs/" + id)
                                        .isOk(),
                                "the output of the run " + id);
            }
        return violations;
    }

    private String readRateLimit(Gateway at) throws Exception {
        return at.show(scriptPath("/options"))
                .path("options")
                .valueStream()
                .filter(it -> it.get("name").asText().equals("rate-limit"))
                .map(it -> it.get("value").asText().replace("default", Value.REMOVED))
                .findFirst()
                .orElseThrow();
    }

    private String readPin(Gateway at) throws Exception {
        Response response = at.get(key, pinPath());
        return response.isOk() ? response.body() : "status " + response.status();
    }

    private Response send(Gateway at, String method, String suffix, Map<String, ?> body) throws Exception {
        return at.send(OWNER, method, scriptPath(suffix), body).require();
    }

    private String versionsPath() {
        return "/__api__/v1/content/" + pin + "/bundles";
    }

    private String pinPath() {
        return "/content/" + pin + "/data.txt";
    }

    private String scriptPath(String suffix) {
        return "published/" + script + suffix;
    }

    private static String manifest(Map<String, String> metadata) {
        return Json.text(Map.of("version", 1, "metadata", metadata));
    }
}
