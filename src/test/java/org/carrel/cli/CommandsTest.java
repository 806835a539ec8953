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
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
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
import org.carrel.feature.notices.Notice;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.session.Progress.Stage;
import org.carrel.session.SessionRequest;
import org.carrel.web.rest.ApiServer;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.Members;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands as a user types them, against the real API over real HTTP.
class CommandsTest {
    @TempDir
    Path home = Path.of("/");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();
    private ApiServer server;
    private boolean terminal;
    private List<Path> locals = List.of();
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

    // exit codes

    @Test
    void without_a_token_the_exit_code_is_3_and_the_next_step_is_said() {
        environment.remove("CARREL_TOKEN");
        assertThat(run("sessions")).isEqualTo(3);
        assertThat(errors()).contains("carrel token --save");
    }

    @Test
    void who_has_files_on_a_dead_machine_goes_on_with_the_copy() {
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
    void what_is_absent_is_4() {
        assertThat(run("start", "nothing")).isEqualTo(4);
        assertThat(run("stop", "faithful")).isEqualTo(4);
        assertThat(run("logs", "a".repeat(16))).isEqualTo(4);
    }

    @Test
    void mistyped_machines_and_users_are_4_with_the_machines_there_are() {
        server.house.agent.sees(silent());
        server.house.agent.impossible = "n1 is not the machine that was chosen";
        assertThat(run("start", "faithful", "--on", "n9")).isEqualTo(4);
        assertThat(errors()).contains("node not found; known nodes: n1, n7");
        assertThat(run("start", "faithful", "--on", "n7"))
                .as("it is known, if silent")
                .isEqualTo(5);
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        for (String[] words : new String[][] {
            {"quota", "zzz"}, {"quota", "grant", "zzz", "+2"}, {"home", "zzz"}, {"home", "move", "zzz", "n1"}
        }) assertThat(run(words)).as(String.join(" ", words)).isEqualTo(4);
        assertThat(errors()).contains("user not found: zzz");
    }

    @Test
    void commands_are_named_where_the_interface_names_resources() {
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
    void an_administrator_with_a_lesser_token_is_told_so_instead_of_shown_an_empty_list() {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.USE));
        for (String[] words : new String[][] {
            {"ledger"}, {"ledger", "--json"}, {"sessions", "--all"}, {"sessions", "--all", "--json"}, {"pools"}
        }) {
            err.reset();
            assertThat(run(words)).as(String.join(" ", words)).isEqualTo(3);
            assertThat(errors()).contains("carrel token --save --scope use,admin");
        }
        assertThat(output()).isEmpty();
        assertThat(run("ledger", "--user", "admin")).as("one's own").isZero();
    }

    @Test
    void others_see_their_own_ledger_and_can_not_list_everybodys_sessions() {
        assertThat(run("ledger")).isZero();
        assertThat(run("sessions", "--all")).isEqualTo(3);
    }

    @Test
    void a_saved_token_that_no_longer_holds_is_named() throws Exception {
        environment.remove("CARREL_TOKEN");
        Path file = Files.createDirectories(home.resolve(".config/carrel")).resolve("token");
        Files.writeString(file, "carrel_old");
        assertThat(run("apps")).isEqualTo(3);
        assertThat(errors()).contains("The token in " + file + " is not valid", "carrel token --save");
    }

    @Test
    void what_an_app_lets_choose_is_listed_and_chosen() {
        Choice size = new Choice(
                "size",
                "Size",
                Stream.of("small", "large")
                        .map(name -> new Choice.Option(name, name, Audience.EVERYBODY, AppChanges.NONE))
                        .toList());
        server.house.agent.offer(
                FakeAgent.app("desk", "Desk", Audience.EVERYBODY).offering(new Choices(List.of(size), Selection.NONE)),
                Optional.empty());
        assertThat(run("apps", "desk")).as(errors()).isZero();
        assertThat(output()).contains("size=small", "size=large", "room");
        assertThat(run("start", "desk", "--choose", "size=large", "--no-wait"))
                .as(errors())
                .isZero();
        assertThat(server.house.agent.asked.getLast().selection()).hasToString("size=large");
        assertThat(run("start", "desk", "--choose", "size=huge")).isEqualTo(2);
        assertThat(errors()).contains("valid options: small, large");
        assertThat(run("apps", "../nodes")).isEqualTo(2);
    }

    @Test
    void full_and_impossible_and_unreachable_are_5() throws Exception {
        for (String user : List.of("ben", "cyd", "dan")) begin(user, "default");
        assertThat(run("start", "faithful")).isEqualTo(5);
        assertThat(errors()).contains("all 3 places are taken");
        assertThat(run("start", "counter")).isEqualTo(5);
        assertThat(errors()).contains("install r-base-core");
        server.close();
        assertThat(run("apps")).isEqualTo(5);
        assertThat(errors()).contains("Could not connect to Carrel at " + server.url());
    }

    @Test
    void a_socket_that_is_not_there_is_5_too() {
        assertThat(run("apps", "--url", "unix:" + home.resolve("none"))).isEqualTo(5);
        assertThat(errors()).contains("Could not connect to Carrel at unix:" + home.resolve("none"));
    }

    @Test
    void a_token_file_counts_as_windows_saves_it_and_one_that_is_missing_is_named() throws Exception {
        Path file = Files.writeString(home.resolve("token"), "\uFEFF" + environment.remove("CARREL_TOKEN") + "\r\n");
        environment.put("CARREL_TOKEN_FILE", file.toString());
        assertThat(run("apps")).as(errors()).isZero();
        Files.delete(file);
        assertThat(run("apps")).isEqualTo(1);
        assertThat(errors()).contains("File not found: " + file);
    }

    @Test
    void misuse_is_2() {
        assertThat(run("start")).isEqualTo(2);
        assertThat(run("sessionz")).isEqualTo(2);
        assertThat(run("start", "faithful", "--name", "a b")).isEqualTo(2);
        assertThat(run("logs", "faithful", "-n", "0")).isEqualTo(2);
        assertThat(run("apps", "--url", "ftp://x")).isEqualTo(2);
        assertThat(run("stop", "../../nodes/n1")).isEqualTo(2);
        assertThat(errors()).contains("Try: carrel start --help");
    }

    @Test
    void every_command_explains_itself_with_an_example_and_the_exit_codes() {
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

    // what all users are told

    @Test
    void all_users_are_told_something_until_it_is_over_or_taken_back() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("notice", "Maintenance at 18:00", "--until", "2099-10-09T20:00", "--warning"))
                .isZero();
        assertThat(output()).contains("The notice is now shown to all users (until 2099-10-09T20:00).");
        assertThat(server.house.notices.shown())
                .singleElement()
                .satisfies(notice -> assertThat(notice.kind()).isEqualTo(Notice.Kind.WARNING));
        assertThat(run("notice")).isZero();
        assertThat(output()).contains("Maintenance at 18:00 (until 2099-10-09T20:00)");
        assertThat(run("notice", "--end")).isZero();
        assertThat(server.house.notices.shown()).isEmpty();
        for (String[] wrong : new String[][] {
            {"notice", "--warning"},
            {"notice", "x", "--end"},
            {"notice", "x", "--until", "soon"},
            {"notice", "x", "--until", "2001-01-01T10:00"},
            {"notice", "x".repeat(401)}
        }) assertThat(run(wrong)).as(String.join(" ", wrong)).isEqualTo(2);
    }

    // machines that are shut out

    @Test
    void a_machine_is_shut_out_listed_and_let_in_again() {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        terminal = true;
        typed = Optional.of("n");
        String id = "0000000000000007";
        assertThat(run("forget", id, "--revoke")).isNotZero();
        assertThat(errors()).contains("The node was not removed");
        assertThat(server.house.shutOuts.present()).isEmpty();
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

    // pools

    @Test
    void pools_are_listed_and_one_is_shown_with_its_machines_and_why_they_are_there() throws Exception {
        assertThat(run("pools")).as("not an administrator").isNotZero();
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        server.house.pools.want("rstudio", new UserId("ada"));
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
        server.house.pools.others = List.of(new NodeName("n2"));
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
        server.house.pools.silent = true;
        assertThat(run("pool", "drain", "rstudio")).isEqualTo(5);
        for (String action : List.of("resize", "drain", "undrain", "retire")) {
            out.reset();
            assertThat(run("pool", action, "--help")).isZero();
            assertThat(output()).contains("Example:", "carrel pool " + action, "Exit codes:", "--json");
        }
    }

    @Test
    void nobody_loses_a_machine_without_a_question() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        server.house.pools.want("rstudio", new UserId("ada"));
        assertThat(run("pool", "retire", "rstudio", "1", "--now"))
                .as("a script")
                .isEqualTo(1);
        terminal = true;
        typed = Optional.of("n");
        assertThat(run("pool", "retire", "rstudio", "1", "--now")).isEqualTo(1);
        assertThat(errors()).contains("The machine was not terminated");
        assertThat(run("pool", "retire", "rstudio", "1")).isZero();
        assertThat(output()).contains("will be terminated when it is no longer in use");
        assertThat(server.house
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

    // usage

    @Test
    void the_ledger_is_a_table_or_a_file_for_spreadsheets() throws Exception {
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
    void days_of_the_ledger_are_the_servers_also_far_away() throws Exception {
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

    // connections

    @Test
    void connections_to_rserve_are_listed_and_one_is_ended_by_who_names_it() throws Exception {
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

    // apps

    @Test
    void apps_are_a_table() {
        assertThat(run("apps")).isZero();
        assertThat(output()).isEqualTo("""
                        APP       KIND   TITLE         USUAL START  STATE
                        faithful  shiny  Old Faithful  0.8 s        can be started
                        counter   shiny  Counter       -            R is missing; install r-base-core
                        """);
    }

    @Test
    void apps_are_json_for_programs() throws Exception {
        assertThat(run("apps", "--json")).isZero();
        assertThat(json().at("/items/0/id").asText()).isEqualTo("faithful");
    }

    // nodes

    @Test
    void nodes_are_hosts_of_ansible_with_a_group_for_each_state() throws Exception {
        server.house.agent.sees(silent());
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
        server.house.agent.sees(reporting("n2", "0.2.0 (1a2b3c4d)"));
        server.house.agent.sees(reporting("n3", "0.1.0-SNAPSHOT"));
        server.house.agent.sees(silent());
        assertThat(run("nodes")).isZero();
        assertThat(output())
                .containsPattern("(?m)^NODE .* VERSION$")
                .containsPattern("(?m)^n2 .*  0\\.2\\.0 \\(1a2b3c4d\\)$")
                .containsPattern("(?m)^n3 .*  0\\.1\\.0-SNAPSHOT$")
                .containsPattern("(?m)^n7 .*  -$");
        out.reset();
        assertThat(run("nodes", "--json")).isZero();
        assertThat(json().at("/items/1/version").asText()).isEqualTo("0.2.0");
        assertThat(json().at("/items/1/commit").asText()).isEqualTo("1a2b3c4d");
        assertThat(json().at("/items/2").has("commit")).isFalse();
    }

    @Test
    void a_partial_node_list_says_so_in_every_format() throws Exception {
        assertThat(run("nodes")).isZero();
        assertThat(err.toString()).isEmpty();
        server.house.agent.misses(new NodeName("n2"));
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
    void an_inventory_is_printed_for_a_file() {
        server.house.agent.sees(silent());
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

    // sessions

    @Test
    void sessions_are_a_table_with_times_in_words() throws Exception {
        SessionId id = begin("ada", "default");
        server.house.agent.ready(id);
        server.house.agent.observe(id, 7.5, new IdleVerdict.Keep("in use", FakeAgent.NOW.plusSeconds(60)));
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
        server.house.agent.end(begin("ada", "default"), new End.Stopped("ben\u001b[31m"));
        assertThat(run("sessions")).isZero();
        assertThat(output()).startsWith("No sessions.");
        assertThat(run("sessions", "--ended")).isZero();
        assertThat(output()).contains("stopped by ben?[31m").doesNotContain("\u001b");
    }

    @Test
    void administrators_see_everybodys_with_owners() throws Exception {
        begin("ben", "default");
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("sessions", "--all")).isZero();
        assertThat(output()).contains("OWNER").contains("ben");
    }

    @Test
    void colours_are_for_terminals_and_not_for_those_who_want_none() throws Exception {
        begin("ada", "default");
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
        SessionId id = begin("ada", "default");
        CompletableFuture<Integer> watching = CompletableFuture.supplyAsync(() -> run("sessions", "--watch", "--json"));
        Await.until("the first look", () -> output().contains("\"state\":\"reserved\""));
        server.house.agent.ready(id);
        Await.until("the change", () -> output().contains("\"state\":\"ready\""));
        server.close();
        assertThat(watching.get()).isNotZero();
    }

    // start

    @Test
    void a_start_shows_its_stages_and_prints_the_address_alone() throws Exception {
        CompletableFuture<Integer> starting = CompletableFuture.supplyAsync(() -> run("start", "faithful"));
        Await.until("the session is there", () -> errors().contains("Reserved resources for the session."));
        SessionId id = only();
        server.house.agent.reach(id, Stage.QUEUED, 2);
        Await.until("queued", () -> errors().contains("2 sessions are ahead"));
        server.house.agent.reach(id, Stage.ANSWERING, 0);
        Await.until("answering", () -> errors().contains("Waiting for the app to respond"));
        server.house.agent.ready(id);
        assertThat(starting.get()).isZero();
        assertThat(output()).isEqualTo(server.url().replace("localhost", id + ".localhost") + "/\n");
    }

    @Test
    void who_queues_is_told_the_place_and_starts_when_there_is_room() throws Exception {
        server.house.agent.waiting = new org.carrel.domain.placement.PlacementStage.InLine(2);
        CompletableFuture<Integer> starting =
                CompletableFuture.supplyAsync(() -> run("start", "faithful", "--queue", "--on", "n2", "--no-wait"));
        Await.until("in line", () -> errors().contains("you are number 2 in line"));
        assertThat(server.house.agent.asked.getFirst().on()).contains(new NodeName("n2"));
        server.house.agent.waiting = null;
        assertThat(starting.get()).isZero();
        assertThat(server.house.agent.current().sessions()).hasSize(1);
        assertThat(server.house.agent.asked)
                .extracting(SessionRequest::ticket)
                .containsOnly(server.house.agent.asked.getFirst().ticket());
    }

    @Test
    void who_waits_for_files_on_a_dead_machine_is_led_to_their_copy() throws Exception {
        server.house.agent.waiting =
                new org.carrel.domain.placement.PlacementStage.HomeAway(new NodeName("n7"), "does not answer");
        CompletableFuture<Integer> starting =
                CompletableFuture.supplyAsync(() -> run("start", "faithful", "--queue", "--no-wait"));
        Await.until("it is said", () -> errors().contains("your files are on n7"));
        assertThat(errors())
                .contains("A replica of your home directory is on server n8")
                .contains("carrel home restore ada");
        server.house.agent.waiting = null;
        assertThat(starting.get()).isZero();
    }

    @Test
    void a_machine_is_drained_and_undrained_by_its_name() throws Exception {
        environment.put("CARREL_TOKEN", tokenOf("admin", Scope.ADMIN));
        assertThat(run("drain", "n1")).isZero();
        assertThat(output()).startsWith("n1 no longer accepts new sessions.").contains("No sessions are left.");
        assertThat(server.house.agent.current().nodes().getFirst().draining()).isTrue();
        assertThat(run("undrain", "n1", "--json")).isZero();
        assertThat(server.house.agent.current().nodes().getFirst().draining()).isFalse();
        assertThat(run("drain", "n9")).isEqualTo(4);
        assertThat(run("drain", "../x")).isEqualTo(2);
    }

    @Test
    void a_launch_shows_what_happens_and_ends_with_how_it_went() throws Exception {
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
    void what_a_machine_remembers_is_set_listed_and_removed() throws Exception {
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
    void a_start_that_fails_is_1_with_cause_and_last_lines() throws Exception {
        CompletableFuture<Integer> starting = CompletableFuture.supplyAsync(() -> run("start", "faithful"));
        Await.until("the session is there", () -> errors().contains("Reserved resources for the session."));
        server.house.agent.end(only(), new End.Failed("it crashed", List.of("Error in library(x)")));
        assertThat(starting.get()).isEqualTo(1);
        assertThat(errors()).contains("The session failed to start: it crashed").contains("    Error in library(x)");
        assertThat(output()).isEmpty();
    }

    @Test
    void starting_twice_returns_to_the_session() throws Exception {
        server.house.agent.ready(begin("ada", "default"));
        assertThat(run("start", "faithful", "--json")).isZero();
        assertThat(json().get("id").asText()).isEqualTo(only().value());
    }

    // stop

    @Test
    void stopping_asks_a_person_and_not_a_script() throws Exception {
        SessionId id = begin("ada", "default");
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
    void a_script_that_does_not_say_yes_is_told_what_was_lost() {
        begin("ada", "default");
        assertThat(run("stop", "faithful")).isZero();
        assertThat(errors()).contains("Stopping ada's session faithful, started 3 min ago. Unsaved work is lost.");
        environment.put("CARREL_TOKEN", tokenOf("root", Scope.ADMIN));
        assertThat(run("forget", "0000000000000007", "--revoke")).isZero();
        assertThat(errors()).contains("Users have lost their sessions on node n7.");
        assertThat(run("rserve", "--end", "n1-4712")).isZero();
        assertThat(errors()).containsPattern("Unsaved results in the R process of .* have been lost\\.");
        begin("ada", "default");
        err.reset();
        environment.put("CARREL_TOKEN", tokenOf("ada", Scope.USE));
        assertThat(run("stop", "faithful", "--yes")).isZero();
        assertThat(errors()).isEmpty();
    }

    @Test
    void a_stop_carries_its_reason() throws Exception {
        begin("ada", "default");
        environment.put("CARREL_TOKEN", tokenOf("ada", Scope.USE));
        assertThat(run("stop", "faithful", "--json", "--reason", "Q&A is over")).isZero();
        assertThat(output()).contains("who says: Q&A is over");
    }

    @Test
    void of_several_sessions_one_must_be_chosen() throws Exception {
        begin("ada", "default");
        SessionId paper = begin("ada", "paper");
        assertThat(run("stop", "faithful")).isEqualTo(2);
        assertThat(errors()).contains("paper").contains("--name");
        assertThat(run("stop", "faithful", "--name", "paper")).isZero();
        assertThat(isLive(paper)).isFalse();
    }

    @Test
    void a_session_on_a_silent_machine_is_begun_anew_elsewhere_and_told_apart_when_it_is_back() {
        SessionId old = begin("ada", "default");
        server.house.agent.ready(old);
        server.house.agent.runsAt(old, new NodeName("n2"));
        server.house.agent.sees(Members.silent(2, FakeAgent.NOW));
        assertThat(run("sessions")).isZero();
        assertThat(output()).contains("silent").contains("n2").doesNotContain("ready");
        assertThat(errors()).contains("carrel start faithful --elsewhere");
        assertThat(run("stop", "faithful")).isEqualTo(5);
        assertThat(errors()).contains("cannot be stopped because it runs on n2, which has not responded since");
        err.reset();
        assertThat(run("start", "faithful", "--no-wait")).isEqualTo(5);
        assertThat(errors()).contains("carrel start faithful --elsewhere");
        assertThat(run("start", "faithful", "--no-wait", "--elsewhere")).isZero();

        server.house.agent.sees(Members.node(2, OtherNode.State.UP, 1, Metadata.NONE));
        err.reset();
        assertThat(run("sessions")).isZero();
        assertThat(errors()).contains(old + ": this session is reachable again on server n2");
        assertThat(run("stop", "faithful")).isEqualTo(2);
        assertThat(errors()).contains("default on n2 (" + old + ")").contains("Specify the session ID");
        assertThat(run("stop", old.value())).isZero();
        assertThat(run("stop", "faithful")).isZero();
    }

    // logs

    @Test
    void logs_are_followed_until_the_end() throws Exception {
        SessionId id = begin("ada", "default");
        server.house.agent.ready(id);
        server.house.agent.print(id, "one", "two", "three");
        CompletableFuture<Integer> following =
                CompletableFuture.supplyAsync(() -> run("logs", "faithful", "-f", "-n", "2"));
        Await.until("the last lines", () -> output().equals("two\nthree\n"));
        server.house.agent.print(id, "four");
        server.house.agent.end(id, new End.Stopped("ada"));
        assertThat(following.get()).isZero();
        assertThat(output()).isEqualTo("two\nthree\nfour\n");
    }

    @Test
    void what_is_new_in_a_log_is_found_after_rotation_too() {
        assertThat(LogsCommand.newIn(List.of("a", "b", "c"), List.of("a", "b"))).containsExactly("c");
        assertThat(LogsCommand.newIn(List.of("b", "c", "d"), List.of("a", "b", "c")))
                .containsExactly("d");
        assertThat(LogsCommand.newIn(List.of("a", "a", "a"), List.of("a", "a"))).containsExactly("a");
        assertThat(LogsCommand.newIn(List.of("x"), List.of("a", "b"))).containsExactly("x");
        assertThat(LogsCommand.newIn(List.of("a"), List.of("a"))).isEmpty();
    }

    // token

    @Test
    void a_token_is_saved_for_its_owner_alone_and_used_from_then_on() throws Exception {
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
    void a_wrong_password_is_3_and_a_scope_beyond_the_user_2() {
        typed = Optional.of("wrong");
        assertThat(run("token", "--user", "ada")).isEqualTo(3);
        typed = Optional.of("pw-ada");
        assertThat(run("token", "--user", "ada", "--scope", "admin")).isEqualTo(2);
        assertThat(run("token", "--user", "ada", "--expires", "tomorrow")).isEqualTo(2);
        assertThat(output()).isEmpty();
    }

    @Test
    void who_has_no_password_here_says_yes_on_a_page() throws Exception {
        environment.remove("CARREL_TOKEN");
        CompletableFuture<Integer> exit =
                CompletableFuture.supplyAsync(() -> run("token", "--browser", "--expires", "1h"));
        Await.until("the page's address", () -> errors().contains("&expires=3600"));
        String digest = errors().replaceFirst("(?s).*/account\\?token=([^&]+)&scopes=use&.*", "$1");
        assertThat(errors()).contains("if the page shows the code " + digest.substring(0, 8) + ":");
        server.house.take(new UserId("ada"), Set.of(Scope.USE), Duration.ofHours(1), digest);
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
    void a_tunnel_that_can_t_be_says_why_before_it_listens() {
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

    private int run(String... words) {
        CommandEnvironment commandEnvironment = new CommandEnvironment(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                home,
                terminal,
                InstantSource.fixed(FakeAgent.NOW.plus(Duration.ofMinutes(3))),
                () -> locals,
                question -> typed,
                question -> typed);
        return CarrelCommand.execute(commandEnvironment, Map.of(), words);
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
        return server.house
                .make(new UserId(user), Set.of(scope), Duration.ofDays(1))
                .token();
    }

    @Test
    void who_is_warned_can_keep_a_session_running_unless_its_life_ends() {
        SessionId id = begin("ada", "default");
        server.house.agent.ready(id);
        server.house.agent.observe(
                id, 0, new IdleVerdict.Warn("nobody has used it for 2 h", FakeAgent.NOW.plusSeconds(240)));
        assertThat(run("sessions")).isZero();
        assertThat(errors())
                .contains(id
                        + " will be stopped in 60 s: nobody has used it for 2 h. To keep the session running, run: carrel extend "
                        + id);
        assertThat(run("extend", "faithful")).isZero();
        assertThat(server.house.agent.extended()).containsExactly(new UserId("ada"));
        server.house.agent.observe(
                id, 0, new IdleVerdict.Warn("it reaches its longest life", FakeAgent.NOW.plusSeconds(240), true));
        assertThat(run("extend", "faithful")).isEqualTo(1);
        assertThat(errors()).contains("The session cannot be extended: it reaches its longest life. Save your work.");
    }

    @Test
    void a_link_into_ones_session_is_made_listed_and_ended() {
        SessionId id = begin("ada", "default");
        server.house.agent.ready(id);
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

    // quotas

    private static GroupRules perUser(int most) {
        Quota quota = new Quota(Optional.of(most), Optional.empty(), Optional.of(Duration.ofHours(10)));
        return new GroupRules(Map.of("people", new GroupRule(Optional.empty(), Optional.empty(), quota)));
    }

    @Test
    void who_has_all_sessions_is_shown_them_and_can_end_one_instead() {
        server.house.agent.rules = perUser(1);
        SessionId old = begin("ada", "default");
        assertThat(run("start", "faithful", "--name", "second", "--no-wait")).isEqualTo(5);
        assertThat(errors())
                .contains(
                        "you can run 1 session at a time and already have 1; stop a session",
                        "  " + old + "  faithful, started ",
                        "carrel start faithful --instead ID");
        assertThat(run("start", "faithful", "--name", "second", "--no-wait", "--instead", old.value()))
                .isZero();
        assertThat(errors()).contains("Stopping faithful (" + old + ").");
        assertThat(server.house
                        .agent
                        .current()
                        .session(old)
                        .orElseThrow()
                        .state()
                        .word())
                .isEqualTo("ended");
    }

    @Test
    void everybody_sees_what_is_left_and_administrators_give_more_for_a_time() {
        server.house.agent.rules = perUser(2);
        server.house.used.put("ada", Duration.ofHours(9).plusMinutes(30));
        begin("ada", "default");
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
        server.house.used.put("ben", Duration.ofHours(11));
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

    private SessionId begin(String user, String name) {
        SessionKey key = new SessionKey(new UserId(user), new AppId("faithful"), name);
        return ((Begun.Granted) server.house.agent.begin(key, new RequestId("r")))
                .session()
                .id();
    }

    private static OtherNode reporting(String name, String version) {
        NodeName node = new NodeName(name);
        NodeFacts facts = new NodeFacts(
                node,
                version,
                FakeAgent.NOW,
                new Capacity(Resources.NONE, 4, 1),
                Resources.NONE,
                0,
                0,
                0,
                false,
                0,
                0,
                0,
                0,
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

    private static OtherNode silent() {
        return new OtherNode(
                new NodeId("aaaaaaaaaaaaaaaa"),
                new NodeName("n7"),
                "10.0.0.7:7444",
                OtherNode.State.UNREACHABLE,
                Optional.empty(),
                Optional.empty());
    }

    private SessionId only() {
        return server.house.agent.current().sessions().keySet().iterator().next();
    }

    private boolean isLive(SessionId id) {
        return server.house.agent.current().session(id).orElseThrow().state().isLive();
    }
}
