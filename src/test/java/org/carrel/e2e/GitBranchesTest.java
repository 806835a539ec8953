package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.GitRepositories.commit;
import static org.carrel.support.GitRepositories.git;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Deploys a branch of a real repository to three nodes, of which `n3` is only an agent. The app `auto` follows the
/// branch, and the app `manual` is updated on request. Both respond with the file `version`, which has two characters.
@LongScenario("git-branches")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.GIT, Thing.PERL, Thing.CHROMIUM})
class GitBranchesTest {
    private ThreeMachines machines;
    private RunningCarrel n1;
    private RunningCarrel n2;
    private RunningCarrel n3;
    private Path repository;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void all_nodes_serve_the_same_commit() throws Exception {
        try (ThreeMachines three = new ThreeMachines(0)) {
            machines = three;
            n1 = three.node(1);
            n2 = three.node(2);
            n3 = three.node(3);
            repository = n1.state().resolve("repository");
            for (RunningCarrel node : List.of(n1, n2, n3))
                PrivateDirectory.remove(node.apps().resolve("diary"));
            n3.environment.put("CARREL_NODE_ROLES", "agent");
            n1.startAgain();
            n2.startAgain();

            String first = applyTheApps();
            String session = start("n1", "auto");
            joinLater(first);
            keepTheLastGoodCommit();
            forcePushWhileANodeIsOff();
            healAPartition();
            assertThat(n1.raw("admin", session, "GET", "/", "")).endsWith("v1");
            assertThat(versionsOnDisk(1)).contains("v1", "v5").doesNotContain("v2");
            assertThat(versionsOnDisk(2)).contains("v5").doesNotContain("v1");
            n1.upgrade();
            assertServed("manual", first, "v1", "n1", "n2", "n3");
            updateInTheBrowser();
        }
    }

    private String applyTheApps() throws Exception {
        commit(repository, "sha1", "app/prepare.sh", "true");
        String first = push("v1");
        Path file = n1.state().resolve("carrel.yaml");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace(
                                "  stub:",
                                "  auto: " + app(repository, "follow: 5s, ") + "  manual: " + app(repository, "")
                                        + "  stub:"));
        run(0, "apply", "--yes");
        assertServed("auto", first, "v1", "n1", "n2");
        awaitCommit(n1, "manual", first, "n1", "n2");
        return first;
    }

    private void joinLater(String first) throws Exception {
        String second = push("v2");
        n3.startAgain();
        assertServed("auto", second, "v2", "n1", "n2", "n3");
        assertServed("manual", first, "v1", "n1", "n2", "n3");
    }

    private void keepTheLastGoodCommit() throws Exception {
        String good = git(repository, "rev-parse", "HEAD");
        Files.writeString(
                repository.resolve("app/prepare.sh"),
                "case $PWD in " + n3.state() + "/*) echo Error: no compiler; exit 1;; esac");
        push("v3");
        assertThat(run(1, "branches", "--update", "auto")).containsPattern("n3: .*Error: no compiler");
        Await.until("the failed command is reported", () -> alerts().contains("no compiler"));

        Path away = Files.move(repository, repository.resolveSibling("away"));
        Await.until(
                "the missing repository is reported",
                () -> alerts().contains("could not look up the branch main of auto"));
        assertServed("auto", good, "v2", "n1", "n2", "n3");
        Files.move(away, repository);
    }

    private void forcePushWhileANodeIsOff() throws Exception {
        n3.stop();
        git(repository, "reset", "--hard", "HEAD~2");
        String rewritten = push("v4");
        git(repository, "reflog", "expire", "--expire=now", "--all");
        git(repository, "prune");
        assertThat(run(0, "branches", "--update", "auto")).contains("auto: current", rewritten);
        n3.startAgain();
        assertServed("auto", rewritten, "v4", "n1", "n2", "n3");
        assertThat(alerts()).doesNotContain("carrel branches");
    }

    private void healAPartition() throws Exception {
        machines.lan.unplug(3);
        String newest = push("v5");
        awaitCommit(n2, "auto", newest, "n1", "n2");
        machines.lan.unplug(1);
        String apart = commit(repository, "sha1", "README", "text");
        awaitCommit(n1, "auto", apart, "n1");
        awaitCommit(n2, "auto", apart, "n2");
        machines.lan.reconnect(1);
        machines.lan.reconnect(3);
        assertServed("auto", apart, "v5", "n1", "n2", "n3");
    }

    private void updateInTheBrowser() throws Exception {
        String newest = git(repository, "rev-parse", "HEAD");
        try (Playwright playwright = Chromium.playwright()) {
            Page page = Chromium.launchShell(playwright).newPage(new Browser.NewPageOptions().setLocale("en-GB"));
            PortalSignInSteps.signIn(page, n1, "admin");
            page.navigate(n1.portal() + "/apps/manual");
            page.getByText("Update now").press("Enter");
            page.getByText("Deployed. New sessions use commit " + newest.substring(0, 12))
                    .waitFor();
            for (ColorScheme scheme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
                page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
                for (int width : List.of(390, 1280)) {
                    page.setViewportSize(width, 800);
                    page.screenshot(new Page.ScreenshotOptions()
                            .setFullPage(true)
                            .setPath(Path.of("target/screenshots/branch-" + scheme + "-" + width + ".png")));
                }
                assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
            }
        }
        assertServed("manual", newest, "v5", "n1", "n2", "n3");
        assertThat(n1.get("admin", "/api/v1/audit").toString()).contains("branch-requested", "branch-deployed", newest);
    }

    /// Returns the settings of an app that responds with the repository's file `app/version`.
    static String app(Path repository, String more) {
        return StubApp.settings("source: " + repository
                        + ", branch: main, folder: app, prepare: [sh, prepare.sh], working-copy: false, " + more)
                .replace("nok));", "n).`cat version`);");
    }

    private String push(String version) throws Exception {
        return commit(repository, "sha1", "app/version", version);
    }

    private void assertServed(String app, String commit, String version, String... nodes) throws Exception {
        awaitCommit(n1, app, commit, nodes);
        for (String node : nodes) {
            String session = start(node, app);
            assertThat(n1.raw("admin", session, "GET", "/", "")).as(node).endsWith(version);
            n1.send("admin", "DELETE", "/api/v1/sessions/" + session, "");
        }
    }

    static void awaitCommit(RunningCarrel gateway, String app, String commit, String... nodes) throws Exception {
        Await.until(
                app + " has commit " + commit + " on " + List.of(nodes),
                Duration.ofMinutes(2),
                () -> gateway.get("admin", "/api/v1/branches")
                        .get("items")
                        .valueStream()
                        .filter(it -> it.get("app").asText().equals(app))
                        .flatMap(it -> it.get("nodes").valueStream())
                        .filter(it -> it.path("commit").asText().equals(commit))
                        .map(it -> it.get("node").asText())
                        .toList()
                        .equals(List.of(nodes)));
    }

    private String start(String node, String app) throws Exception {
        n1.awaitApp(node, app);
        return n1.startAt(node, "admin", app, "s" + RandomBytes.hex(4))
                .get("id")
                .asText();
    }

    private List<String> versionsOnDisk(int node) throws IOException {
        List<String> versions = new ArrayList<>();
        try (Stream<Path> files = Files.walk(machines.home(node, ""))) {
            for (Path file : files.filter(it -> it.toString().matches(".*auto/source/.*/version"))
                    .toList()) versions.add(Files.readString(file));
        }
        return versions;
    }

    private String alerts() throws Exception {
        return n1.get("admin", ApiProtocol.ALERTS).toString();
    }

    private String run(int status, String... arguments) throws Exception {
        RunningCarrel.CommandResult result = n1.command(arguments);
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }
}
