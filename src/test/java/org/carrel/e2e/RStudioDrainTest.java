package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Playwright;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.e2e.editors.Editor;
import org.carrel.e2e.editors.Sitting;
import org.carrel.support.CachedWorkbench;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.PemFiles;
import org.carrel.support.RStudioPage;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Drains, turns off and brings back each of three nodes, and then evacuates one, on the defaults of a new
/// installation. Each node starts with the home of one user, and each visit leaves a file. A real RStudio Server
/// is used in Chromium, and also over TLS. Its double is used without a browser.
@Needs({Thing.ROOT, Thing.CHROMIUM, Thing.PERL, Thing.RSYNC})
@LongScenario("rstudio-drain")
class RStudioDrainTest {
    private static final Duration EVACUATION_TIMEOUT = Duration.ofMinutes(3);
    private static final String APPS = """
              rstudio: {kind: rstudio, command: %s}
              lab: {kind: jupyter, command: ["%s/bin/jupyter-lab"]}
              desk: %s
            """;

    private final User ada = new User("ada", "rstudio");
    private final User ben = new User("ben", "lab");
    /// The fixture has only three accounts. In this list, the administrator acts as an ordinary user.
    private final List<User> users = List.of(ada, ben, new User("admin", "desk"));

    /// RStudio's page stays open until the next drain, which must suspend the session nevertheless.
    private final List<Sitting> openPages = new ArrayList<>();

    private final Instant startedAt = Instant.now();
    private LocalCluster cluster;
    private Browser browser;
    /// Users and the administrator come through the node after the one that is taken out of service.
    private RunningCarrel gateway;

    private String sumInR = "";

    private static final class User {
        final String name;
        final String app;
        String session = "";
        String node = "";
        int visits;

        User(String name, String app) {
            this.name = name;
            this.app = app;
        }
    }

    @Test
    @Timeout(1500)
    void users_keep_their_files_and_objects_while_each_node_is_drained_and_turned_off(
            @TempDir Path bin, @TempDir Path certificates) throws Exception {
        String apps = APPS.formatted(
                RStudioServerDouble.program(bin), CachedWorkbench.install(), StubApp.settings("files: true, "));
        try (LocalCluster started = new LocalCluster("127.0.149.", 3, _ -> "", apps);
                Playwright playwright = Chromium.playwright();
                Browser launched = Chromium.launch(playwright)) {
            cluster = started;
            browser = launched;
            gateway = node("n2");
            System.out.println("| seconds | step |");
            for (User user : users) {
                // The fixture gets its tokens over plain HTTP.
                node("n1").token(user.name);
                String node = "n" + (users.indexOf(user) + 1);
                String first = gateway.startAt(node, user.name, user.app, "default")
                        .path("id")
                        .asText();
                visit(user);
                assertThat(user.session).isEqualTo(first);
            }

            for (String name : List.of("n1", "n2", "n3")) {
                drain(name);
                for (User user : users) if (user.node.equals(name)) visitElsewhere(user);
                turnOff(name);
                checkFiles();
                if (name.equals("n1") && RStudioServerDouble.isReal())
                    node(name).enableTls(PemFiles.make(certificates, "localhost"));
                bringBack(name);
            }
            for (RunningCarrel node : cluster.nodes())
                assertThat(node.state().resolve("n/homes")).isDirectoryNotContaining("glob:**/.aside.*");

            String removed = ada.node;
            drain(removed);
            evacuate(removed);
            turnOff(removed);
            for (User user : users) visit(user);
            checkFiles();
        }
    }

    private RunningCarrel node(String name) {
        return cluster.nodes().get(Integer.parseInt(name.substring(1)) - 1);
    }

    private void drain(String name) throws Exception {
        List<RunningCarrel> nodes = cluster.nodes();
        gateway = nodes.get((nodes.indexOf(node(name)) + 1) % nodes.size());
        RunningCarrel.drain(nodes, name);
        if (ada.node.equals(name))
            assertThat(gateway.awaitState(ada.name, ada.session, "ended")
                            .path("reason")
                            .asText())
                    .contains("drained");
        openPages.forEach(Sitting::close);
        openPages.clear();
        report("drained " + name);
    }

    private void turnOff(String name) throws Exception {
        node(name).stop();
        RunningCarrel.await(
                name + " is missed",
                () -> !"draining".equals(gateway.nodeStates().get(name)));
        report("turned off " + name);
    }

    private void bringBack(String name) throws Exception {
        node(name).startAgain();
        String undrain = "/api/v1/nodes/" + name + "/undrain";
        assertThat(node(name).send("admin", "POST", undrain, "").statusCode()).isEqualTo(200);
        cluster.awaitUp();
        report("brought back " + name);
    }

    private void evacuate(String name) throws Exception {
        FutureTask<CommandResult> command = new FutureTask<>(() -> gateway.command("drain", name, "--evacuate"));
        Thread.startVirtualThread(command);
        CommandResult result = command.get(EVACUATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        report("evacuated " + name);
        System.out.println(result.output());
        assertThat(result.status()).as(result.output()).isZero();
        JsonNode homes = gateway.get("admin", "/api/v1/homes").path("items");
        assertThat(homes.size()).as("%s", homes).isEqualTo(users.size());
        for (JsonNode home : homes) {
            assertThat(home.path("node").asText()).as("%s", home).isNotEqualTo(name);
            assertThat(home.path("replicas").findValuesAsText("node"))
                    .as("a replica on a remaining node: %s", home)
                    .anyMatch(holder -> !holder.equals(name));
        }
    }

    private void visitElsewhere(User user) throws Exception {
        String drained = user.node;
        visit(user);
        assertThat(user.node).as("the node of %s", user.name).isNotEqualTo(drained);
    }

    /// Only RStudio keeps running after a visit, because a drain suspends no other app.
    private void visit(User user) throws Exception {
        user.visits++;
        String file = file(user.visits);
        if (user == ben) user.session = workInJupyterLab(file);
        else if (user == ada && RStudioServerDouble.isReal()) user.session = workInRStudio(file);
        else {
            user.session = QueuedStart.request(gateway, user.name, user.app).id();
            JsonNode session = gateway.awaitState(user.name, user.session, "ready");
            if (user == ada) workInDouble(session, file);
            AssignmentScenarioTest.upload(gateway, user.name, file, file);
        }
        String path = "/api/v1/sessions/" + user.session;
        user.node = gateway.get(user.name, path).path("node").asText();
        if (user != ada) {
            gateway.send(user.name, "DELETE", path, "");
            gateway.awaitState(user.name, user.session, "ended");
        }
        report(user.name + " worked in " + user.app + " on " + user.node);
    }

    /// The file contains its own name.
    private static String file(int visit) {
        return "visit-" + visit + ".txt";
    }

    /// @return the session's ID
    private String workInJupyterLab(String file) throws Exception {
        try (Sitting sitting = Sitting.open(browser, gateway.portal() + "/app/lab", ben.name, Editor.JUPYTERLAB)) {
            String writeAndCount = "__import__('pathlib').Path('%1$s').write_text('%1$s')".formatted(file)
                    + " and len(__import__('glob').glob('visit-*'))";
            assertThat(sitting.evaluate(writeAndCount)).isEqualTo(Integer.toString(ben.visits));
            return sitting.id;
        }
    }

    /// The object `latest` changes at each visit, so an older suspended session would be noticed.
    /// @return the session's ID
    private String workInRStudio(String file) throws Exception {
        Sitting sitting = Sitting.open(browser, gateway.portal() + "/app/rstudio", ada.name, Editor.RSTUDIO);
        openPages.add(sitting);
        if (ada.visits == 1) {
            sitting.submit("dir.create('thesis'); setwd('thesis'); writeLines('draft', 'notes')");
            sumInR = sitting.evaluate("sum(numbers <- runif(1e6))");
        } else {
            assertThat(sitting.evaluate("sum(numbers)")).isEqualTo(sumInR).matches("[\\d.]+");
            assertThat(sitting.evaluate("readLines('notes')")).isEqualTo("draft");
            assertThat(sitting.evaluate("latest")).isEqualTo(file(ada.visits - 1));
        }
        sitting.submit("latest <- '%s'; cat(latest, file = file.path('~', latest))".formatted(file));
        assertThat(sitting.evaluate("latest")).isEqualTo(file);
        return sitting.id;
    }

    private void workInDouble(JsonNode session, String file) throws Exception {
        RStudioPage page = RStudioSessionClient.of(gateway, ada.name, session).page();
        page.initialize();
        if (ada.visits > 1) assertThat(page.value("latest")).isEqualTo(file(ada.visits - 1));
        page.type("latest <- \"" + file + "\"");
        assertThat(page.value("latest")).isEqualTo(file);
    }

    private void checkFiles() throws Exception {
        for (User user : users) {
            for (int visit = 1; visit <= user.visits; visit++)
                assertThat(gateway.send(user.name, "GET", "/api/v1/files/content?path=" + file(visit), "")
                                .body())
                        .as("a file of %s", user.name)
                        .isEqualTo(file(visit));
            assertThat(gateway.get(user.name, "/api/v1/files").findValuesAsText("name"))
                    .as("no copy of the home of %s has diverged", user.name)
                    .noneMatch(name -> name.startsWith("from n"));
        }
    }

    private void report(String step) {
        System.out.println("| " + Duration.between(startedAt, Instant.now()).toSeconds() + " | " + step + " |");
    }
}
