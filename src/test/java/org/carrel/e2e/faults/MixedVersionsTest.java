package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.carrel.e2e.faults.Model.App;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Part of the scenario `upgrade-from-release`: while three nodes are upgraded one by one, one version grants
/// rights and the other version revokes them. The parameter `from` is a built checkout of the older version.
@LongScenario("upgrade-from-release")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.PERL, Thing.RSYNC, Thing.LOOP_DEVICE})
class MixedVersionsTest {
    private final Random random = new Random(1);
    private final Model model = new Model();
    private final Picker pick = new Picker(model, random);
    private final Users users = new Users(model, pick);
    private final Apps apps = new Apps(model, pick);
    private final Homes homes = new Homes(model, pick);
    private final Set<String> courses = new TreeSet<>();
    private Cluster cluster;
    private Checks checks;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void rights_apps_courses_and_homes_are_shared_in_both_directions(@TempDir Path directory) throws Exception {
        try (Cluster opened = new Cluster(directory)) {
            cluster = opened;
            checks = new Checks(cluster, model, random);
            cluster.start(
                    List.of(System.getProperty("carrel.from") + "/carrel"),
                    Settings.app(model.notesApp, "files: true"));
            Gateway first = cluster.gateways.getFirst();
            Gateway last = cluster.gateways.getLast();
            grantAndRevoke(first, last);
            for (Gateway upgraded : cluster.gateways) {
                Log.line("---- upgrading %s", upgraded);
                upgraded.node().upgrade();
                cluster.awaitAllUp();
                checkEverything();
                grantAndRevoke(upgraded == last ? first : upgraded, last);
                if (upgraded != last) grantAndRevoke(last, upgraded);
            }
            for (App app : model.appsAt(first)) opensOnEveryNode(app, app.owner());
            checks.replicas();
            assertThat(checks.violations()).isEmpty();
        }
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void jobs_run_only_on_nodes_that_know_them_and_the_other_version_can_stop_them(@TempDir Path directory)
            throws Exception {
        try (Cluster opened = new Cluster(directory)) {
            opened.start(List.of(System.getProperty("carrel.from") + "/carrel"), Jobs.APP);
            Gateway newer = opened.gateways.getFirst();
            Gateway older = opened.gateways.getLast();
            newer.node().upgrade();
            opened.awaitAllUp();
            List<String> command = List.of("sleep", "600");

            var onOlder = newer.withAdminToken(
                    "POST", "jobs", Map.of("app", "batch", "command", command, "node", older.toString()));
            if (older.show("openapi.json").get("paths").has("/api/v1/jobs")) {
                assertRunsAndStops(onOlder.require().json(), older, newer);
            } else {
                assertThat(onOlder.body()).contains("without jobs");
                var anywhere = newer.withAdminToken("POST", "jobs", Map.of("app", "batch", "command", command));
                assertRunsAndStops(anywhere.require().json(), newer, older);
            }
        }
    }

    private static void assertRunsAndStops(JsonNode job, Gateway running, Gateway stopping) throws Exception {
        assertThat(job.get("node").asText()).isEqualTo(running.toString());
        String path = "sessions/" + job.get("id").asText();
        Await.until(
                "the other version shows the job",
                Duration.ofMinutes(1),
                () -> stopping.get(stopping.adminToken(), path)
                        .json()
                        .path("state")
                        .asText()
                        .equals("ready"));
        stopping.withAdminToken("DELETE", path, Map.of()).require();
        Await.until(
                "the other version lists the ended job",
                Duration.ofMinutes(1),
                () -> stopping.show("history").findValuesAsText("kind").contains("job"));
    }

    /// Leaves a user with files, an app and a course behind, which all later stages check again.
    private void grantAndRevoke(Gateway granting, Gateway revoking) throws Exception {
        Log.line("---- %s grants, %s revokes", granting, revoking);
        Account owner = addUser(granting);
        Account user = addUser(granting);
        App app = publish(granting, owner);
        App deleted = publish(granting, owner);
        step(() -> apps.deleteApp(revoking, deleted));

        step(() -> apps.changeAudience(granting, app, user));
        opensOnEveryNode(app, user);
        step(() -> apps.changeAudience(revoking, app, user));
        step(() -> users.changeGroup(granting, user, Account.ADMIN));
        step(() -> users.changeGroup(revoking, user, Account.ADMIN));
        step(() -> users.signOut(revoking, user));
        step(() -> users.signIn(granting, user));
        step(() -> users.setPassword(revoking, user));
        step(() -> users.createToken(granting, user));
        step(() -> users.revokeToken(revoking, user));
        step(() -> users.setEnabled(revoking, user, false));
        step(() -> users.setEnabled(granting, user, true));
        step(() -> users.signIn(granting, user));
        step(() -> users.removeUser(revoking, user));

        planCourse(granting);
        cancelCourse(revoking, planCourse(granting));

        for (Gateway gateway : List.of(granting, revoking)) {
            step(() -> homes.writeFile(gateway, owner));
            checkEverything();
            moveHome(owner, gateway);
        }
        checkEverything();
    }

    private void step(Callable<String> action) throws Exception {
        checks.retry(action);
        checks.rights();
        assertThat(checks.violations()).isEmpty();
    }

    private void checkEverything() throws Exception {
        checks.rights();
        checks.files();
    }

    /// Never reuses a name, because the older version knows users only by name.
    private Account addUser(Gateway at) throws Exception {
        String name = "user" + model.accounts.size();
        step(() -> users.addUser(at, name));
        return model.accounts.getLast();
    }

    private App publish(Gateway at, Account owner) throws Exception {
        step(() -> apps.publish(at, owner));
        return model.apps.getLast();
    }

    private void opensOnEveryNode(App app, Account user) throws Exception {
        for (Gateway node : cluster.gateways)
            checks.await(() -> {
                AppSession session = AppSession.open(
                        node, user.validToken().orElseThrow(), Map.of("app", app.id(), "node", node.toString()));
                assertThat(session.startPage()).contains(app.guid());
                session.stop();
                return List.of();
            });
    }

    private void moveHome(Account user, Gateway to) throws Exception {
        String path = "homes/" + user.name;
        checks.await(() -> {
            var home = to.get(to.adminToken(), path).require().json();
            if (home.path("node").asText().equals(to.toString())) return List.of();
            if (!home.path("moveState").asText().equals("copying"))
                to.withAdminToken("POST", path + "/move", Map.of("to", to.toString()))
                        .require();
            return List.of("the home is not on " + to + ": " + home);
        });
    }

    private String planCourse(Gateway at) throws Exception {

        String id = at.withAdminToken("POST", "courses", Courses.plan("Course"))
                .require()
                .json()
                .get("id")
                .asText();
        courses.add(id);
        checks.await(this::wrongCourses);
        return id;
    }

    private void cancelCourse(Gateway at, String id) throws Exception {
        at.withAdminToken("DELETE", "courses/" + id, Map.of()).require();
        courses.remove(id);
        checks.await(this::wrongCourses);
    }

    private List<String> wrongCourses() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway gateway : cluster.gateways) {
            Set<String> listed = new TreeSet<>();
            for (var course : gateway.list("courses"))
                listed.add(course.get("id").asText());
            if (!listed.equals(courses)) violations.add(gateway + " lists the courses " + listed + ", not " + courses);
        }
        return violations;
    }
}
