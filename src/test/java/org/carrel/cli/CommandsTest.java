package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.api.DrainItem;
import org.carrel.base.http.RequestId;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Quota;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.notices.Notice;
import org.carrel.main.Features;
import org.carrel.session.Progress.Stage;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.carrel.web.rest.ApiServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs CLI commands as a user would, against the real API over HTTP.
class CommandsTest {
    @TempDir
    Path home = Path.of("/");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();
    private ApiServer server;
    private boolean terminal;
    private List<Path> localSockets = List.of();
    private Optional<String> typed = Optional.empty();

    CommandsTest() throws Exception {
        server = new ApiServer();
    }

    @BeforeEach
    void sign_in() {
        environment.put("CARREL_URL", server.url());
        environment.put("CARREL_TOKEN", tokenOf("ada", Scope.USE));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    // Exit codes

    @Test
    void a_missing_token_exits_with_3_and_suggests_the_next_step() {
        environment.remove("CARREL_TOKEN");
        assertThat(run("sessions")).isEqualTo(3);
        assertThat(errors()).contains("carrel token --save");
    }

    @Test
    void a_home_on_a_failed_node_can_be_restored_from_its_replica() {
        assertThat(run("home", "ada")).isZero();
        assertThat(output()).contains("The home directory of ada is on n7, with a replica on n8 (");
        assertThat(run("home", "ada", "--json")).isZero();
        assertThat(output()).as("n7 was forgotten").contains("\"silentSince\"");
        assertThat(run("home", "restore", "ada")).isZero();
        assertThat(output()).contains("The home directory of ada is now on n8.");
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("home", "restore", "--of", "n7", "--json")).isZero();
        assertThat(output()).contains("\"node\" : \"n8\"");
        assertThat(run("home", "--of", "n7")).isEqualTo(2);
    }

    @Test
    void a_user_or_a_node_can_have_the_name_of_the_import_command() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        for (String line : List.of(
                "home import",
                "home import --json --yes",
                "home import --url " + server.url(),
                "home import --url=" + server.url() + " --without-files",
                "home --json import",
                "home -- import",
                "home restore import")) {
            out.reset();
            err.reset();
            assertThat(run(line.split(" "))).as(line).isNotEqualTo(2);
            assertThat(output() + errors()).as(line).containsPattern("of import|\"import\"|import has|import: ");
        }
        assertThat(run("home", "move", "import", "n1", "--without-files")).isEqualTo(5);
        assertThat(errors()).as("the node's answer").contains("not today");
        assertThat(run("home", "move", "ada", "import")).isEqualTo(4);
        assertThat(run("home", "restore", "--of", "import")).isZero();
        assertThat(run("home", "import", "--yes", "ada")).isEqualTo(2);
        assertThat(errors()).contains("carrel home import USER DIRECTORY");
    }

    @Test
    void a_missing_resource_exits_with_4() {
        assertThat(run("start", "nothing")).isEqualTo(4);
        assertThat(run("stop", "faithful")).isEqualTo(4);
        assertThat(run("logs", "a".repeat(16))).isEqualTo(4);
    }

    @Test
    void an_unknown_node_or_user_exits_with_4_and_known_nodes_are_listed() {
        server.fixture.agent.putMember(unreachableNode());
        server.fixture.agent.impossible = "n1 is not the machine that was chosen";
        assertThat(run("start", "faithful", "--on", "n9")).isEqualTo(4);
        assertThat(errors()).contains("node not found; known nodes: n1, n7");
        assertThat(run("start", "faithful", "--on", "n7"))
                .as("it is known, if silent")
                .isEqualTo(5);
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        for (String[] arguments : new String[][] {
            {"quota", "zzz"}, {"quota", "grant", "zzz", "+2"}, {"home", "zzz"}, {"home", "move", "zzz", "n1"}
        }) assertThat(run(arguments)).as(String.join(" ", arguments)).isEqualTo(4);
        assertThat(errors()).contains("user not found: zzz");
    }

    @Test
    void errors_refer_to_commands_instead_of_api_paths() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        run("start", "nothing");
        run("pools", "nothing");
        run("launch", "2", "nothing");
        run("quota", "end", "ada", "0");
        assertThat(errors())
                .contains("see \"carrel apps\" for", "\"carrel pools\"", "\"carrel launch\"", "\"carrel quota ada\"")
                .doesNotContain("/api/");
    }

    @Test
    void an_administrator_without_the_admin_scope_gets_an_error_instead_of_an_empty_list() {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.USE));
        for (String[] arguments : new String[][] {
            {"ledger"}, {"ledger", "--json"}, {"sessions", "--all"}, {"sessions", "--all", "--json"}, {"pools"}
        }) {
            err.reset();
            assertThat(run(arguments)).as(String.join(" ", arguments)).isEqualTo(3);
            assertThat(errors()).contains("carrel token --save --scope use,admin");
        }
        assertThat(output()).isEmpty();
        assertThat(run("ledger", "--user", "admin")).as("one's own").isZero();
    }

    @Test
    void ordinary_users_see_their_own_ledger_but_cannot_list_all_sessions() {
        assertThat(run("ledger")).isZero();
        assertThat(run("sessions", "--all")).isEqualTo(3);
    }

    @Test
    void an_invalid_saved_token_is_reported_with_its_file() throws Exception {
        environment.remove("CARREL_TOKEN");
        Path file = Files.createDirectories(home.resolve(".config/carrel")).resolve("token");
        Files.writeString(file, "carrel_old");
        assertThat(run("apps")).isEqualTo(3);
        assertThat(errors()).contains("The token in " + file + " is not valid", "carrel token --save");
    }

    @Test
    void the_list_of_apps_shows_a_failed_update_and_gives_administrators_the_cause() {
        server.fixture.agent.updateErrors.put(new AppId("faithful"), "no network here");
        assertThat(run("apps")).isZero();
        assertThat(errors())
                .contains("faithful is still using its previous files")
                .doesNotContain("no network here");
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("apps")).isZero();
        assertThat(errors()).contains("the update failed: no network here");
    }

    @Test
    void an_apps_options_can_be_listed_and_selected() {
        Choice size = new Choice(
                "size",
                "Size",
                Stream.of("small", "large")
                        .map(name -> new Choice.Option(name, name, Audience.EVERYBODY, AppChanges.NONE))
                        .toList());
        server.fixture.agent.offer(
                FakeAgent.app("desk", "Desk", Audience.EVERYBODY)
                        .withChoices(new Choices(List.of(size), Selection.NONE)),
                Optional.empty());
        assertThat(run("apps", "desk")).as(errors()).isZero();
        assertThat(output()).contains("size=small", "size=large", "room");
        assertThat(run("start", "desk", "--choose", "size=large", "--no-wait"))
                .as(errors())
                .isZero();
        assertThat(server.fixture.agent.requests.getLast().selection()).hasToString("size=large");
        assertThat(run("start", "desk", "--choose", "size=huge")).isEqualTo(2);
        assertThat(errors()).contains("valid options: small, large");
        assertThat(run("apps", "../nodes")).isEqualTo(2);
    }

    @Test
    void a_full_cluster_an_unstartable_app_or_an_unreachable_server_exits_with_5() throws Exception {
        for (String user : List.of("ben", "cyd", "dan")) startSession(user, "default");
        assertThat(run("start", "faithful")).isEqualTo(5);
        assertThat(errors()).contains("all 3 places are taken");
        assertThat(run("start", "counter")).isEqualTo(5);
        assertThat(errors()).contains("install r-base-core");
        server.close();
        assertThat(run("apps")).isEqualTo(5);
        assertThat(errors()).contains("Could not connect to Carrel at " + server.url());
    }

    @Test
    void a_missing_socket_exits_with_5() {
        assertThat(run("apps", "--url", "unix:" + home.resolve("none"))).isEqualTo(5);
        assertThat(errors()).contains("Could not connect to Carrel at unix:" + home.resolve("none"));
    }

    @Test
    void reads_a_token_file_saved_on_windows_and_reports_a_missing_one() throws Exception {
        Path file = Files.writeString(home.resolve("token"), "\uFEFF" + environment.remove("CARREL_TOKEN") + "\r\n");
        environment.put("CARREL_TOKEN_FILE", file.toString());
        assertThat(run("apps")).as(errors()).isZero();
        Files.delete(file);
        assertThat(run("apps")).isEqualTo(1);
        assertThat(errors()).contains("File not found: " + file);
    }

    @Test
    void a_usage_error_exits_with_2() {
        assertThat(run("start")).isEqualTo(2);
        assertThat(run("sessionz")).isEqualTo(2);
        assertThat(run("start", "faithful", "--name", "a b")).isEqualTo(2);
        assertThat(run("logs", "faithful", "-n", "0")).isEqualTo(2);
        assertThat(run("apps", "--url", "ftp://x")).isEqualTo(2);
        assertThat(run("stop", "../../nodes/n1")).isEqualTo(2);
        assertThat(errors()).contains("Try: carrel start --help");
    }

    @Test
    void the_help_of_every_command_has_an_example_and_the_exit_codes() {
        for (String command : List.of(
                "apps",
                "start",
                "sessions",
                "logs",
                "stop",
                "token",
                "nodes",
                "drain",
                "undrain",
                "meta",
                "launch",
                "pools",
                "quota",
                "extend",
                "share",
                "publish",
                "published",
                "ledger",
                "rserve")) {
            out.reset();
            assertThat(run(command, "--help")).isZero();
            assertThat(output()).contains("Example:", "carrel " + command, "Exit codes:", "--json");
        }
    }

    // Certificates

    @Test
    void certificate_shows_the_status_and_renews_unless_the_authority_refuses() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("certificate")).isZero();
        assertThat(output()).contains("pending", "a self-signed certificate");
        assertThat(run("certificate", "--renew")).isZero();
        assertThat(output()).contains("valid", "certificate 1 for r.example", "Next order");
        server.fixture.certificates.rateLimitOrders(Duration.ofDays(1));
        assertThat(run("certificate", "--renew")).isEqualTo(ExitCode.FAILED.code());
        assertThat(run("certificate", "--renew")).isEqualTo(ExitCode.UNAVAILABLE.code());
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("too many certificates", "no further order until");
    }

    // Notices

    @Test
    void a_notice_is_shown_to_all_users_until_it_expires_or_is_ended() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("notice", "Maintenance at 18:00", "--until", "2099-10-09T20:00", "--warning"))
                .isZero();
        assertThat(output()).contains("The notice is now shown to all users (until 2099-10-09T20:00).");
        assertThat(server.fixture.notices.shown())
                .singleElement()
                .satisfies(notice -> assertThat(notice.kind()).isEqualTo(Notice.Kind.WARNING));
        assertThat(run("notice")).isZero();
        assertThat(output()).contains("Maintenance at 18:00 (until 2099-10-09T20:00)");
        assertThat(run("notice", "--end")).isZero();
        assertThat(server.fixture.notices.shown()).isEmpty();
        for (String[] wrong : new String[][] {
            {"notice", "--warning"},
            {"notice", "x", "--end"},
            {"notice", "x", "--until", "soon"},
            {"notice", "x", "--until", "2001-01-01T10:00"},
            {"notice", "x".repeat(401)}
        }) assertThat(run(wrong)).as(String.join(" ", wrong)).isEqualTo(2);
    }

    // Revoked nodes

    @Test
    void a_node_can_be_revoked_listed_and_readmitted() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        terminal = true;
        typed = Optional.of("n");
        String id = "0000000000000007";
        assertThat(run("forget", id, "--revoke")).isNotZero();
        assertThat(errors()).contains("The node was not removed");
        assertThat(server.fixture.revokedNodes.present()).isEmpty();
        assertThat(run("forget", id, "--revoke", "--yes")).isZero();
        assertThat(output()).contains("Revoked node n7.");
        assertThat(errors()).contains("create a new key");
        assertThat(run("forget", "--list")).isZero();
        assertThat(output()).contains("n7", id);
        assertThat(run("forget", "n7", "--undo")).isZero();
        assertThat(output()).contains("Node n7 is no longer revoked");
        assertThat(run("forget", "n7", "--undo")).isEqualTo(4);
        for (String[] wrong :
                new String[][] {{"forget"}, {"forget", "n7", "--list"}, {"forget", "n7", "--undo", "--revoke"}})
            assertThat(run(wrong)).isEqualTo(2);
    }

    // Pools

    @Test
    void lists_pools_and_shows_a_pools_machines_with_reasons() throws Exception {
        assertThat(run("pools")).as("not an administrator").isNotZero();
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        server.fixture.pools.requestMachine("rstudio", new UserId("ada"));
        assertThat(run("pools")).isZero();
        assertThat(output().lines().map(line -> line.split("  +")))
                .contains(new String[] {"rstudio", "up", "2", "1", "2", "4", "12.34 of 50.00"});
        assertThat(run("pools", "rstudio")).isZero();
        assertThat(output()).contains("2 kept warm because at least 2 always are (2 ready).");
        assertThat(output().lines().filter(line -> line.contains("ada")).findFirst())
                .hasValueSatisfying(
                        line -> assertThat(line).contains("assigned", "i-0001", "t3.large", "used just now"));
        assertThat(run("pools", "jupyter")).isEqualTo(4);
        assertThat(run("pools", "../nodes")).isEqualTo(2);
        out.reset();
        assertThat(run("pools", "--json")).isZero();
        assertThat(json().at("/items/0/slots")).hasSize(4);
        server.fixture.pools.unreachableManagers = List.of(new NodeName("n2"));
        assertThat(run("pools")).isZero();
        assertThat(errors())
                .contains("n2 is not responding. The pools managed by that node are missing from the list.");
        assertThat(run("pools", "jupyter")).as("it may be one of n2's").isEqualTo(5);
    }

    @Test
    void a_pool_is_resized_and_drained() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("pool", "resize", "rstudio", "--min-free", "3", "--max", "5"))
                .isZero();
        assertThat(output()).contains("rstudio now keeps 3 free machines ready and has a maximum of 5 machines.");
        assertThat(run("pool", "resize", "rstudio", "--max", "6")).isZero();
        assertThat(output()).contains("rstudio now keeps 3 free machines ready and has a maximum of 6 machines.");
        assertThat(run("pool", "resize", "rstudio", "--min-free", "9")).isEqualTo(2);
        assertThat(errors()).contains("`min-free` must be between 0 and 6, not 9");
        assertThat(run("pool", "resize", "rstudio")).isEqualTo(2);
        assertThat(run("pool", "drain", "rstudio")).isZero();
        assertThat(output()).contains("Pool rstudio is draining and no longer assigns machines");
        assertThat(run("pool", "undrain", "rstudio")).isZero();
        server.fixture.pools.unreachable = true;
        assertThat(run("pool", "drain", "rstudio")).isEqualTo(5);
        for (String action : List.of("resize", "drain", "undrain", "retire")) {
            out.reset();
            assertThat(run("pool", action, "--help")).isZero();
            assertThat(output()).contains("Example:", "carrel pool " + action, "Exit codes:", "--json");
        }
    }

    @Test
    void terminating_an_assigned_machine_requires_confirmation() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        server.fixture.pools.requestMachine("rstudio", new UserId("ada"));
        assertThat(run("pool", "retire", "rstudio", "1", "--now"))
                .as("a script")
                .isEqualTo(1);
        terminal = true;
        typed = Optional.of("n");
        assertThat(run("pool", "retire", "rstudio", "1", "--now")).isEqualTo(1);
        assertThat(errors()).contains("The machine was not terminated");
        assertThat(run("pool", "retire", "rstudio", "1")).isZero();
        assertThat(output()).contains("will be terminated when it is no longer in use");
        assertThat(server.fixture
                        .pools
                        .all()
                        .pools()
                        .getFirst()
                        .slots()
                        .getFirst()
                        .machine())
                .isPresent();
        typed = Optional.of("y");
        assertThat(run("pool", "retire", "rstudio", "i-0001", "--now")).isZero();
        assertThat(run("pool", "retire", "rstudio", "i-0001", "--now")).isEqualTo(4);
    }

    // Usage ledger

    @Test
    void prints_the_ledger_as_a_table_or_csv() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("ledger", "--by", "group")).isZero();
        assertThat(errors()).contains("these nodes did not respond: n3");
        assertThat(output().lines().map(line -> line.split("  +"))).contains(new String[] {
            "staff", "1.5 h", "30.0 min", "0.0 min", "1.0 min", "0.0 min", "1.0 h", "2.02 GiBh", "1", "1.0 min", "0.12"
        });
        out.reset();
        assertThat(run("ledger", "--by", "app", "--step", "day", "--csv")).isZero();
        String day = FakeAgent.NOW.truncatedTo(ChronoUnit.DAYS).toString();
        assertThat(output().lines())
                .startsWith("name,from,until,waiting_seconds,booting_seconds,warm_seconds,used_seconds,idle_seconds,"
                        + "cpu_seconds,memory_gib_hours,money,starts,waited_seconds")
                .anyMatch(line -> line.startsWith("notebook," + day) && line.contains(",3600.000,"));
        assertThat(run("ledger", "--csv", "--json")).isEqualTo(2);
        assertThat(run("ledger", "--from", "soon")).isEqualTo(2);
        assertThat(errors()).contains("from: must be a date such as 2026-12-01");
    }

    @Test
    void ledger_days_use_the_servers_time_zone() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        TimeZone here = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Pago_Pago"));
        try {
            assertThat(run("ledger", "--step", "day")).isZero();
        } finally {
            TimeZone.setDefault(here);
        }
        assertThat(output()).startsWith("2026-11-01 to 2026-11-22\n").contains("2026-11-21T00:00");
    }

    // Rserve connections

    @Test
    void lists_rserve_connections_and_ends_one_after_its_id_is_confirmed() throws Exception {
        assertThat(run("rserve")).as("not an administrator").isNotZero();
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("rserve")).isZero();
        assertThat(output().lines().map(line -> line.split("  +")))
                .contains(
                        new String[] {
                            "n1-4711",
                            "engine",
                            "ada at 10.0.0.5:4001",
                            "n1",
                            "n1",
                            "busy",
                            "61 s",
                            "2.0 KiB",
                            "32 B",
                            "100 %",
                            "50.0 MiB"
                        },
                        new String[] {
                            "-", "engine", "10.0.0.6:4002", "n1", "-", "waiting", "2 s", "0 B", "0 B", "-", "-"
                        },
                        new String[] {
                            "n1-4712", "engine", "-", "-", "n1", "left", "1 h 57 min", "-", "-", "-", "50.0 MiB"
                        });
        terminal = true;
        typed = Optional.of("y");
        assertThat(run("rserve", "--end", "n1-4712")).isNotZero();
        assertThat(errors()).contains("The R process was not stopped");
        typed = Optional.of("n1-4712");
        assertThat(run("rserve", "--end", "n1-4712")).isZero();
        assertThat(output()).contains("Stopped the R process of -");
        assertThat(run("rserve", "--end", "n1-4712")).isEqualTo(4);
        out.reset();
        assertThat(run("rserve", "--json")).isZero();
        assertThat(json().get("items")).hasSize(2);
    }

    // Apps

    @Test
    void prints_apps_as_a_table() {
        assertThat(run("apps")).isZero();
        assertThat(output()).isEqualTo("""
                        APP       KIND   TITLE         USUAL START  STATE
                        faithful  shiny  Old Faithful  0.8 s        can be started
                        counter   shiny  Counter       -            R is missing; install r-base-core
                        """);
    }

    @Test
    void prints_apps_as_json() throws Exception {
        assertThat(run("apps", "--json")).isZero();
        assertThat(json().at("/items/0/id").asText()).isEqualTo("faithful");
    }

    // Nodes

    @Test
    void prints_nodes_as_ansible_hosts_grouped_by_state() throws Exception {
        server.fixture.agent.putMember(unreachableNode());
        assertThat(run("nodes", "--list")).isZero();
        assertThat(json().at("/carrel/hosts").toString()).isEqualTo("[\"n1\",\"n7\"]");
        assertThat(json().at("/carrel_up/hosts").toString()).isEqualTo("[\"n1\"]");
        assertThat(json().at("/carrel_unreachable/hosts").toString()).isEqualTo("[\"n7\"]");
        JsonNode n1 = json().at("/_meta/hostvars/n1");
        assertThat(n1.get("carrel_max_sessions").asInt()).isEqualTo(3);
        assertThat(n1.has("ansible_connection"))
                .as("another machine may have answered")
                .isFalse();
        assertThat(json().at("/_meta/hostvars/n7/ansible_host").asText()).isEqualTo("10.0.0.7");
        out.reset();
        assertThat(run("nodes", "--host", "n1")).isZero();
        assertThat(json()).isEqualTo(n1);
        assertThat(run("nodes", "--host", "n8")).isEqualTo(4);
        assertThat(run("nodes", "--list", "--host", "n1")).isEqualTo(2);
    }

    @Test
    void nodes_are_listed_with_their_commit_if_they_report_one() throws Exception {
        server.fixture.agent.putMember(nodeWithVersion("n2", "0.2.0 (1a2b3c4d)"));
        server.fixture.agent.putMember(nodeWithVersion("n3", "0.1.0-SNAPSHOT"));
        server.fixture.agent.putMember(unreachableNode());
        assertThat(run("nodes")).isZero();
        assertThat(output())
                .containsPattern("(?m)^NODE .* VERSION +REVISION$")
                .containsPattern("(?m)^n2 .*  0\\.2\\.0 \\(1a2b3c4d\\) +-$")
                .containsPattern("(?m)^n3 .*  0\\.1\\.0-SNAPSHOT +-$")
                .containsPattern("(?m)^n7 .*  - +-$");
        out.reset();
        assertThat(run("nodes", "--json")).isZero();
        assertThat(json().at("/items/1/version").asText()).isEqualTo("0.2.0");
        assertThat(json().at("/items/1/commit").asText()).isEqualTo("1a2b3c4d");
        assertThat(json().at("/items/2").has("commit")).isFalse();
    }

    @Test
    void sleepers_use_no_slots_in_the_node_list() {
        server.fixture.agent.putMember(node("n2", "0.13.0", 7, 6));
        assertThat(run("nodes")).isZero();
        assertThat(output()).containsPattern("(?m)^n2 .* 1/4 ");
        assertThat(errors()).contains("Asleep: 6.");
    }

    @Test
    void a_partial_node_list_says_so_in_every_format() throws Exception {
        assertThat(run("nodes")).isZero();
        assertThat(err.toString()).isEmpty();
        server.fixture.agent.addAbsentMember(new NodeName("n2"));
        for (String format : List.of("--list", "--ansible", "--json")) {
            out.reset();
            err.reset();
            assertThat(run("nodes", format)).isZero();
            assertThat(err.toString()).contains("the list is incomplete", "n2");
            if (format.equals("--ansible")) assertThat(output()).startsWith("# warning: the list is incomplete");
        }
        assertThat(json().at("/missing").toString()).isEqualTo("[\"n2\"]");
    }

    @Test
    void prints_a_yaml_inventory() {
        server.fixture.agent.putMember(unreachableNode());
        assertThat(run("nodes", "--ansible")).isZero();
        assertThat(output()).startsWith("""
                        all:
                          children:
                            carrel:
                              hosts:
                                "n1":
                                  carrel_state: "up"
                        """).endsWith("""
                            carrel_unreachable:
                              hosts:
                                "n7":
                            carrel_up:
                              hosts:
                                "n1":
                        """);
    }

    // Sessions

    @Test
    void prints_sessions_as_a_table_with_relative_times() throws Exception {
        SessionId id = startSession("ada", "default");
        server.fixture.agent.ready(id);
        server.fixture.agent.observe(id, 7.5, new IdleVerdict.Keep("in use", FakeAgent.NOW.plusSeconds(60)));
        assertThat(run("sessions")).isZero();
        String address = server.url().replace("localhost", id + ".localhost") + "/";
        assertThat(output())
                .isEqualTo(
                        "ID                APP       NAME     STATE  SINCE      CPU  MEMORY   LAST USE   NODE  ADDRESS\n"
                                + id + "  faithful  default  ready  3 min ago  8 %  117 MiB  3 min ago  n1    "
                                + address
                                + "\n");
    }

    @Test
    void ended_sessions_are_shown_when_asked_for_with_the_reason() throws Exception {
        server.fixture.agent.end(startSession("ada", "default"), new End.Stopped("ben\u001b[31m"));
        assertThat(run("sessions")).isZero();
        assertThat(output()).startsWith("No sessions.");
        assertThat(run("sessions", "--ended")).isZero();
        assertThat(output()).contains("stopped by ben?[31m").doesNotContain("\u001b");
    }

    @Test
    void administrators_see_all_sessions_with_their_owners() throws Exception {
        startSession("ben", "default");
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("sessions", "--all")).isZero();
        assertThat(output()).contains("OWNER").contains("ben");
    }

    @Test
    void uses_color_on_a_terminal_unless_no_color_is_set() throws Exception {
        startSession("ada", "default");
        terminal = true;
        environment.put("TERM", "xterm");
        run("sessions");
        assertThat(output()).contains("\u001b[33mreserved\u001b[0m");
        out.reset();
        environment.put("NO_COLOR", "1");
        run("sessions");
        assertThat(output()).doesNotContain("\u001b");
    }

    @Test
    void watching_shows_changes_as_they_come() throws Exception {
        SessionId id = startSession("ada", "default");
        CompletableFuture<Integer> watching = CompletableFuture.supplyAsync(() -> run("sessions", "--watch", "--json"));
        Await.until("the first look", () -> output().contains("\"state\":\"reserved\""));
        server.fixture.agent.ready(id);
        Await.until("the change", () -> output().contains("\"state\":\"ready\""));
        server.close();
        assertThat(watching.get()).isNotZero();
    }

    // Starting sessions

    @Test
    void a_start_shows_its_stages_and_prints_the_address_alone() throws Exception {
        CompletableFuture<Integer> starting = CompletableFuture.supplyAsync(() -> run("start", "faithful"));
        Await.until("the session is there", () -> errors().contains("Reserved resources for the session."));
        SessionId id = onlySession();
        server.fixture.agent.advanceTo(id, Stage.QUEUED, 2);
        Await.until("queued", () -> errors().contains("2 sessions are ahead"));
        server.fixture.agent.advanceTo(id, Stage.ANSWERING, 0);
        Await.until("answering", () -> errors().contains("Waiting for the app to respond"));
        server.fixture.agent.ready(id);
        assertThat(starting.get()).isZero();
        assertThat(output()).isEqualTo(server.url().replace("localhost", id + ".localhost") + "/\n");
    }

    @Test
    void a_wait_for_an_engine_is_shown_and_outlasts_the_event_stream() throws Exception {
        CompletableFuture<Integer> starting = CompletableFuture.supplyAsync(() -> run("start", "faithful"));
        Await.until("the session exists", () -> errors().contains("Reserved resources for the session."));
        SessionId id = onlySession();
        server.fixture.agent.waitForEngine(
                id,
                new QueueStatus(
                        Message.plain("All GPUs are in use."),
                        OptionalInt.of(2),
                        Optional.of(Instant.parse("2100-01-01T00:00:00Z"))));
        Await.until("the wait", () -> errors().contains("carrel stop " + id));
        assertThat(errors()).contains("All GPUs are in use. Place in the queue: 3. Estimated start: in ");
        server.fixture.agent.endFeeds();
        Await.until("the second stream", () -> errors().indexOf("All GPUs") < errors().lastIndexOf("All GPUs"));
        assertThat(run("sessions")).isZero();
        assertThat(errors()).contains(id + ": Waiting for the cluster: All GPUs");
        server.fixture.agent.ready(id);
        assertThat(starting.get()).isZero();
    }

    @Test
    void a_queued_start_shows_its_position_and_proceeds_when_there_is_capacity() throws Exception {
        server.fixture.agent.waiting = new org.carrel.domain.placement.PlacementStage.Queued(2);
        CompletableFuture<Integer> starting =
                CompletableFuture.supplyAsync(() -> run("start", "faithful", "--queue", "--on", "n2", "--no-wait"));
        Await.until("in line", () -> errors().contains("you are number 2 in line"));
        assertThat(server.fixture.agent.requests.getFirst().on()).contains(new NodeName("n2"));
        server.fixture.agent.waiting = null;
        assertThat(starting.get()).isZero();
        assertThat(server.fixture.agent.current().sessions()).hasSize(1);
        assertThat(server.fixture.agent.requests)
                .extracting(SessionRequest::ticket)
                .containsOnly(server.fixture.agent.requests.getFirst().ticket());
    }

    @Test
    void a_start_that_waits_for_an_unreachable_home_suggests_the_replica() throws Exception {
        server.fixture.agent.waiting = new org.carrel.domain.placement.PlacementStage.HomeUnavailable(
                new NodeName("n7"), Message.plain("does not answer"));
        CompletableFuture<Integer> starting =
                CompletableFuture.supplyAsync(() -> run("start", "faithful", "--queue", "--no-wait"));
        Await.until("it is said", () -> errors().contains("your files are on n7"));
        assertThat(errors())
                .contains("A replica of your home directory is on server n8")
                .contains("carrel home restore ada");
        server.fixture.agent.waiting = null;
        assertThat(starting.get()).isZero();
    }

    @Test
    void a_machine_is_drained_and_undrained_by_its_name() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("drain", "n1")).isZero();
        assertThat(output()).startsWith("n1 no longer accepts new sessions.").contains("No sessions are left.");
        assertThat(server.fixture.agent.current().nodes().getFirst().draining()).isTrue();
        assertThat(run("undrain", "n1", "--json")).isZero();
        assertThat(server.fixture.agent.current().nodes().getFirst().draining()).isFalse();
        assertThat(run("drain", "n9")).isEqualTo(4);
        assertThat(run("drain", "../x")).isEqualTo(2);
    }

    @Test
    void a_drain_names_the_users_who_have_to_wait() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("drain", "n1")).isZero();
        assertThat(output()).contains("users: ada", "automatic moves are off", "Evacuate the node.");
    }

    @Test
    void an_evacuation_succeeds_only_when_the_machine_can_be_removed() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        server.fixture.drains.left = List.of(DrainItem.of("folders", List.of("lab"), "pinned", "Move the folder."));
        assertThat(run("drain", "n1", "--evacuate")).isEqualTo(5);
        assertThat(output()).contains("n1 cannot be removed yet.", "folders: lab", "Move the folder.");
        assertThat(server.fixture.agent.current().nodes().getFirst().draining()).isTrue();
        server.fixture.drains.left = List.of();
        assertThat(run("drain", "n1", "--evacuate")).isZero();
        assertThat(output()).contains("n1 can be removed.");
    }

    @Test
    void an_evacuation_explains_its_count_of_replicas_and_when_to_forget_the_node() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("drain", "n1", "--evacuate")).isZero();
        assertThat(errors()).contains("the number of replicas left can rise");
        assertThat(output()).contains("If `carrel nodes` still lists it afterward, run: carrel forget n1");
    }

    @Test
    void an_evacuation_that_loses_its_node_says_that_the_work_continues() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        server.fixture.drains.dies = true;
        assertThat(run("drain", "n1", "--evacuate")).isEqualTo(5);
        assertThat(errors()).contains("the evacuation continues when it starts again", "connection refused");
    }

    @Test
    void a_start_that_does_not_wait_for_its_home_node_suggests_the_queue() throws Exception {
        var stage = new org.carrel.domain.placement.PlacementStage.HomeUnavailable(
                new NodeName("n7"), Message.plain("is being drained"));
        server.fixture.agent.startDelay = stage.message();
        assertThat(run("start", "faithful")).isEqualTo(5);
        assertThat(errors())
                .contains("files are on n7", "No session was started.", "--queue")
                .doesNotContain("as soon as possible");
    }

    @Test
    void launch_shows_its_progress_and_result() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("launch", "2", "site")).isZero();
        assertThat(output()).isEqualTo("n1 | installing?[2J\ncopies: 2\n");
        assertThat(run("launch", "10", "site")).isEqualTo(1);
        out.reset();
        assertThat(run("launch")).isZero();
        assertThat(output()).contains("site").contains("/service/site/");
        assertThat(run("launch", "2")).isEqualTo(2);
        assertThat(run("launch", "2", "../x")).isEqualTo(2);
        assertThat(run("launch", "-1", "site")).isEqualTo(2);
        assertThat(run("launch", "2", "faithful")).isEqualTo(4);
    }

    @Test
    void node_metadata_can_be_set_listed_and_removed() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("meta", "n1")).isZero();
        assertThat(output()).isEqualTo("n1 has no metadata.\n");
        out.reset();
        assertThat(run("meta", "n1", "rack=b2", "sum=1+1=2")).isZero();
        assertThat(output()).isEqualTo("rack=b2\nsum=1+1=2\n");
        out.reset();
        assertThat(run("meta", "n1", "--remove", "sum", "--json")).isZero();
        assertThat(output()).contains("\"rack\" : \"b2\"").doesNotContain("sum");
        assertThat(run("meta", "n1", "rack")).isEqualTo(2);
        Stream<String> tooMany = IntStream.rangeClosed(0, 64).mapToObj(n -> "key" + n + "=x");
        assertThat(run(Stream.concat(Stream.of("meta", "n1"), tooMany).toArray(String[]::new)))
                .isEqualTo(1);
        assertThat(run("meta", "n9", "a=b")).isEqualTo(4);
        assertThat(run("meta", "../x")).isEqualTo(2);
    }

    @Test
    void a_failed_start_exits_with_1_and_shows_the_cause_and_last_lines() throws Exception {
        CompletableFuture<Integer> starting = CompletableFuture.supplyAsync(() -> run("start", "faithful"));
        Await.until("the session is there", () -> errors().contains("Reserved resources for the session."));
        server.fixture.agent.end(
                onlySession(), new End.Failed(Message.plain("it crashed"), List.of("Error in library(x)")));
        assertThat(starting.get()).isEqualTo(1);
        assertThat(errors()).contains("The session failed to start: it crashed").contains("    Error in library(x)");
        assertThat(output()).isEmpty();
    }

    @Test
    void starting_twice_returns_the_existing_session() throws Exception {
        server.fixture.agent.ready(startSession("ada", "default"));
        assertThat(run("start", "faithful", "--json")).isZero();
        assertThat(json().get("id").asText()).isEqualTo(onlySession().value());
    }

    // Stopping sessions

    @Test
    void stop_asks_for_confirmation_only_on_a_terminal() throws Exception {
        SessionId id = startSession("ada", "default");
        terminal = true;
        typed = Optional.of("n");
        assertThat(run("stop", "faithful")).isEqualTo(1);
        assertThat(isLive(id)).isTrue();
        terminal = false;
        assertThat(run("stop", "faithful")).isZero();
        assertThat(isLive(id)).isFalse();
        assertThat(output()).endsWith("Stopped faithful.\n");
    }

    @Test
    void a_script_without_the_yes_option_gets_a_data_loss_warning() {
        startSession("ada", "default");
        assertThat(run("stop", "faithful")).isZero();
        assertThat(errors()).contains("Stopping ada's session faithful, started 3 min ago. Unsaved work is lost.");
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("forget", "0000000000000007", "--revoke")).isZero();
        assertThat(errors()).contains("Users have lost their sessions on node n7.");
        assertThat(run("rserve", "--end", "n1-4712")).isZero();
        assertThat(errors()).containsPattern("Unsaved results in the R process of .* have been lost\\.");
        startSession("ada", "default");
        err.reset();
        environment.put("CARREL_TOKEN", tokenOf("ada", Scope.USE));
        assertThat(run("stop", "faithful", "--yes")).isZero();
        assertThat(errors()).isEmpty();
    }

    @Test
    void a_stop_carries_its_reason() throws Exception {
        startSession("ada", "default");
        environment.put("CARREL_TOKEN", tokenOf("ada", Scope.USE));
        assertThat(run("stop", "faithful", "--json", "--reason", "Q&A is over")).isZero();
        assertThat(output()).contains("who says: Q&A is over");
    }

    @Test
    void stop_requires_a_name_if_several_sessions_match() throws Exception {
        startSession("ada", "default");
        SessionId paper = startSession("ada", "paper");
        assertThat(run("stop", "faithful")).isEqualTo(2);
        assertThat(errors()).contains("paper").contains("--name");
        assertThat(run("stop", "faithful", "--name", "paper")).isZero();
        assertThat(isLive(paper)).isFalse();
    }

    @Test
    void a_session_on_an_unreachable_node_can_be_replaced_and_is_distinct_when_it_returns() {
        SessionId old = startSession("ada", "default");
        server.fixture.agent.ready(old);
        server.fixture.agent.moveTo(old, new NodeName("n2"));
        server.fixture.agent.putMember(TestMembers.unreachable(2, FakeAgent.NOW));
        assertThat(run("sessions")).isZero();
        assertThat(output()).contains("silent").contains("n2").doesNotContain("ready");
        assertThat(errors()).contains("carrel start faithful --elsewhere");
        assertThat(run("stop", "faithful")).isEqualTo(5);
        assertThat(errors()).contains("cannot be stopped because it runs on n2, which has not responded since");
        err.reset();
        assertThat(run("start", "faithful", "--no-wait")).isEqualTo(5);
        assertThat(errors()).contains("carrel start faithful --elsewhere");
        assertThat(run("start", "faithful", "--no-wait", "--elsewhere")).isZero();

        server.fixture.agent.putMember(TestMembers.node(2, OtherNode.State.UP, 1, Metadata.NONE));
        err.reset();
        assertThat(run("sessions")).isZero();
        assertThat(errors()).contains(old + ": this session is reachable again on server n2");
        assertThat(run("stop", "faithful")).isEqualTo(2);
        assertThat(errors()).contains("default on n2 (" + old + ")").contains("Specify the session ID");
        assertThat(run("stop", old.value())).isZero();
        assertThat(run("stop", "faithful")).isZero();
    }

    // Logs

    @Test
    void logs_are_followed_until_the_end() throws Exception {
        SessionId id = startSession("ada", "default");
        server.fixture.agent.ready(id);
        server.fixture.agent.print(id, "one", "two", "three");
        CompletableFuture<Integer> following =
                CompletableFuture.supplyAsync(() -> run("logs", "faithful", "-f", "-n", "2"));
        Await.until("the last lines", () -> output().equals("two\nthree\n"));
        server.fixture.agent.print(id, "four");
        server.fixture.agent.end(id, new End.Stopped("ada"));
        assertThat(following.get()).isZero();
        assertThat(output()).isEqualTo("two\nthree\nfour\n");
    }

    @Test
    void the_owners_of_an_api_read_the_logs_of_its_processes() throws Exception {
        SessionId first = startApiProcess(1);
        startSession("ben", "default");
        assertThat(run("logs", "faithful")).isZero();
        assertThat(output()).contains("process 1");

        SessionId second = startApiProcess(2);
        assertThat(run("logs", "faithful")).isEqualTo(2);
        assertThat(errors()).contains(first.value(), second.value());
        assertThat(run("stop", second.value())).isNotZero();
        server.fixture.agent.end(second, new End.Stopped("automatic scaling"));
        assertThat(run("logs", second.value(), "-f")).isZero();
        assertThat(output()).contains("process 2");

        environment.put("CARREL_TOKEN", tokenOf("cyd", Scope.USE));
        assertThat(run("logs", "faithful")).isEqualTo(4);
        assertThat(errors()).contains("You have no session");
    }

    private SessionId startApiProcess(int number) {
        AppId app = new AppId("faithful");
        FakeAgent agent = server.fixture.agent;
        agent.published.put(app, new LogReaders(Set.of(new UserId("ada"))));
        StartResult result =
                agent.startSession(ServiceKeys.ofApiProcess(app, "one", number), new RequestId("process-" + number));
        SessionId id = ((StartResult.Granted) result).session().id();
        agent.print(id, "process " + number);
        return id;
    }

    // Tokens

    @Test
    void a_saved_token_is_private_and_is_used_by_later_commands() throws Exception {
        environment.remove("CARREL_TOKEN");
        typed = Optional.of("pw-ada");
        assertThat(run("token", "--user", "ada", "--expires", "30d", "--save")).isZero();
        Path file = home.resolve(".config/carrel/token");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(output()).doesNotContain(Files.readString(file).strip());
        assertThat(run("apps")).isZero();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(run("apps")).isZero();
        assertThat(errors()).contains("chmod 600");
    }

    @Test
    void a_wrong_password_exits_with_3_and_a_forbidden_scope_with_2() {
        typed = Optional.of("wrong");
        assertThat(run("token", "--user", "ada")).isEqualTo(3);
        typed = Optional.of("pw-ada");
        assertThat(run("token", "--user", "ada", "--scope", "admin")).isEqualTo(2);
        assertThat(run("token", "--user", "ada", "--expires", "tomorrow")).isEqualTo(2);
        assertThat(output()).isEmpty();
    }

    @Test
    void a_user_without_a_password_approves_a_token_in_the_browser() throws Exception {
        environment.remove("CARREL_TOKEN");
        CompletableFuture<Integer> exit =
                CompletableFuture.supplyAsync(() -> run("token", "--browser", "--expires", "1h"));
        Await.until("the page's address", () -> errors().contains("&expires=3600"));
        String digest = errors().replaceFirst("(?s).*/account\\?token=([^&]+)&scopes=use&.*", "$1");
        assertThat(errors()).contains("if the page shows the code " + digest.substring(0, 8) + ":");
        server.fixture.register(new UserId("ada"), Set.of(Scope.USE), Duration.ofHours(1), digest);
        assertThat(exit.get()).isZero();
        environment.put("CARREL_TOKEN", output().strip());
        assertThat(run("apps")).isZero();
    }

    @Test
    void tokens_are_listed_and_revoked() {
        assertThat(run("token", "--list")).isZero();
        assertThat(output()).contains("ID").contains("use").contains("t1");
        assertThat(run("token", "--revoke", "t1")).isZero();
        assertThat(run("apps")).isEqualTo(3);
    }

    @Test
    void tunnel_reports_errors_before_it_listens() {
        assertThat(run("tunnel", "Rserve!")).isEqualTo(2);
        assertThat(run("tunnel", "rserve", "--listen", "somewhere")).isEqualTo(2);
        assertThat(run("tunnel", "rserve", "--proxy", "socks://proxy:1")).isEqualTo(2);
        assertThat(run("tunnel", "rserve", "--ca", home.resolve("none.pem").toString()))
                .isEqualTo(1);
        assertThat(errors()).contains("none.pem");
        assertThat(run("tunnel", "rserve")).as("no such front there").isEqualTo(4);
        environment.remove("CARREL_TOKEN");
        assertThat(run("tunnel", "rserve")).isEqualTo(3);
        assertThat(errors()).contains("carrel token --save --url");
    }

    private int run(String... arguments) {
        CommandEnvironment commandEnvironment = new CommandEnvironment(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                home,
                terminal,
                InstantSource.fixed(FakeAgent.NOW.plus(Duration.ofMinutes(3))),
                () -> localSockets,
                question -> typed,
                question -> typed);
        return CarrelCommand.execute(commandEnvironment, Features.ALL.commands(), arguments);
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private JsonNode json() throws Exception {
        return Json.readTree(out.toByteArray());
    }

    private String tokenOf(String user, Scope scope) {
        return server.fixture
                .create(new UserId(user), Set.of(scope), Duration.ofDays(1))
                .token();
    }

    @Test
    void a_session_can_be_extended_unless_it_reaches_its_maximum_lifetime() {
        SessionId id = startSession("ada", "default");
        server.fixture.agent.ready(id);
        server.fixture.agent.observe(
                id, 0, new IdleVerdict.Warn("nobody has used it for 2 h", FakeAgent.NOW.plusSeconds(240)));
        assertThat(run("sessions")).isZero();
        assertThat(errors())
                .contains(id
                        + " will be stopped in 60 s: nobody has used it for 2 h. To keep the session running, run: carrel extend "
                        + id);
        assertThat(run("extend", "faithful")).isZero();
        assertThat(server.fixture.agent.extended()).containsExactly(new UserId("ada"));
        server.fixture.agent.observe(
                id, 0, new IdleVerdict.Warn("it reaches its longest life", FakeAgent.NOW.plusSeconds(240), true));
        assertThat(run("extend", "faithful")).isEqualTo(1);
        assertThat(errors()).contains("The session cannot be extended: it reaches its longest life. Save your work.");
    }

    @Test
    void a_sharing_link_can_be_created_listed_and_ended() {
        SessionId id = startSession("ada", "default");
        server.fixture.agent.ready(id);
        assertThat(run("share", "faithful", "--look", "--for", "2h", "--people", "3"))
                .isZero();
        assertThat(output()).contains("/join?code=" + id + "-");
        out.reset();
        assertThat(run("share", "faithful", "--list")).isZero();
        assertThat(output()).contains("(link)", "view", "0 of 3");
        assertThat(run("share", "faithful", "--for", "2d")).isEqualTo(2);
        assertThat(errors()).contains("minutes: must be from 1 to 1440");
        assertThat(run("share", "faithful", "--end")).isZero();
        assertThat(output()).contains("This session is not shared with anyone.");
    }

    // Quotas

    private static GroupRules perUser(int maxSessions) {
        Quota quota = new Quota(Optional.of(maxSessions), Optional.empty(), Optional.of(Duration.ofHours(10)));
        return new GroupRules(Map.of("people", new GroupRule(Optional.empty(), Optional.empty(), quota)));
    }

    @Test
    void a_user_at_the_session_limit_sees_their_sessions_and_can_replace_one() {
        server.fixture.agent.rules = perUser(1);
        SessionId old = startSession("ada", "default");
        assertThat(run("start", "faithful", "--name", "second", "--no-wait")).isEqualTo(5);
        assertThat(errors())
                .contains(
                        "you can run 1 session at a time and already have 1; stop a session",
                        "  " + old + "  faithful, started ",
                        "carrel start faithful --instead ID");
        assertThat(run("start", "faithful", "--name", "second", "--no-wait", "--instead", old.value()))
                .isZero();
        assertThat(errors()).contains("Stopping faithful (" + old + ").");
        assertThat(server.fixture
                        .agent
                        .current()
                        .session(old)
                        .orElseThrow()
                        .state()
                        .word())
                .isEqualTo("ended");
    }

    @Test
    void users_see_their_remaining_quota_and_administrators_can_grant_more() {
        server.fixture.agent.rules = perUser(2);
        server.fixture.usedThisWeek.put("ada", Duration.ofHours(9).plusMinutes(30));
        startSession("ada", "default");
        assertThat(run("quota")).isZero();
        assertThat(output())
                .containsPattern("ada +sessions +1 +2")
                .containsPattern("time this week +9:30 h +10:00 h +0:30 h left");
        assertThat(run("quota", "ben")).as("somebody else's").isEqualTo(4);
        assertThat(run("quota", "grant", "ada", "+10h")).as("for oneself").isEqualTo(3);
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        out.reset();
        assertThat(run("quota", "grant", "ada", "+10h", "+1", "--expires", "2d"))
                .isZero();
        assertThat(output())
                .containsPattern("ada +sessions +1 +3")
                .containsPattern("time this week +9:30 h +20:00 h +10:30 h left")
                .containsPattern("granted by root +\\+10:00 h \\+1 +[0-9a-f]{8}, expires in \\d+");
        String grant = output().replaceAll("(?s).*\\+1 +([0-9a-f]{8}), expires.*", "$1");
        server.fixture.usedThisWeek.put("ben", Duration.ofHours(11));
        out.reset();
        assertThat(run("quota", "--all")).isZero();
        assertThat(output().indexOf("ben")).as("who is limited first").isLessThan(output().indexOf("ada"));
        assertThat(output()).contains("used up, resets in ");
        assertThat(run("quota", "end", "ada", grant)).isZero();
        assertThat(run("quota", "end", "ada", grant)).isEqualTo(4);
        out.reset();
        assertThat(run("quota", "ada")).isZero();
        assertThat(output()).doesNotContain("granted");
        assertThat(run("quota", "grant", "ada", "10h")).isEqualTo(2);
        assertThat(run("quota", "grant", "ada", "+0")).isEqualTo(2);
    }

    private SessionId startSession(String user, String name) {
        SessionKey key = new SessionKey(new UserId(user), new AppId("faithful"), name);
        return ((StartResult.Granted) server.fixture.agent.startSession(key, new RequestId("r")))
                .session()
                .id();
    }

    private static OtherNode nodeWithVersion(String name, String version) {
        return node(name, version, 0, 0);
    }

    private static OtherNode node(String name, String version, int sessions, int asleep) {
        NodeName node = new NodeName(name);
        NodeFacts facts = new NodeFacts(
                node,
                version,
                FakeAgent.NOW,
                new Capacity(Resources.NONE, 4, 1),
                Resources.NONE,
                Optional.empty(),
                new SessionCounts(sessions, 0, 0, asleep),
                false,
                MachineReading.NONE,
                "",
                Metadata.NONE,
                List.of());
        OtherNode.Hint hint = new OtherNode.Hint(
                facts,
                new Candidate("10.0.0.2", 7443),
                Map.of(),
                Set.of(),
                List.of(),
                0,
                Map.of(),
                Set.of("agent"),
                "",
                FakeAgent.NOW);
        return new OtherNode(
                new NodeId(name.substring(1).repeat(16)),
                node,
                "10.0.0.2:7444",
                OtherNode.State.UP,
                Optional.empty(),
                Optional.of(hint));
    }

    private static OtherNode unreachableNode() {
        return new OtherNode(
                new NodeId("aaaaaaaaaaaaaaaa"),
                new NodeName("n7"),
                "10.0.0.7:7444",
                OtherNode.State.UNREACHABLE,
                Optional.empty(),
                Optional.empty());
    }

    private SessionId onlySession() {
        return server.fixture.agent.current().sessions().keySet().iterator().next();
    }

    private boolean isLive(SessionId id) {
        return server.fixture.agent.current().session(id).orElseThrow().state().isLive();
    }
}
