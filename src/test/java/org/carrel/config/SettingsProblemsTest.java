package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SourcePosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the exact messages for invalid settings: the file, line and column, the problem, and the suggested
/// correction.
class SettingsProblemsTest {
    @TempDir
    Path directory;

    private List<String> findings(String text) {
        return new SettingsFixture(directory).file(text).findings();
    }

    @Test
    void reports_all_problems_together_in_file_order() {
        assertThat(findings("""
                lisen: 127.0.0.1:80
                hosts: [r.lab.example, "http://x"]
                node:
                  capacity: {memory: lots, sessions: -1}
                drain: 30
                log: jsno
                apps:
                  Faithful: {kind: shiny}
                  faithful:
                    kind: shinny
                    idel: 1h
                    memory: 1K
                    idle: 5m
                    idle-warning: 10m
                    start-timeout: 2h
                    resume-window: 1s
                  tool:
                    command: python3 -m http.server
                upgrade-drain: 2d
                """))
                .containsExactly(
                        "carrel.yaml:1:1: error: unknown key \"lisen\"; did you mean \"listen\"?",
                        "carrel.yaml:2:24: error: hosts must be a host name without a scheme or port, such as r.lab.example, not \"http://x\"",
                        "carrel.yaml:4:22: error: node.capacity.memory must be a size such as 512M or 2G, not \"lots\"",
                        "carrel.yaml:4:38: error: node.capacity.sessions must be a whole number from 0 to 10000, not \"-1\"",
                        "carrel.yaml:5:8: error: drain must be a duration such as 90s, 30m, 1h or 2d, not \"30\"; add a unit, such as 30s, 30m or 30h",
                        "carrel.yaml:6:6: error: log must be `plain` or `json`, not \"jsno\"; did you mean \"json\"?",
                        "carrel.yaml:8:3: error: \"Faithful\" is not a valid app name; use 1 to 40 characters (a-z, 0-9, _ and -), starting with a letter or digit",
                        "carrel.yaml:10:11: error: apps.faithful.kind must be one of jupyter, rserve, rstudio, shiny, vscode, web, not \"shinny\"; did you mean \"shiny\"?",
                        "carrel.yaml:11:5: error: unknown key \"idel\" in apps.faithful; did you mean \"idle\"?",
                        "carrel.yaml:12:13: error: apps.faithful.memory must be at least 16M, not \"1K\"",
                        "carrel.yaml:14:19: error: apps.faithful.idle-warning must be shorter than `idle` (5m), not \"10m\"",
                        "carrel.yaml:15:20: error: apps.faithful.start-timeout must be from 1s to 1h, not \"2h\"",
                        "carrel.yaml:16:20: error: apps.faithful.resume-window must be from 5s to 1h, or `never`, not \"1s\"",
                        "carrel.yaml:18:5: error: apps.tool.kind is missing; set it to one of jupyter, rserve, rstudio, shiny, vscode, web",
                        "carrel.yaml:18:14: error: apps.tool.command must be a list such as [python3, -m, http.server], because the command is not run by a shell",
                        "carrel.yaml:19:16: error: upgrade-drain must be from 0s to 1d, not \"2d\"");
    }

    @Test
    void header_authentication_cannot_trust_every_address() {
        assertThat(findings("sign-in: {providers: {lab: {kind: header, from: 0.0.0.0/0}}}"))
                .containsExactly(
                        "carrel.yaml:1:49: error: sign-in.providers.lab.from must list only your proxies, because a client at a listed address can sign in as any user; use a narrow range, not \"0.0.0.0/0\"");
    }

    @Test
    void rejects_invalid_branding_and_notices() {
        assertThat(findings("""
                portal: {name: "", logo: logo.gif, color: "#ffcc00", languages: [en, de]}
                notices:
                  one: {text: {de: Wartung}, kind: loud}
                  two: {from: 2026-10-05T09:00, until: 2026-10-05T08:00}
                """))
                .containsExactly(
                        "carrel.yaml:1:16: error: portal.name must have 1 to 40 characters, not 0",
                        "carrel.yaml:1:26: error: portal.logo must be a file that ends in .svg, .png, .jpg or .webp, not \"logo.gif\"",
                        "carrel.yaml:1:43: error: portal.color is too light to read on a light background (\"#ffcc00\" has a contrast ratio below 4.5:1); the closest readable color is \"#7f6600\"",
                        "carrel.yaml:1:70: error: portal.languages must be one of en, fr, not \"de\"",
                        "carrel.yaml:3:15: error: notices.one.text has an invalid entry for \"de\"; the language must be en or fr. The text must have 1 to 400 characters",
                        "carrel.yaml:3:36: error: notices.one.kind must be `info` or `warning`, not \"loud\"",
                        "carrel.yaml:4:8: error: notices.two.text is missing; set it to the message that users should see",
                        "carrel.yaml:4:40: error: notices.two.until must be later than the time in `from`");
    }

    @Test
    void rejects_invalid_home_replica_settings() {
        assertThat(findings("homes: {replicas: {every: often, bandwidth: 1K, free-percent: 101}}"))
                .containsExactly(
                        "carrel.yaml:1:27: error: homes.replicas.every must be a duration such as 90s, 30m, 1h or 2d, not \"often\"",
                        "carrel.yaml:1:45: error: homes.replicas.bandwidth must be at least 64K, not \"1K\"",
                        "carrel.yaml:1:63: error: homes.replicas.free-percent must be a whole number from 0 to 100, not \"101\"");
    }

    @Test
    void quotas_must_be_in_range_or_unlimited() {
        assertThat(findings("""
                apps:
                  a: {kind: web, per-user: 0, sessions: many, weekly: 20}
                  b: {kind: web, service: true, weekly: 2h}
                groups:
                  students: {idle: 10s, per-usr: 1, max-life: unlimited}
                  "the staff": {weekly: 900d}
                """))
                .containsExactly(
                        "carrel.yaml:2:28: error: apps.a.per-user must be a whole number from 1 to 100000, or unlimited, not \"0\"",
                        "carrel.yaml:2:41: error: apps.a.sessions must be a whole number from 1 to 100000, or unlimited, not \"many\"",
                        "carrel.yaml:2:55: error: apps.a.weekly must be a duration such as 90s, 30m, 1h or 2d, not \"20\"; add a unit, such as 20s, 20m or 20h",
                        "carrel.yaml:3:41: error: apps.b.weekly cannot be used for a service; set the number of replicas with `carrel launch`",
                        "carrel.yaml:5:20: error: groups.students.idle must be from 1m to 366d, or never, not \"10s\"",
                        "carrel.yaml:5:25: error: unknown key \"per-usr\" in groups.students; did you mean \"per-user\"?",
                        "carrel.yaml:5:47: error: groups.students.max-life must be a duration such as 90s, 30m, 1h or 2d, not \"unlimited\"",
                        "carrel.yaml:6:16: error: groups.the staff must be a valid group name ([A-Za-z0-9_.@-]{1,64}), not \"the staff\"",
                        "carrel.yaml:6:25: error: groups.the staff.weekly must be from 1m to 60d, or unlimited, not \"900d\"");
    }

    @Test
    void warns_about_the_effect_of_an_empty_list() {
        assertThat(findings("""
                node:
                  roles: []
                apps:
                  list: {kind: web, groups: []}
                  both: {kind: web, users: [], groups: }
                  commented:
                    kind: web
                    groups:
                    # - staff
                  one: {kind: web, users: [ada], groups: []}
                  page: {kind: web, service: true, anonymous: true, groups: [staff]}
                groups: {students: }
                """))
                .containsExactly(
                        "carrel.yaml:2:10: warning: node.roles is empty, so this node has both roles, `agent` and `gateway`; for a node that only runs sessions, set it to `agent`",
                        "carrel.yaml:4:29: warning: apps.list.groups is empty, so only administrators can use the app; remove this setting to allow all signed-in users",
                        "carrel.yaml:5:28: warning: apps.both.users is empty, so only administrators can use the app; remove this setting to allow all signed-in users",
                        "carrel.yaml:5:39: warning: apps.both.groups is empty, so only administrators can use the app; remove this setting to allow all signed-in users",
                        "carrel.yaml:8:12: warning: apps.commented.groups is empty, so only administrators can use the app; remove this setting to allow all signed-in users",
                        "carrel.yaml:11:47: warning: apps.page.anonymous allows anyone to use the service, so the `users` and `groups` settings have no effect",
                        "carrel.yaml:12:19: warning: groups.students is empty, so it sets no limits for the group's members");
    }

    @Test
    void the_memory_limit_cannot_be_below_the_reservation() {
        assertThat(findings("apps: {a: {kind: web, memory-limit: 512M, memory: 1G}, b: {kind: web, memory-limit: no}}"))
                .containsExactly(
                        "carrel.yaml:1:37: error: apps.a.memory-limit must be at least as large as the `memory` setting (1G), which is the amount reserved for each session",
                        "carrel.yaml:1:85: error: apps.b.memory-limit must be a size such as 512M or 2G, not \"no\"");
    }

    @Test
    void a_low_memory_limit_needs_no_reservation() {
        assertThat(findings("apps: {a: {kind: web, memory-limit: 512M}}")).isEmpty();
    }

    @Test
    void the_cpu_limit_cannot_be_below_the_reservation() {
        assertThat(findings("apps: {a: {kind: web, cpu: 2, cpu-limit: 1}, b: {kind: web, cpu-limit: 0}}"))
                .containsExactly(
                        "carrel.yaml:1:42: error: apps.a.cpu-limit must be at least as large as the `cpu` setting, which is the number of cores reserved for each session",
                        "carrel.yaml:1:72: error: apps.b.cpu-limit must be at least 0.01 cores, not \"0\"");
    }

    @Test
    void warns_about_an_app_that_is_too_large_for_the_node() {
        assertThat(findings("apps: {a: {kind: web, cpu: 8}, b: {kind: web, memory: 9G}, c: {kind: web, cpu: 4}}"))
                .containsExactly(
                        "carrel.yaml:1:28: warning: apps.a.cpu exceeds this node's total capacity of 4.0 cores, so the app cannot start on this node",
                        "carrel.yaml:1:55: warning: apps.b.memory exceeds this node's total capacity of 7372M, so the app cannot start on this node");
    }

    @Test
    void a_pool_app_needs_a_known_pool_and_cannot_have_launch_settings() {
        assertThat(findings("""
                pools: {rstudio: {image: ami-1, type: t3.large}}
                apps:
                  a: {pool: rstudio, kind: shiny, image: r, titel: A}
                  b: {pool: rstudi, titel: B}
                """))
                .containsExactly(
                        "carrel.yaml:3:28: error: apps.a.kind cannot be used with the `pool` setting, because each user of this app gets a whole machine from the pool",
                        "carrel.yaml:3:42: error: apps.a.image cannot be used with the `pool` setting, because each user of this app gets a whole machine from the pool",
                        "carrel.yaml:4:13: warning: apps.b.pool refers to the pool \"rstudi\", which is not in this file; check that the pool is defined on another node; did you mean \"rstudio\"?",
                        "carrel.yaml:4:21: error: unknown key \"titel\" in apps.b; did you mean \"title\"?");
    }

    @Test
    void a_webhook_must_be_a_url() {
        assertThat(findings("notify: {webhook: chat.lab.example}"))
                .containsExactly(
                        "carrel.yaml:1:19: error: notify.webhook must be a URL such as https://chat.lab.example/hooks/abc, not \"chat.lab.example\"");
    }

    @Test
    void mail_needs_a_server_and_tls_for_its_password() {
        assertThat(findings("notify: {mail: [ada]}"))
                .containsExactly(
                        "carrel.yaml:1:17: error: notify.mail must be an email address such as ada@lab.example, not \"ada\"");
        assertThat(findings("notify: {mail: ada@lab.example}"))
                .containsExactly(
                        "carrel.yaml:1:16: error: notify.mail requires a mail server; add `mail: {server: smtp://mail.lab.example, from: carrel@lab.example}`");
        assertThat(findings("mail: {server: mail.lab.example, user: carrel}"))
                .containsExactly(
                        "carrel.yaml:1:7: error: mail.from is missing",
                        "carrel.yaml:1:7: error: mail.password-file is missing",
                        "carrel.yaml:1:16: error: mail.server must be a URL such as smtp://mail.lab.example:587, not \"mail.lab.example\"");
        assertThat(
                        findings(
                                "mail: {server: 'smtp://mail', from: c@lab.example, user: c, password-file: /dev/null, require-tls: false}"))
                .containsExactly(
                        "carrel.yaml:1:100: error: mail.require-tls must be true when a password is sent to the mail server");
    }

    @Test
    void the_ledger_database_url_cannot_contain_a_password() {
        assertThat(findings("""
                ledger: {keep: 7d, database: "jdbc:postgresql://db/carrel?user=a&password=b", prices: {core-hour: cheap}}
                """))
                .containsExactly(
                        "carrel.yaml:1:16: error: ledger.keep must be from 32d to 3660d, not \"7d\"",
                        "carrel.yaml:1:30: error: ledger.database must not contain a password; put the password in a file and set ledger.password-file",
                        "carrel.yaml:1:99: error: ledger.prices.core-hour must be an amount of money such as 0.04, not \"cheap\"");
        assertThat(findings("ledger: {database: mysql://db/x, password-file: nowhere}"))
                .containsExactly(
                        "carrel.yaml:1:20: error: ledger.database must be a PostgreSQL URL such as jdbc:postgresql://db.lab.example/carrel, not \"mysql://db/x\"",
                        "carrel.yaml:1:49: error: ledger.password-file refers to a file that does not exist: nowhere");
        assertThat(findings("ledger: {user: carrel}"))
                .containsExactly("carrel.yaml:1:16: error: ledger.user can only be used when ledger.database is set");
    }

    @Test
    void backups_require_a_directory_and_a_public_key() {
        assertThat(findings("backup: {recipient: age1abc, at: noon, keep: 0}"))
                .containsExactly(
                        "carrel.yaml:1:9: error: backup.to is missing; backups require a target directory (`to`) and a public key for encryption (`recipient`)",
                        "carrel.yaml:1:21: error: backup.recipient must be a public key from age-keygen (age1…), not \"age1abc\"",
                        "carrel.yaml:1:34: error: backup.at must be a time such as \"03:00\", not \"noon\"",
                        "carrel.yaml:1:46: error: backup.keep must be a whole number from 1 to 1000, not \"0\"");
    }

    @Test
    void a_host_belongs_to_one_service_and_neither_to_the_portal_nor_to_sessions() {
        assertThat(findings("""
                hosts: [r.example.org]
                sessions: {domain: "*.content.example"}
                apps:
                  a: {kind: web, service: true, host: [www.example.org, "www.example.org"]}
                  b: {kind: web, service: true, host: WWW.example.org}
                  c: {kind: web, service: true, host: r.example.org}
                  d: {kind: web, service: true, host: [x.content.example, content.example]}
                  e: {kind: web, service: true, host: [localhost, 192.168.1.7]}
                  f: {kind: web, service: true, host: "*.example.net"}
                  g: {kind: web, service: true, host: notcontent.example}
                """))
                .containsExactly(
                        "carrel.yaml:4:57: error: apps.a.host contains www.example.org twice",
                        "carrel.yaml:5:39: error: apps.b.host cannot be www.example.org, which is already used by apps.a",
                        "carrel.yaml:6:39: error: apps.c.host cannot be r.example.org, which is the portal's host name. A service with that host name could impersonate the portal; choose a different host name",
                        "carrel.yaml:7:40: error: apps.d.host cannot be x.content.example, because host names under content.example are reserved for sessions (sessions.domain); choose a name outside that domain",
                        "carrel.yaml:7:59: error: apps.d.host cannot be content.example, because host names under content.example are reserved for sessions (sessions.domain); choose a name outside that domain",
                        "carrel.yaml:8:40: error: apps.e.host cannot be localhost, which is the portal's host name. A service with that host name could impersonate the portal; choose a different host name",
                        "carrel.yaml:8:51: error: apps.e.host must be a host name, not the IP address 192.168.1.7; requests to an IP address go to the portal",
                        "carrel.yaml:9:39: error: apps.f.host must be a host name without a scheme or port, such as r.lab.example, not \"*.example.net\"");
    }

    @Test
    void a_variable_that_could_mean_two_apps_is_refused_when_it_is_used() {
        String apps = """
                apps:
                  a-b: {kind: web, memory: 100M}
                  a_b: {kind: web, memory: 100M}
                """;
        assertThat(findings(apps)).isEmpty();
        assertThat(new SettingsFixture(directory)
                        .file(apps)
                        .variable("CARREL_APPS_A_B_MEMORY", "200M")
                        .findings())
                .containsExactly(
                        "CARREL_APPS_A_B_MEMORY: error: this environment variable is ambiguous: it could mean apps.a-b.memory or apps.a_b.memory; set the value in the settings file, or with the option --apps.a-b.memory");
    }

    @Test
    void reports_invalid_cluster_settings() {
        assertThat(findings("""
                cluster:
                  name: My Lab
                  key: nowhere
                  adress: 10.0.0.1
                  address: 0.0.0.0
                  port: 0
                  peers: [n2:x, "http://n3", "10.0.0.1:70000"]
                  mdns: onn
                  strategy: sprad
                  web: {door: on, doors: ["https://n3", "wss://a@n4", "wss://"]}
                """))
                .containsExactly(
                        "carrel.yaml:2:9: error: cluster.name must have 1 to 40 characters (a-z, 0-9 and -), not \"My Lab\"",
                        "carrel.yaml:3:8: error: cluster.key refers to a directory that does not exist: nowhere; create the cluster key with `carrel init`, or copy it from another node",
                        "carrel.yaml:4:3: error: unknown key \"adress\" in cluster; did you mean \"address\"?",
                        "carrel.yaml:5:12: error: cluster.address must be an IP address of this machine that other nodes can reach, such as 192.168.1.7, not \"0.0.0.0\"",
                        "carrel.yaml:6:9: error: cluster.port must be a whole number from 1 to 65535, not \"0\"",
                        "carrel.yaml:7:11: error: cluster.peers must be a host with an optional peer port, such as 192.168.1.7:7443, not \"n2:x\"",
                        "carrel.yaml:7:17: error: cluster.peers must be a host with an optional peer port, such as 192.168.1.7:7443, not \"http://n3\"",
                        "carrel.yaml:7:30: error: cluster.peers must be a host with an optional peer port, such as 192.168.1.7:7443, not \"10.0.0.1:70000\"",
                        "carrel.yaml:8:9: error: cluster.mdns must be `auto`, `on` or `off`, not \"onn\"; did you mean \"on\"?",
                        "carrel.yaml:9:13: error: cluster.strategy must be one of fewest-sessions, pack, spread, not \"sprad\"; did you mean \"spread\"?",
                        "carrel.yaml:10:15: error: cluster.web.door must be `true` or `false`, not \"on\"",
                        "carrel.yaml:10:27: error: cluster.web.doors must be a URL of at most 500 characters, such as wss://proxy.example/n3",
                        "carrel.yaml:10:41: error: cluster.web.doors must be a URL of at most 500 characters, such as wss://proxy.example/n3",
                        "carrel.yaml:10:55: error: cluster.web.doors must be a URL of at most 500 characters, such as wss://proxy.example/n3");
    }

    @Test
    void reports_invalid_compatibility_api_settings() {
        assertThat(findings("""
                compat: shiny-proxy
                faces:
                  default-url: www.example.org
                  maat:
                    listen: 192.168.1.7:8785
                    process: /usr/lib/rstudio/rsession
                    processes-per-user: 0
                    request-live: 20s
                    request-life: 1h
                """))
                .containsExactly(
                        "carrel.yaml:1:9: error: compat must be shinyproxy, not \"shiny-proxy\"; did you mean \"shinyproxy\"?",
                        "carrel.yaml:3:16: error: faces.default-url must be a URL without `?` or `#`, such as https://www.example.org, not \"www.example.org\"",
                        "carrel.yaml:5:13: error: faces.maat.listen is reachable from other machines and has no authentication; list the allowed addresses in the `from` setting, for example `from: [192.168.1.0/24]`",
                        "carrel.yaml:6:14: error: faces.maat.process must be a process name without a path, such as rsession, not \"/usr/lib/rstudio/rsession\"",
                        "carrel.yaml:7:25: error: faces.maat.processes-per-user must be a whole number from 1 to 1000, not \"0\"",
                        "carrel.yaml:8:5: error: unknown key \"request-live\" in faces.maat; did you mean \"request-life\"?",
                        "carrel.yaml:9:19: error: faces.maat.request-life must be from 1s to 10m, not \"1h\"");
    }

    @Test
    void reports_values_of_the_wrong_type() {
        assertThat(findings("""
                node: n1
                apps: [faithful]
                drain: {a: 1}
                hosts: {a: b}
                insecure: yes
                sign-in: {file: }
                """))
                .containsExactly(
                        "carrel.yaml:1:7: error: node must be a section, not \"n1\"",
                        "carrel.yaml:2:7: error: apps must be a section, not a list",
                        "carrel.yaml:3:8: error: drain must be a single value, not a section",
                        "carrel.yaml:4:8: error: hosts must be a list, not a section",
                        "carrel.yaml:5:11: error: insecure must be `true` or `false`, not \"yes\"",
                        "carrel.yaml:6:16: error: sign-in.file has no value; remove the line to use the default");
    }

    @Test
    void rejects_duplicate_keys() {
        assertThat(findings("log: json\ndrain: 1s\nlog: plain\n"))
                .containsExactly("carrel.yaml:3:1: error: duplicate key \"log\"; it first appears on line 1");
    }

    @Test
    void tags_and_merge_keys_are_refused() {
        assertThat(findings("log: !!javax.script.ScriptEngineManager [x]\nnode:\n  <<: {name: n1}\n"))
                .contains(
                        "carrel.yaml:1:6: error: YAML tags (\"tag:yaml.org,2002:javax.script.ScriptEngineManager\") are not allowed",
                        "carrel.yaml:3:3: error: YAML merge keys (\"<<\") are not supported; repeat the settings instead");
    }

    @Test
    void reports_invalid_yaml_with_its_line() {
        assertThat(findings("listen: 127.0.0.1:80\nnode: {name: n1\ndrain: 1s\n"))
                .singleElement()
                .asString()
                .startsWith("carrel.yaml:3:6: error: invalid YAML: expected ',' or '}', but got :");
        assertThat(findings("a: 1\n\tb: 2\n"))
                .singleElement()
                .asString()
                .startsWith("carrel.yaml:2:1: error: invalid YAML: found character '\\t(TAB)'");
        assertThat(findings("log: info\nlisten:\u00a0127.0.0.1:80\ndrain: 1s\n"))
                .singleElement()
                .asString()
                .endsWith("; line 2 contains a non-breaking space, which must be replaced with a normal space");
    }

    @Test
    void the_file_must_contain_a_single_yaml_mapping() {
        assertThat(findings("log: json\n---\nlog: plain\n"))
                .containsExactly(
                        "carrel.yaml:2:1: error: a second YAML document starts here; the file can contain only one");
        assertThat(findings("- a\n"))
                .containsExactly("carrel.yaml:1:1: error: the file must contain \"key: value\" lines, not a list");
    }

    @Test
    @Timeout(10)
    void nested_aliases_do_not_blow_up() {
        StringBuilder bomb = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 60; i++) bomb.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        assertThat(findings(bomb + "hosts: *a59\n"))
                .hasSizeBetween(60, 100)
                .contains("carrel.yaml:59:6: error: hosts must contain strings, not a list");
        assertThat(findings("hosts: &a [*a]\n"))
                .containsExactly("carrel.yaml:1:12: error: the YAML alias \"*a\" is undefined or refers to itself");
    }

    @Test
    void depth_and_size_are_bounded() throws Exception {
        assertThat(findings("a: " + "[".repeat(50) + "]".repeat(50)))
                .containsExactly("carrel.yaml:1:28: error: values are nested more than 24 levels deep");
        assertThat(findings("a: [" + "x,".repeat(20_001) + "]"))
                .singleElement()
                .asString()
                .contains("the file has more than 20000 values");
        assertThat(findings("# " + "x".repeat(1 << 20)))
                .containsExactly("carrel.yaml: error: the file is larger than 1 MiB");
        Files.write(directory.resolve("carrel.yaml"), "# x\nlog: \u00e9".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(new SettingsFixture(directory).findings())
                .containsExactly("carrel.yaml:2:1: error: this line is not valid UTF-8; save the file as UTF-8");
    }

    @Test
    void plain_http_from_other_machines_must_be_allowed_explicitly() {
        assertThat(findings("hosts: [r]\nlisten: 0.0.0.0:80"))
                .singleElement()
                .asString()
                .startsWith(
                        "carrel.yaml:2:9: error: listen is reachable from other machines over plain HTTP, so passwords");
        assertThat(findings("listen: 0.0.0.0:80\ninsecure: true")).isEmpty();
        assertThat(findings("listen: 0.0.0.0:80\ntrusted-proxies: [10.1.1.1]"))
                .singleElement()
                .asString()
                .contains("warning: listen is reachable");
    }

    @Test
    void addresses_are_never_looked_up() {
        assertThat(
                        findings(
                                "listen: [example.com:80, \"::1:80\", \"1.2.3.4\", 70000]\ntrusted-proxies: [proxy, 1.2.3.4/33]"))
                .hasSize(6)
                .allMatch(line -> line.contains(" must be an address"));
    }

    @Test
    void the_content_host_has_no_other_use() {
        String host = "hosts: [r.lab.example]\nsessions: {content-host: ";
        assertThat(findings(host + "e.lab.example}")).isEmpty();
        assertThat(findings(host + "r.lab.example}")).anyMatch(line -> line.contains("an address of the portal"));
        assertThat(findings(host + "e.lab.example, domain: \"*.content.example\"}"))
                .anyMatch(line -> line.contains("cannot be used with a wildcard"));
    }

    @Test
    void a_public_suffix_is_not_a_shared_parent_domain() {
        assertThat(findings("hosts: [r.one.ac.uk]\nsessions: {domain: \"*.two.ac.uk\"}"))
                .isEmpty();
        assertThat(findings("hosts: [r.one.ac.uk]\nsessions: {domain: \"*.s.one.ac.uk\"}"))
                .anyMatch(line -> line.contains("the parent domain \"one.ac.uk\""));
    }

    @Test
    void warns_if_sessions_share_a_parent_domain_with_the_portal() {
        assertThat(findings("hosts: [r.lab.example]\nsessions: {domain: \"*.s.lab.example\"}"))
                .containsExactly("carrel.yaml:2:20: warning: sessions.domain shares the parent"
                        + " domain \"lab.example\" with the portal r.lab.example, so apps"
                        + " could set cookies for the portal; a separate domain is safer");
    }

    @Test
    void errors_in_variables_and_flags_name_their_source() {
        assertThat(new SettingsFixture(directory)
                        .variable("CARREL_DRAIN", "soon")
                        .variable("CARREL_LISTN", "x")
                        .variable("CARREL_TOKEN", "not a setting")
                        .flag("node.nam", "n1")
                        .flag("node.name", "N 1")
                        .findings())
                .containsExactlyInAnyOrder(
                        "CARREL_DRAIN: error: drain must be a duration such as 90s, 30m, 1h or 2d, not \"soon\"",
                        "CARREL_LISTN: warning: unknown setting; did you mean CARREL_LISTEN?",
                        "--node.nam: error: unknown setting; did you mean \"node.name\"?",
                        "--node.name: error: node.name must have 1 to 63 characters (a-z, 0-9 and -) and start and end with a letter or digit, not \"N 1\"");
    }

    @Test
    void ignores_the_environment_variables_of_the_cli() throws Exception {
        SettingsFixture written = new SettingsFixture(directory);
        Pattern.compile("\\$(CARREL_\\w+)")
                .matcher(Files.readString(Path.of("docs/guide/cli.md")))
                .results()
                .forEach(name -> written.variable(name.group(1), "carrel.yaml"));
        assertThat(written.findings()).isEmpty();
    }

    @Test
    void warns_about_secrets_in_session_variables() {
        assertThat(findings("apps: {a: {kind: web, env: {DB_PASSWORD: x, \"a b\": y}}}"))
                .containsExactlyInAnyOrder(
                        "carrel.yaml:1:28: warning: apps.a.env contains DB_PASSWORD, which looks like a secret; the app's users may be able to read its environment variables",
                        "carrel.yaml:1:28: error: apps.a.env contains \"a b\", which is not a valid environment variable name");
    }

    @Test
    void messages_carry_no_control_characters() {
        assertThat(findings("\"\\e[31mred\": 1\nlog: \"\\e]0;x\\a\""))
                .hasSize(2)
                .allMatch(line -> line.chars().noneMatch(c -> c < 32));
    }

    @Test
    void a_named_file_must_exist() {
        Configuration named = new SettingsFixture(directory).configuration();
        Configuration absent = new Configuration(
                Optional.of(directory.resolve("x.yaml")),
                named.environment(),
                named.flags(),
                named.schema(),
                named.defaultPaths(),
                named.machine(),
                Optional.empty());
        assertThat(absent.load().report().lines()).containsExactly(directory + "/x.yaml: error: no such file");
    }

    @Test
    void the_pretty_format_shows_the_source_line_and_column() {
        SettingsReport report = new SettingsFixture(directory)
                .file("apps:\n  a:\n    kind: web\n    idel: 1h\n")
                .configuration()
                .load()
                .report();
        assertThat(report.pretty().replace(directory + "/", "")).isEqualTo("""
                carrel.yaml:4:5: error: unknown key "idel" in apps.a; did you mean "idle"?
                    4 |     idel: 1h
                      |     ^
                """);
    }

    @Test
    void rejects_invalid_label_names_and_values() {
        assertThat(findings("""
                node:
                  labels: {gpu: "a 100", "": x, zone: b}
                """))
                .containsExactly(
                        "carrel.yaml:2:11: error: node.labels contains \"a 100\"; label names and values must have 1 to 40 characters (letters, digits, \"_\", \".\" and \"-\")",
                        "carrel.yaml:2:11: error: node.labels contains \"\"; label names and values must have 1 to 40 characters (letters, digits, \"_\", \".\" and \"-\")");
    }

    @Test
    void an_attached_rstudio_server_requires_all_its_settings() {
        assertThat(new SettingsFixture(directory).file("""
                apps:
                  a: {kind: rstudio, rserver: run/rserver.sock, secure-cookie-key: key, accounts: {"*": "*"}}
                  b: {kind: rstudio, rserver: "10.0.0.1:8787"}
                  c: {kind: rstudio, rserver: 127.0.0.1:8787, secure-cookie-key: /k, accounts: {"A da": x, ada: "-r"}}
                  d: {kind: rstudio, accounts: {ada: ada}}
                  e: {kind: web, command: [x], rserver: /s, secure-cookie-key: /k, accounts: {ada: ada}}
                  f: {kind: rstudio, rserver: 127.0.0.1:99999, secure-cookie-key: /k, accounts: {ada: ada}}
                """).findings())
                .containsExactly(
                        "carrel.yaml:2:31: error: apps.a.rserver must be the path of RStudio Server's socket (its www-socket option) or a loopback port, such as /run/rstudio-server/rserver.sock or 127.0.0.1:8787, not \"run/rserver.sock\"",
                        "carrel.yaml:2:68: error: apps.a.secure-cookie-key must be the absolute path of a file, not \"key\"",
                        "carrel.yaml:3:31: error: apps.b.rserver must be the path of RStudio Server's socket (its www-socket option) or a loopback port, such as /run/rstudio-server/rserver.sock or 127.0.0.1:8787, not \"10.0.0.1:8787\"",
                        "carrel.yaml:3:31: error: apps.b.rserver requires the setting `secure-cookie-key`. Set it to the key file that RStudio Server uses to authenticate users, usually /var/lib/rstudio-server/secure-cookie-key. The file must be the same on all nodes",
                        "carrel.yaml:3:31: error: apps.b.rserver requires the setting `accounts`, which maps users to system accounts. Example: {ada: alovelace}. To map every user to the account with the same name, use {\"*\": \"*\"}",
                        "carrel.yaml:4:80: error: apps.c.accounts contains \"A da\", which is not a valid user name",
                        "carrel.yaml:4:80: error: apps.c.accounts contains \"-r\", which is not a valid system account name",
                        "carrel.yaml:5:32: error: apps.d.accounts can only be used when `rserver` is set to the address of a running RStudio Server",
                        "carrel.yaml:6:41: error: apps.e.rserver can only be used for apps of kind rstudio that are not services",
                        "carrel.yaml:7:31: error: apps.f.rserver must be the path of RStudio Server's socket (its www-socket option) or a loopback port, such as /run/rstudio-server/rserver.sock or 127.0.0.1:8787, not \"127.0.0.1:99999\"");
    }

    @Test
    void only_sessions_accounts_accepts_a_pattern_with_a_prefix() {
        assertThat(findings("""
                sessions: {accounts: {"*": "jupyter-*"}}
                apps:
                  a: {kind: rstudio, rserver: /s, secure-cookie-key: /k, accounts: {"*": "jupyter-*"}}
                """))
                .filteredOn(line -> line.contains("error:"))
                .singleElement()
                .asString()
                .contains("apps.a.accounts cannot contain a pattern");
    }

    @Test
    void the_second_range_of_uids_must_be_above_the_gids_of_group_folders() {
        assertThat(findings("sessions: {extra-uids: 80000-120000}").toString())
                .contains("sessions.extra-uids must start at 100000", "group folders");
        assertThat(findings("sessions: {extra-uids: 200000-100000}").toString()).contains("must contain 1 to");
        assertThat(findings("sessions: {extra-uids: many}").toString()).contains("must be a range such as");
    }

    @Test
    void the_pam_service_must_be_a_file_name_and_requires_accounts() {
        assertThat(findings("sessions: {accounts: {ada: ada}, pam-service: ../su}"))
                .containsExactly(
                        "carrel.yaml:1:47: error: sessions.pam-service must be the name of a file in /etc/pam.d, such as `carrel`, not \"../su\"");
        assertThat(findings("sessions: {pam-service: carrel}"))
                .containsExactly(
                        "carrel.yaml:1:25: error: sessions.pam-service requires the setting `sessions.accounts`, which maps users to system accounts");
    }

    @Test
    void validates_visitor_and_embedding_settings() {
        assertThat(findings("""
                apps:
                  a: {kind: jupyter, visitors: true}
                  b: {kind: web, embed: "https://www.example.org", service: true}
                  c: {kind: web, visitors: 0}
                  d: {kind: web, visitors: true, embed: www.example.org}
                  e: {kind: web, visitors: true, service: true}
                """))
                .containsExactly(
                        "carrel.yaml:2:32: warning: apps.a.visitors allows anyone to run code on this node without signing in",
                        "carrel.yaml:3:25: error: apps.b.embed cannot be used for a"
                                + " service; a service controls embedding with its own HTTP headers",
                        "carrel.yaml:4:28: error: apps.c.visitors must be `true`, `false` or the number of concurrent visitors to allow, up to 10000, not \"0\"",
                        "carrel.yaml:5:41: error: apps.d.embed must contain site URLs"
                                + " such as https://www.example.org, not \"www.example.org\"",
                        "carrel.yaml:6:28: error: apps.e.visitors cannot be used for a"
                                + " service; set `anonymous: true` to allow access without signing in");
    }

    @Test
    void a_source_must_be_pinned_and_cannot_contain_a_password() {
        assertThat(findings("""
                apps:
                  a: {kind: web, source: "https://git.example.org/a.git"}
                  b: {kind: web, source: /srv/b.git, revision: main}
                  c: {kind: web, source: "https://ada:secret@git.example.org/a.git", revision: main}
                  d: {kind: web, revision: main}
                """))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .contains("apps.a.source requires `revision` to be set to a full commit ID"),
                        line -> assertThat(line).contains("apps.b.revision must be a full commit ID"),
                        line -> assertThat(line)
                                .contains("apps.c.source must be a path, or the URL")
                                .contains("with no password in the URL")
                                .doesNotContain("secret"),
                        line -> assertThat(line).contains("apps.d.revision can only be used when `source` is set"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            source: /a.git, branch: main, revision: abc | revision cannot be used with `branch`
            source: /a.tgz, branch: main | branch cannot be used with an archive
            source: /a.git, branch: "ma*" | branch must be the name of a Git branch
            source: /a.git, branch: --all | branch must be the name of a Git branch
            source: /a.git, branch: main, folder: a/../.. | folder must be a relative path
            source: /a.git, branch: main, folder: /a | folder must be a relative path
            source: /a.git, branch: main, follow: 1s | follow must be
            follow: 1m | follow can only be used when `branch` is set
            branch: main | branch can only be used when `source` is set
            """)
    void rejects_an_invalid_branch_or_folder(String settings, String message) {
        assertThat(findings("apps: {a: {kind: web, " + settings + "}}"))
                .singleElement()
                .asString()
                .contains("apps.a." + message);
    }

    @Test
    void a_quoted_line_hides_the_password_in_a_url() {
        var finding =
                new SettingsReport.Finding(SettingsReport.Severity.ERROR, new SourcePosition("f", 1, 27), "wrong");
        assertThat(new SettingsReport(List.of(finding), Map.of("f", List.of("https://ada:secret@host/a x"))).pretty())
                .endsWith("| https://***@host/a x\n      | " + " ".repeat(19) + "^\n");
    }

    @Test
    void warm_sessions_must_be_user_independent_and_within_limits() {
        assertThat(findings("""
                apps:
                  a: {kind: jupyter, warm: {min-free: 1}}
                  b: {kind: shiny, files: true, warm: {}}
                  c: {kind: web, service: true, warm: {}}
                  d: {kind: shiny, warm: {min-free: 5, max: 2}}
                  e: {kind: shiny, warm: {ttl: 1s, free: 2}}
                  f: {kind: shiny, warm: 3}
                """))
                .containsExactly(
                        "carrel.yaml:2:28: error: apps.a.warm can only be used for the app kinds shiny and"
                                + " web, because sessions of other kinds need a known user and cannot start in advance",
                        "carrel.yaml:3:39: error: apps.b.warm cannot be used with `files: true`, because"
                                + " sessions with a home directory need a known user and cannot start in advance",
                        "carrel.yaml:4:39: error: apps.c.warm cannot be used for a"
                                + " service, because a service runs permanently instead of starting for each user",
                        "carrel.yaml:5:37: error: apps.d.warm.min-free must be at most `max` (2), not \"5\"",
                        "carrel.yaml:6:32: error: apps.e.warm.ttl must be from 1m to 7d, not \"1s\"",
                        "carrel.yaml:6:36: error: unknown key \"free\" in apps.e.warm",
                        "carrel.yaml:7:26: error: apps.f.warm must be a section, not \"3\"");
    }

    @Test
    void shared_sessions_must_be_user_independent() {
        assertThat(findings("""
                apps:
                  a: {kind: jupyter, seats: 2}
                  b: {kind: shiny, files: true, seats: 2}
                  c: {kind: shiny, seats: 1001}
                  d: {kind: web, command: [serve, "{socket}", "{prefix}"], seats: 2}
                  e: {kind: jupyter, seats: 1}
                  f: {image: x, container: {volumes: ["/srv/{user}:/data"]}, seats: 2, warm: {}}
                """))
                .containsExactly(
                        "carrel.yaml:2:29: error: apps.a.seats can only be used for the app kinds shiny"
                                + " and web, because sessions of other kinds cannot be shared between users",
                        "carrel.yaml:3:40: error: apps.b.seats cannot be used with `files: true`,"
                                + " because sessions with a home directory cannot be shared between users",
                        "carrel.yaml:4:27: error: apps.c.seats must be a whole number from 1 to 1000, not \"1001\"",
                        "carrel.yaml:5:67: error: apps.d.seats cannot be used with `{prefix}` in the"
                                + " command, because each user of a shared session has a different URL path",
                        "carrel.yaml:7:69: error: apps.f.seats cannot be used when a volume contains {user},"
                                + " because the volume would be mounted before Carrel knows who the user is",
                        "carrel.yaml:7:78: error: apps.f.warm cannot be used when a volume contains {user}, because"
                                + " the volume would be mounted before Carrel knows who the user is");
    }

    @Test
    void only_shiny_apps_without_files_are_forked() {
        assertThat(findings("""
                apps:
                  a: {kind: jupyter, start: fork}
                  b: {kind: shiny, start: auto, files: true}
                  c: {kind: shiny, start: fork, service: true}
                  d: {kind: shiny, start: warm}
                """))
                .containsExactly(
                        "carrel.yaml:2:29: error: apps.a.start can be `fork` only for apps of kind shiny",
                        "carrel.yaml:3:27: error: apps.b.start cannot be `auto` with `files:"
                                + " true`, because forked sessions cannot use a user's home directory",
                        "carrel.yaml:4:27: error: apps.c.start cannot be used for a"
                                + " service, because a service runs permanently instead of starting for each user",
                        "carrel.yaml:5:27: error: apps.d.start must be `ordinary`, `auto` or `fork`, not \"warm\"");
    }

    @Test
    void a_restriction_that_would_have_no_effect_is_an_error() {
        String provider =
                "sign-in: {providers: {uni: {kind: oidc, issuer: 'https://login.lab.example', client-id: x, %s}}}";
        Map.of(
                        "allow: {}",
                        "allow is empty",
                        "allow: {domains: []}",
                        "allow.domains is empty",
                        "allow: {claims: {hd: []}}",
                        "allow.claims.hd is empty",
                        "allow: {domain: lab.example}",
                        "unknown key",
                        "allow: {domains: '@lab.example'}",
                        "without @",
                        "parameters: {nonce: x}",
                        "cannot contain nonce")
                .forEach((setting, error) -> assertThat(findings(provider.formatted(setting)))
                        .singleElement()
                        .asString()
                        .contains(error));
    }

    @Test
    void the_mail_client_secret_is_never_sent_unencrypted() {
        assertThat(
                        findings(
                                "mail: {server: smtp://localhost, from: a@lab.example, oauth: {token-url: 'http://lab.example', client-id: x}}"))
                .singleElement()
                .asString()
                .contains("must be an https:// URL");
    }

    @Test
    void the_public_url_must_be_one_that_carrel_answers() throws Exception {
        assertThat(findings("public-url: https://r.lab.example").toString()).contains("add its host name to `hosts`");
        assertThat(findings("hosts: [r.lab.example]\npublic-url: https://r.lab.example/r")
                        .toString())
                .contains("without a path");
    }
}
