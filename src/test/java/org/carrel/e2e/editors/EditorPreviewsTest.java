package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.api.SessionInfo;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The part of the editors' contract about the web apps that a user starts.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-tools")
@ParameterizedClass
@MethodSource("cases")
record EditorPreviewsTest(Editor editor, Origin origin) {
    /// A conda environment with the frameworks, for the Python of the workbench.
    private static final String TOOLS = System.getProperty("carrel.previews", "");

    private static final String APPS = "/opt/previews/";
    private static final String NEIGHBOR = "neighbor";
    private static final int NEIGHBOR_PORT = 8901;
    private static final int SERVICE_PORT = 8902;
    private static final String DASH =
            "import dash; app = dash.Dash(__name__);" + " app.layout = dash.html.Div('from Dash'); app.run(port=%d)\n";
    /// Serves the same text on a loopback port and on a Unix socket.
    private static final String PLAIN = """
            import http.server, socketserver, sys, threading
            class Handler(http.server.BaseHTTPRequestHandler):
                def log_message(self, *arguments): pass
                def do_GET(self):
                    self.send_response(200)
                    self.send_header("Content-Type", "text/plain")
                    self.send_header("Content-Length", "12")
                    self.end_headers()
                    self.wfile.write(b"private page")
            socketserver.TCPServer.allow_reuse_address = True
            port = socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Handler)
            threading.Thread(target=port.serve_forever).start()
            for path in sys.argv[2:]: socketserver.ThreadingUnixStreamServer(path, Handler).serve_forever()
            """;
    private static final Map<String, String> FILES = Map.of(
            "plain.py",
            PLAIN,
            "by_dash.py",
            DASH.formatted(8050),
            "by_streamlit.py",
            "import streamlit; streamlit.write('from Streamlit')\n",
            "by_dask.py",
            "import distributed, time; cluster = distributed.LocalCluster(n_workers=0); time.sleep(3600)\n",
            "by_shiny.R",
            "library(shiny); runApp(shinyApp(fluidPage(textOutput('text')),"
                    + " function(input, output) output$text <- renderText('from Shiny')), port = 8100)\n");

    private static ClassServer server;
    private static Sitting sitting;

    static Stream<Arguments> cases() {
        return EditorContractTest.cases();
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp();
        Files.createDirectories(server.machine.path(APPS));
        for (var file : FILES.entrySet()) Files.writeString(server.machine.path(APPS + file.getKey()), file.getValue());
        // Debian has no package of the proxy, so its notebook borrows the modules and the menu entry.
        server.machine.run("""
                packages=$(echo /opt/carrel-workbench/current/lib/python3.??/site-packages)
                ln -s $packages/jupyter_server_proxy $packages/simpervisor %1$s
                mkdir -p %1$s/nbextensions /etc/jupyter/nbconfig/tree.d
                ln -s $packages/jupyter_server_proxy/static %1$s/nbextensions/jupyter_server_proxy
                echo '{"load_extensions": {"jupyter_server_proxy/tree": true}}' >/etc/jupyter/nbconfig/tree.d/proxy.json
                """.formatted(APPS));

        String plain = "kind: web\ncommand: [/usr/bin/python3, " + APPS + "plain.py, '%d', '{socket}']\n";
        Files.writeString(
                Files.createDirectories(server.machine.path("/etc/carrel/apps/helper"))
                        .resolve("carrel.yaml"),
                plain.formatted(SERVICE_PORT) + "service: true\nper-node: 1\n");
        server.addApp("plain", plain.formatted(NEIGHBOR_PORT));
        server.enroll(List.of(NEIGHBOR));
        server.apiOf(NEIGHBOR).post("/api/v1/sessions", Map.of("app", "plain"), SessionInfo.class);
        for (int port : List.of(NEIGHBOR_PORT, SERVICE_PORT))
            server.machine.run("until ss -Htl 'sport = :" + port + "' | grep -q .; do sleep 1; done");
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    @BeforeParameterizedClassInvocation
    static void openSession(Editor editor, Origin origin) throws Exception {
        String paths = editor == Editor.NOTEBOOK ? ", PYTHONPATH: %1$s, JUPYTER_PATH: %1$s".formatted(APPS) : "";
        server.configure(editor, "memory-limit: 2G\nenv: {TENSORBOARD_PROXY_URL: own" + paths + "}\n");
        String user = (editor + "." + origin).toLowerCase(Locale.ROOT);
        server.enroll(List.of(user));
        sitting = server.open(user, editor, origin, "");
    }

    @AfterParameterizedClassInvocation
    static void endSession() throws Exception {
        System.out.println(sitting.shell("cat ~/apps.log"));
        sitting.close();
        server.stop(sitting.id);
    }

    @Test
    void tools_find_the_limit_and_the_variables_of_the_app_win() throws Exception {
        assertThat(sitting.shell("echo $MEM_LIMIT $TENSORBOARD_PROXY_URL $(env | grep -c ^JUPYTERHUB_API)"))
                .isEqualTo("2147483648 own 0");
    }

    @Test
    void shiny_streamlit_dash_and_dask_open() throws Exception {
        String python = TOOLS + "/bin/python ";
        assertOpens("Rscript " + APPS + "by_shiny.R", 8100, "", "text=from Shiny");
        assertOpens(python + "-m streamlit run " + APPS + "by_streamlit.py", 8501, "", "text=from Streamlit");
        assertOpens(python + APPS + "by_dash.py", 8050, "", "text=from Dash");
        assertOpens(python + APPS + "by_dask.py", 8787, "status", "canvas");
        assertThat(server.machine.run("ss -Htln")).doesNotContain("0.0.0.0:8501", "*:8501");
    }

    @Test
    void another_user_cannot_open_a_preview() throws Exception {
        assertOpens("python3 " + APPS + "plain.py 8200", 8200, "", "text=private page");
        try (Page other = server.signIn(NEIGHBOR, origin, "en", "/")) {
            other.navigate(addressOf(8200));
            assertThat(other.content()).doesNotContain("private page");
        }
    }

    @Test
    void the_proxy_reaches_neither_another_user_nor_a_service() throws Exception {
        for (int port : List.of(NEIGHBOR_PORT, SERVICE_PORT))
            assertThat(statusOf(addressOf(port))).as("port %d", port).isGreaterThanOrEqualTo(400);
    }

    @Test
    void jupyter_shows_a_link_to_each_port_of_the_user() throws Exception {
        assumeTrue(editor == Editor.JUPYTERLAB || editor == Editor.NOTEBOOK);
        assertOpens("python3 " + APPS + "plain.py 8300", 8300, "", "text=private page");
        boolean isLab = editor == Editor.JUPYTERLAB;
        Page page = sitting.page;
        page.click(isLab ? "#jp-main-dock-panel .lm-TabBar-addButton" : "#new-dropdown-button");
        String entry = isLab ? ".jp-LauncherCard:visible:has-text('Previews')" : ".new-carrel-previews a";
        try (Page list = page.waitForPopup(() -> page.click(entry))) {
            list.getByText("Open port 8300").waitFor();
            assertThat(list.content()).doesNotContain("port " + NEIGHBOR_PORT, "port " + SERVICE_PORT);
            list.getByText("Open port 8300").click();
            list.getByText("private page").waitFor();
        }
    }

    @Test
    void a_link_in_the_terminal_opens_the_preview() throws Exception {
        assumeTrue(editor == Editor.RSTUDIO || editor == Editor.VSCODE);
        assertOpens("python3 " + APPS + "plain.py 8400", 8400, "", "text=private page");
        Path shown = Sitting.newFile();
        sitting.startInTerminal("clear; echo http://127.0.0.1:8400/; :>" + shown);
        sitting.await("the link is shown", () -> Files.exists(shown));
        Page page = sitting.page;
        Locator screen = page.locator(".xterm-screen:visible").last();
        // The terminal finds a link some time after the pointer has arrived. VS Code also needs the Control key.
        AtomicInteger attempts = new AtomicInteger();
        sitting.await("the terminal has found the link", () -> {
            screen.hover(new Locator.HoverOptions().setPosition(40 + 10 * (attempts.incrementAndGet() % 2), 8));
            page.keyboard().down("Control");
            return page.locator(".xterm-cursor-pointer").count() > 0;
        });
        try (Page preview = page.context().waitForPage(() -> {
            page.mouse().down();
            page.mouse().up();
            page.keyboard().up("Control");
        })) {
            preview.getByText("private page").waitFor();
        }
    }

    @Test
    void dash_appears_below_its_cell() throws Exception {
        assumeTrue(editor == Editor.JUPYTERLAB);
        sitting.submit("import glob, sys; sys.path += glob.glob('" + TOOLS + "/lib/python3.??/site-packages'); "
                + DASH.formatted(8061));
        Sitting.withScreenshots(
                sitting.page,
                () -> sitting.page
                        .frameLocator(".jp-OutputArea iframe")
                        .getByText("from Dash")
                        .textContent());
    }

    @Test
    void a_widget_works_and_the_gauge_shows_the_limit() throws Exception {
        assumeTrue(editor == Editor.JUPYTERLAB);
        sitting.submit("import ipywidgets; ipywidgets.Button(description='from ' + 'widgets')");
        sitting.awaitText("from widgets");
        sitting.awaitText("/ 2048.00 MB");
    }

    @Test
    void the_toolbar_has_a_gauge_if_the_editor_has_none() throws Exception {
        assumeTrue(editor == Editor.NOTEBOOK || editor == Editor.VSCODE);
        sitting.awaitText("% of 2 GiB");
    }

    private void assertOpens(String command, int port, String path, String selector) throws Exception {
        sitting.shell(command + " </dev/null >>~/apps.log 2>&1 & echo started");
        String address = addressOf(port) + path;
        sitting.await(command + " responds", () -> statusOf(address) == 200);
        try (Page preview = sitting.page.context().newPage()) {
            preview.navigate(address);
            Sitting.withScreenshots(preview, () -> {
                preview.locator(selector).first().waitFor();
                return null;
            });
        }
    }

    private String addressOf(int port) throws Exception {
        String path = editor == Editor.RSTUDIO
                ? sitting.evaluate(".rs.api.translateLocalUrl(\"http://localhost:" + port + "/\")")
                : "/s/" + sitting.id + "/proxy/" + port + "/";
        return String.valueOf(sitting.page.evaluate("path => new URL(path, location).href", path));
    }

    private static int statusOf(String address) {
        return ((Number) sitting.page.evaluate("url => fetch(url).then(it => it.status)", address)).intValue();
    }
}
