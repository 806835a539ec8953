package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.api.ApiClient;
import org.carrel.api.SessionInfo;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.e2e.NamespacePortForwarder;
import org.carrel.e2e.PortalSignInSteps;
import org.carrel.e2e.RunningCarrel;
import org.carrel.session.kind.JupyterDriver;
import org.carrel.support.Await;
import org.carrel.support.CachedWorkbench;
import org.carrel.support.Chromium;
import org.carrel.support.ProgramJar;
import org.carrel.support.TinyPackages;

/// One server as `carrel setup` leaves it, with an app for each [Editor] and a browser for its users.
final class ClassServer implements AutoCloseable {
    /// The port of `--https none`, which the test also needs on its own loopback interface.
    private static final int PORT = 8080;

    /// Browsers treat all hosts below this name as one site, as they do for a real domain but not for `localhost`.
    private static final String DOMAIN = "sessions.localhost";

    private static final String CONTENT_HOST = "editors.localhost";

    private static final String SETTINGS = "/etc/carrel/carrel.yaml";
    /// A repository for R and pip that has the packages `own` and `course`.
    static final String REPOSITORY = "/var/lib/packages";

    final ScratchMachine machine = new ScratchMachine();
    private final Playwright playwright = Chromium.playwright();
    private final Browser browser = Chromium.launchShell(playwright);
    private final Map<Editor, String> originalApps = new EnumMap<>(Editor.class);
    private NamespacePortForwarder forwarder = new NamespacePortForwarder(machine.network(), PORT);

    ClassServer() throws IOException {}

    interface Visit {
        void run(Sitting sitting) throws Exception;
    }

    void setUp() throws Exception {
        setUp("");
    }

    /// @param settings more lines for the server's settings file
    void setUp(String settings) throws Exception {
        installPrograms();
        new TinyPackages(machine.path(REPOSITORY)).add("own").add("course");
        Files.writeString(
                machine.path(SETTINGS),
                Files.readString(Path.of("examples/carrel.yaml"))
                        + "publishing: {cran: %1$s, pypi: %1$s}\n".formatted(REPOSITORY) + "teaching: {users: ["
                        + Homework.LECTURER + "]}\n" + settings);
        String mode =
                Origin.selected().contains(Origin.CONTENT) ? "CONTENT_HOST=" + CONTENT_HOST : "DOMAIN=*." + DOMAIN;
        machine.run("echo 'CARREL_SESSIONS_" + mode + "' >>/etc/default/carrel");
        machine.run("carrel service install");
        machine.run("carrel setup --yes --https none --admin admin --no-cluster --install r,jupyter"
                + (Editor.selected().contains(Editor.RSTUDIO) ? ",rstudio" : ""));
        addApp("notebook", "kind: jupyter\ncommand: [jupyter-notebook]\n");
        addApp("code", "kind: vscode\n");
        for (Editor editor : Editor.selected()) originalApps.put(editor, Files.readString(appFile(editor.app)));
    }

    private void installPrograms() throws Exception {
        String carrel = ProgramJar.withScript(ProgramJar.java()).stream()
                .collect(Collectors.joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n"));
        Files.writeString(machine.path("/usr/local/bin/carrel"), carrel);
        // The machine has no network, and the scenario has installed the packages that setup asks for.
        machine.run("chmod 755 /usr/local/bin/carrel; rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/*");
        machine.run("rm -rf %1$s; mkdir %1$s; ln -s '%2$s' %1$s/current"
                .formatted(JupyterDriver.WORKBENCH, CachedWorkbench.install()));
        for (String parameter : List.of("vscode", "rstudio"))
            if (System.getProperty("carrel." + parameter) instanceof String program)
                machine.run("ln -sf '" + program + "' /usr/local/bin/");
    }

    private Path appFile(String app) {
        return machine.path("/etc/carrel/apps/" + app + "/carrel.yaml");
    }

    /// Adds or replaces an app, and waits until Carrel has read it.
    void addApp(String app, String settings) throws Exception {
        String description = UUID.randomUUID().toString();
        Files.createDirectories(appFile(app).getParent());
        Files.writeString(
                appFile(app), settings.replaceAll("(?m)^description:.*\n", "") + "description: " + description + "\n");
        Await.until(
                "Carrel has read the app " + app,
                () -> api().get("/api/v1/apps", JsonNode.class).toString().contains(description));
    }

    /// Gives the editor's app its original settings and these lines.
    void configure(Editor editor, String settings) throws Exception {
        addApp(editor.app, originalApps.get(editor) + settings);
    }

    /// Adds the package `course` to the app's environment.
    void addCoursePackage(Editor editor) throws Exception {
        boolean isR = editor.language == Language.R;
        String file = isR ? "/run/renv.lock" : "/run/requirements.txt";
        Files.writeString(machine.path(file), isR ? TinyPackages.renvLock("course") : "course==1.0\n");
        // JupyterLab has its own Python, which the guide says to link into /opt/python.
        String link = """
                version=$(/opt/carrel-workbench/current/bin/python3 -V | cut -d' ' -f2)
                mkdir -p /opt/python && ln -sfn /opt/carrel-workbench/current "/opt/python/$version"
                """;
        String build = "carrel environment " + editor.app + " " + file;
        machine.run(editor == Editor.JUPYTERLAB ? link + build + " --for-version ${version%.*}" : build);
    }

    void removeCoursePackage(Editor editor) throws IOException {
        api().delete("/api/v1/apps/" + editor.app + "/environments/"
                + editor.language.name().toLowerCase(Locale.ROOT));
    }

    /// Imports a class list, and lets each student choose a password.
    void enroll(List<String> users) throws Exception {
        Files.writeString(
                machine.path("/run/class.csv"),
                users.stream()
                        .map(user -> "%1$s,Müller %1$s,%1$s@uni.example\n".formatted(user))
                        .collect(Collectors.joining("", "user,name,e-mail\n", "")));
        machine.run("carrel user import /run/class.csv --yes");
        for (String user : users)
            try (Page page = browser.newPage()) {
                page.navigate(api().post("/api/v1/users/" + user + "/invitation", Map.of(), JsonNode.class)
                        .path("link")
                        .asText());
                page.fill("#password", RunningCarrel.PASSWORD);
                page.keyboard().press("Enter");
                page.waitForURL(url -> !url.contains("/invitation"));
            }
    }

    static String gitAuthorOf(String user) {
        return "Müller %1$s <%1$s@uni.example>".formatted(user);
    }

    /// Signs in with a new browser profile, and opens the editor.
    /// @param query the options, such as `?size=large`
    Sitting open(String user, Editor editor, Origin origin, String query) throws Exception {
        Sitting sitting = Sitting.open(browser, link(editor, origin) + query, user, editor);
        String host = switch (origin) {
            case OWN -> sitting.id + "." + DOMAIN;
            case PATH -> origin.host;
            case CONTENT -> CONTENT_HOST;
        };
        assertThat(sitting.page.url()).contains(host);
        return sitting;
    }

    /// Opens the editor on the first origin, and stops its session after the visit.
    void visit(String user, Editor editor, String query, Visit visit) throws Exception {
        Sitting sitting = open(user, editor, Origin.selected().getFirst(), query);
        try (sitting) {
            visit.run(sitting);
        } finally {
            stop(sitting.id);
        }
    }

    /// Signs in with a new browser profile, and opens a page of the portal.
    Page signIn(String user, Origin origin, String language, String path) {
        Page page =
                browser.newPage(new Browser.NewPageOptions().setLocale(language).setTimezoneId("UTC"));
        page.setDefaultTimeout((double) Duration.ofMinutes(1).toMillis());
        // Editors would load news and pictures from the internet.
        page.route(Pattern.compile("^https://"), route -> route.abort());
        page.navigate("http://" + origin.host + ":" + PORT + path);
        PortalSignInSteps.submit(page, user);
        page.waitForURL(url -> !url.contains("/sign-in"));
        return page;
    }

    static String link(Editor editor, Origin origin) {
        return "http://" + origin.host + ":" + PORT + "/app/" + editor.app;
    }

    /// Runs two sessions in one new browser profile. No other page may be open.
    /// @return for each session, the bytes that the browser received from the click to the first result
    List<Long> measureTwoSessions(String user, Editor editor, Origin origin) throws Exception {
        List<Long> bytes = new ArrayList<>();
        try (Browser caching = Chromium.launchOffline(playwright)) {
            BrowserContext profile = caching.newContext(new Browser.NewContextOptions().setLocale("en"));
            profile.setDefaultTimeout((double) Sitting.TIMEOUT.toMillis());
            while (bytes.size() < 2) {
                Page page = profile.newPage();
                page.navigate("http://" + origin.host + ":" + PORT);
                if (bytes.isEmpty()) PortalSignInSteps.submit(page, user);
                page.locator(":text('Jupyter'):visible").first().waitFor();
                long before = forwarder.downloadedBytes();
                page.navigate(link(editor, origin));
                Sitting sitting = Sitting.awaitEditor(page, editor);
                sitting.awaitFirstResult();
                bytes.add(forwarder.downloadedBytes() - before);
                profile.pages().forEach(Page::close);
                stop(sitting.id);
            }
        }
        return bytes;
    }

    /// Returns root's client for the REST API.
    ApiClient api() {
        return ApiClient.anonymous(new ServerAddress.Local(machine.path("/var/lib/carrel/agent/local.sock")));
    }

    ApiClient passwordApiOf(String user) {
        return ApiClient.withPassword(
                ServerAddress.parse("http://localhost:" + PORT), user, RunningCarrel.PASSWORD.toCharArray());
    }

    ApiClient apiOf(String user) throws IOException {
        ServerAddress address = ServerAddress.parse("http://localhost:" + PORT);
        JsonNode token = passwordApiOf(user).post("/api/v1/tokens", Map.of("scopes", List.of("use")), JsonNode.class);
        return ApiClient.withToken(address, token.path("token").asText());
    }

    SessionInfo session(String id) throws IOException {
        return api().get("/api/v1/sessions/" + id, SessionInfo.class);
    }

    SessionInfo await(String id, String what, Predicate<SessionInfo> condition) throws Exception {
        try {
            Await.until(what, Sitting.TIMEOUT, () -> condition.test(session(id)));
        } catch (AssertionError late) {
            throw new AssertionError(late.getMessage() + ": " + session(id), late);
        }
        return session(id);
    }

    SessionInfo awaitEnd(String id) throws Exception {
        return await(id, "the session ends", session -> session.state().equals("ended"));
    }

    void stop(String id) throws Exception {
        api().delete("/api/v1/sessions/" + id);
        awaitEnd(id);
    }

    /// Reads the kernel's counter in the session's control group, of version 1 or 2.
    boolean hasMemoryKill(String id) throws IOException {
        for (String line :
                Files.readAllLines(machine.path("/proc/" + session(id).pid() + "/cgroup")))
            for (String place :
                    List.of("/sys/fs/cgroup/memory%s/memory.oom_control", "/sys/fs/cgroup%s/memory.events")) {
                Path counters = Path.of(place.formatted(line.split(":")[2]));
                if (line.contains(id) && Files.exists(counters))
                    return !Files.readAllLines(counters).contains("oom_kill 0");
            }
        throw new AssertionError("the session has no memory controller");
    }

    void upgrade() throws Exception {
        assertThat(machine.run("/etc/init.d/carrel reload")).contains("took over");
    }

    void reboot() throws Exception {
        forwarder.close();
        machine.run("/etc/init.d/carrel stop");
        machine.reboot();
        machine.run("/etc/init.d/carrel start");
        forwarder = new NamespacePortForwarder(machine.network(), PORT);
    }

    @Override
    public void close() throws Exception {
        try (machine;
                playwright;
                browser;
                NamespacePortForwarder _ = forwarder) {
            machine.run("cat /var/log/carrel.log; find /var/lib/carrel -name log -type f -exec tail -v -n 30 {} +");
            // The sessions' control groups would outlast the machine.
            for (SessionInfo session : api().list("/api/v1/sessions?all=true", SessionInfo.class))
                if (!session.state().equals("ended")) stop(session.id());
        }
    }
}
