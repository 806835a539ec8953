package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.mail.MailSettings;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings.Limits;
import org.carrel.config.Settings.Listen;
import org.carrel.config.Settings.LogFormat;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Quota;
import org.carrel.domain.app.Service;
import org.carrel.domain.app.Source;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.placement.PlacementStrategy;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UidRange;
import org.carrel.domain.user.UserId;
import org.carrel.domain.visitor.VisitorLimits;
import org.carrel.feature.acme.AcmeSettings;
import org.carrel.feature.alerts.NotifySettings;
import org.carrel.feature.alerts.WebhookFormat;
import org.carrel.feature.backup.service.BackupSettings;
import org.carrel.feature.compat.CompatibilitySettings;
import org.carrel.feature.compat.maat.MaatSettings;
import org.carrel.feature.courses.teaching.TeachingSettings;
import org.carrel.feature.environments.EnvironmentsFeature;
import org.carrel.feature.folders.FoldersSection;
import org.carrel.feature.homes.MoveSettings;
import org.carrel.feature.homes.ReplicaSettings;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.notices.Notice;
import org.carrel.feature.notices.NoticeReader;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.publishing.model.ApiRules;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.schedules.ScheduleLimits;
import org.carrel.feature.publishing.service.PublishingReader;
import org.carrel.feature.quotas.disk.DiskLimits;
import org.carrel.feature.quotas.disk.GroupDiskLimits;
import org.carrel.feature.usage.LedgerSettings;
import org.carrel.main.Features;
import org.carrel.server.Feature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the defaults, the mapping of every key, and the precedence of file, environment and flags.
/// `SettingsProblemsTest` covers invalid settings.
class SettingsTest {
    private static final String COMMIT = "0123456789abcdef0123456789abcdef01234567";
    private static final String RECIPIENT = "age1s5xapqc6hgdvpvtat295mlsekuycmqjm8gd0wpsmld6lpdxx0apq87tfsn";

    @TempDir
    Path directory;

    private SettingsFixture fixture() {
        return new SettingsFixture(directory);
    }

    /// Removes the sections of the engines. Their types are private to their features, whose tests check the values.
    private static Settings withoutEngineSections(Settings all) {
        Map<SettingsSection<?>, Object> sections = new HashMap<>(all.sections());
        for (Feature feature : Features.ALL)
            if (feature.engine().isPresent()) feature.settings().forEach(sections::remove);
        return new Settings(
                all.http(),
                all.signIn(),
                all.node(),
                all.cluster(),
                all.storage(),
                all.sessions(),
                all.operations(),
                all.catalog(),
                all.defaults(),
                sections);
    }

    @Test
    void without_a_file_everything_has_a_default() {
        assertThat(withoutEngineSections(fixture().settings()))
                .isEqualTo(new Settings(
                                new Settings.Http(
                                        List.of(new Listen("127.0.0.1", 8080)),
                                        List.of(),
                                        Optional.empty(),
                                        Optional.of("localhost"),
                                        Optional.empty(),
                                        false,
                                        Optional.empty(),
                                        List.of(),
                                        Limits.DEFAULT),
                                new Settings.SignIn(directory.resolve("users"), List.of()),
                                new Settings.Node(
                                        new NodeName("lab-1"),
                                        new Capacity(new Resources(4000, (8L << 30) / 10 * 9), 100, 4)
                                                .withOvercommit(true)),
                                new ClusterSettings(
                                        "carrel",
                                        directory.resolve("key"),
                                        Optional.empty(),
                                        7443,
                                        7444,
                                        List.of(),
                                        Optional.empty(),
                                        ClusterSettings.Mdns.AUTO,
                                        PlacementStrategy.SPREAD),
                                new Settings.Storage(
                                        directory.resolve("apps"),
                                        directory.resolve("state"),
                                        Path.of("/run/test"),
                                        Optional.empty()),
                                new Settings.Sessions(
                                        SystemAccountMapping.NONE,
                                        Optional.empty(),
                                        SessionLogSettings.DEFAULT,
                                        true,
                                        true,
                                        true,
                                        true,
                                        Optional.empty(),
                                        true,
                                        Settings.ProxySharing.ANONYMOUS),
                                new Settings.Operations(
                                        Duration.ofSeconds(30), Duration.ofHours(1), LogFormat.PLAIN, Optional.empty()),
                                new Settings.Catalog(List.of(), List.of(), GroupRules.NONE, Branding.DEFAULT),
                                Defaults.LATEST,
                                Map.of())
                        .with(CompatibilitySettings.SECTION, CompatibilitySettings.NONE)
                        .with(
                                TeachingSettings.SECTION,
                                new TeachingSettings(Audience.only(Set.of(), Set.of()), Optional.empty(), true))
                        .with(AcmeSettings.SECTION, Optional.empty())
                        .with(InsideSettings.SECTION, InsideSettings.DEFAULT)
                        .with(PoolSettings.SECTION, List.of())
                        .with(MoveSettings.SECTION, true)
                        .with(ReplicaSettings.SECTION, Optional.of(ReplicaLimits.DEFAULT))
                        .with(
                                DiskLimits.SECTION,
                                new DiskLimits(
                                        GroupRule.UNLIMITED_DISK, Map.of(), GroupRules.NONE, GroupDiskLimits.NONE))
                        .with(LedgerSettings.SECTION, LedgerSettings.DEFAULT)
                        .with(NotifySettings.SECTION, NotifySettings.NONE)
                        .with(BackupSettings.SECTION, Optional.empty())
                        .with(EnvironmentsFeature.TRUSTED, Audience.only(Set.of(), Set.of()))
                        .with(PublishingReader.SECTION, PublishingRules.DEFAULT)
                        .with(ScheduleLimits.SECTION, ScheduleLimits.DEFAULT)
                        .with(FoldersSection.SECTION, List.of())
                        .with(NoticeReader.SECTION, List.of()));
    }

    @Test
    void omitting_a_role_disables_its_features() {
        Settings gateway = fixture().file("node: {roles: gateway}\n").settings();
        assertThat(gateway.node().capacity().sessions()).isZero();
        Settings agent =
                fixture().file("listen: 0.0.0.0:9090\nnode: {roles: [agent]}\n").settings();
        assertThat(agent.http().listen()).containsExactly(new Listen("127.0.0.1", 9090));
        assertThat(agent.node().capacity().sessions()).isEqualTo(100);
    }

    @Test
    void an_empty_audience_restricts_the_app_to_administrators() {
        Settings settings = fixture().file("""
                pools: {desks: {image: ami-1, type: t3.large}}
                apps:
                  list: {kind: web, groups: []}
                  user: {kind: web, users: }
                  served: {kind: web, service: true, users: []}
                  desk: {pool: desks, groups: []}
                """).settings();
        Audience administrators = new Audience(Set.of(), Set.of("admin"));
        assertThat(settings.catalog().apps()).extracting(App::audience).containsOnly(administrators);
        assertThat(settings.catalog().machines())
                .extracting(MachineApp::audience)
                .containsOnly(administrators);
    }

    @Test
    void a_node_whose_roles_were_emptied_has_both() {
        assertThat(fixture().file("node: {roles: []}").settings().node().roles())
                .containsExactlyInAnyOrder(Role.values());
    }

    @Test
    void a_sessions_limits_can_exceed_its_reservation() {
        List<App> apps = fixture().file("""
                apps:
                  a: {kind: web, memory: 100M, memory-limit: 2G, cpu-limit: 1.5, seats: 2}
                  b: {kind: web, memory: 100M, memory-limit: unlimited}
                  c: {kind: web, memory: 100M}
                """).settings().catalog().apps();
        assertThat(apps).extracting(app -> app.demand().memoryBytes()).containsOnly(100L << 20);
        assertThat(apps).extracting(app -> app.limits().memoryBytes()).containsExactly(2L << 30, 0L, 100L << 20);
        assertThat(apps).extracting(app -> app.limits().cpuMillis()).containsExactly(1500, 0, 0);
    }

    @Test
    void an_empty_file_is_equivalent_to_no_file() {
        Settings none = fixture().settings();
        assertThat(fixture().file("# nothing yet\n").settings()).isEqualTo(none);
    }

    @Test
    void reads_every_key() throws Exception {
        Files.createDirectory(directory.resolve("keys"));
        Files.createDirectory(directory.resolve("users-files"));
        Settings settings = fixture().file("""
                listen: ["0.0.0.0:80", "[::1]:8081"]
                hosts: [R.lab.example, r2]
                public-url: https://r.lab.example:8443/
                sessions: {domain: "*.r-content.test", logs: 30d, syslog: true, accounts: {ada: alovelace, "*": "*"}, pam-service: login, extra-uids: 200000-200009}
                sign-in:
                  file: people
                  providers:
                    uni: {kind: oidc, issuer: "https://login.lab.example/realms/lab", client-id: carrel, client-secret-file: secret, session-tokens: true, title: University, groups: {stats: [Staff, "CN=x,DC=y"]}}
                    lab: {kind: ldap, servers: ["ldaps://ldap.lab.example"], base: "dc=lab", bind: "cn=carrel,dc=lab", password-file: keys, groups: [stats], insecure: true, ca-file: ca.pem, groups-from: "ou=groups,dc=lab", filter: "(l=Bern)", username: cn, id: nsUniqueId}
                    here: {kind: pam, service: login}
                    proxy: {kind: header, from: 127.0.0.1, sign-out: "/mellon/logout?ReturnTo=%%2F"}
                node:
                  name: n3
                  capacity: {memory: 50%%, cpu: 1.5, gpus: 2, sessions: 40, starts: 2}
                  labels: {gpu: a100, zone: 2}
                  roles: [gateway, agent]
                cluster:
                  name: lab
                  key: keys
                  address: 192.168.1.7
                  door: 7002
                  port: 7000
                  peers: [n2, "10.0.0.3:7001", "[fe80::1]:9", fe80::2]
                  peers-file: others
                  mdns: off
                  strategy: pack
                  elsewhere-after: 10m
                  allow-differences: true
                  web: {door: true, doors: ["wss://proxy.example/n3"]}
                compat: shinyproxy
                faces:
                  default-url: https://arena.example/app/
                  picluster: {original-format: true, from: [192.168.86.0/24]}
                  maat: {listen: "0.0.0.0:8786", process: rsession2, processes-per-user: 2, request-life: 20s, from: [10.0.0.0/8]}
                limits:
                  head-bytes: 8K
                  headers: 50
                  connections: 500
                  connections-per-address: 20
                  head-timeout: 5s
                  body-silence: 30s
                  keep-alive: 20s
                  connect-timeout: 2s
                  answer-silence: 10m
                  page-body: 2M
                  websocket-frame: 1M
                  log: 1M
                  disk-reserve: 1G
                  visitors: 30
                  visitors-per-address: 4
                drain: 1m
                upgrade-drain: 2h
                log: json
                insecure: true
                tls: {certificate: tls.crt, key: /etc/tls.key}
                trusted-proxies: [10.0.0.0/8, "::1"]
                apps-directory: /srv/apps
                state-directory: /srv/state
                run-directory: /run/here
                homes:
                  shared: users-files
                  automatic-moves: false
                  replicas: {every: 10m, bandwidth: 5M, free-percent: 30}
                apps:
                  faithful:
                    kind: shiny
                    path: .
                    title: Old Faithful
                    description: A geyser
                    category: Statistics
                    memory: 300M
                    cpu: 0.2
                    idle: 1h
                    idle-warning: 10m
                    terminal-idle: 3h
                    sleep: 3m
                    max-life: 2d
                    start-timeout: 90s
                    resume-window: 90s
                    users: [ada]
                    groups: [stats, "no"]
                    managers: [ben, lecturers]
                    needs: {gpu: a100}
                    files: true
                    env: {LANG: C.UTF-8, N: 5}
                  tool: {kind: web, command: [python3, -m, http.server, "{port}"], idle: never}
                  quick: {kind: shiny, start: fork, warm: {min-free: 3, max: 20, ttl: 2h, calendar: {Class: {from: 2026-10-05T09:00, until: 2026-10-05T12:00, users: 9}}}, seats: 4, per-user: 2, sessions: 30, weekly: 20h}
                  open: {kind: web, visitors: 20, embed: ["https://www.example.org"]}
                  there: {kind: web, source: "https://git.example.org/a.git", revision: %1$s, prepare: [make]}
                  desk: {pool: rstudio, groups: [staff]}
                groups:
                  students: {idle: 30m, max-life: 4h, sessions: 60, per-user: 1, weekly: 10h}
                  staff: {idle: never, per-user: unlimited, weekly: unlimited}
                notify: {webhook: "https://chat.lab.example/hooks/abc", mail: [ada@lab.example]}
                mail: {server: smtp://mail.lab.example, from: carrel@lab.example, user: carrel, password-file: keys}
                ledger:
                  keep: 90d
                  database: jdbc:postgresql://db.lab.example/carrel
                  user: carrel
                  password-file: keys
                  prices: {core-hour: 0.04, gib-hour: 1}
                portal: {name: Statistics Lab, logo: house.svg, color: "#7a1f3d", languages: [fr, en], contact: "Help desk, help@lab.example"}
                notices:
                  today: {text: {en: "Maintenance at 18:00", fr: "Entretien à 18 h"}, kind: warning, from: 2026-10-05T09:00, until: 2026-10-05T19:00}
                  r: {text: "New: R 4.5"}
                backup: {to: backups, recipient: %2$s, at: "04:30", every: 12h, keep: 3}
                publishing:
                  users: [ben]
                  groups: [staff]
                  visitors: 20
                  memory: 512M
                  memory-limit: 2G
                  max-memory: 6G
                  start-timeout: 2m
                  size: 1G
                  build-timeout: 2h
                  build-memory: 8G
                  cran: /srv/cran/
                  max-processes: 12
                  api-idle: 10m
                  pypi: https://pypi.lab.example/simple
                """.formatted(COMMIT, RECIPIENT)).settings();
        assertThat(withoutEngineSections(settings))
                .isEqualTo(new Settings(
                                new Settings.Http(
                                        List.of(new Listen("0.0.0.0", 80), new Listen("::1", 8081)),
                                        List.of("r.lab.example", "r2"),
                                        Optional.of(URI.create("https://r.lab.example:8443")),
                                        Optional.of("r-content.test"),
                                        Optional.empty(),
                                        true,
                                        Optional.of(new Settings.Tls.PemFiles(
                                                directory.resolve("tls.crt"), Path.of("/etc/tls.key"))),
                                        List.of(Settings.network("10.0.0.0/8"), Settings.network("::1")),
                                        new Limits(
                                                8 << 10,
                                                50,
                                                500,
                                                20,
                                                Duration.ofSeconds(5),
                                                Duration.ofSeconds(30),
                                                Duration.ofSeconds(20),
                                                Duration.ofSeconds(2),
                                                Duration.ofMinutes(10),
                                                2 << 20,
                                                1 << 20,
                                                1L << 20,
                                                1L << 30,
                                                new VisitorLimits(30, 4))),
                                new Settings.SignIn(
                                        directory.resolve("people"),
                                        List.of(
                                                new ProviderSettings(
                                                        new ProviderId("uni"),
                                                        "University",
                                                        new GroupMapping(Map.of("stats", Set.of("staff", "cn=x,dc=y"))),
                                                        new OidcSettings(
                                                                URI.create("https://login.lab.example/realms/lab"),
                                                                "carrel",
                                                                Optional.of(directory.resolve("secret")),
                                                                List.of("openid", "profile", "email"),
                                                                "preferred_username",
                                                                "groups",
                                                                Optional.empty(),
                                                                true,
                                                                Optional.empty(),
                                                                AllowRule.EVERYBODY,
                                                                Map.of(),
                                                                false)),
                                                new ProviderSettings(
                                                        new ProviderId("lab"),
                                                        "lab",
                                                        new GroupMapping(Map.of("stats", Set.of("stats"))),
                                                        new LdapSettings(
                                                                List.of("ldaps://ldap.lab.example"),
                                                                true,
                                                                Optional.of(directory.resolve("ca.pem")),
                                                                Optional.of("cn=carrel,dc=lab"),
                                                                Optional.of(directory.resolve("keys")),
                                                                "dc=lab",
                                                                "ou=groups,dc=lab",
                                                                Optional.of("(l=Bern)"),
                                                                Optional.of("cn"),
                                                                Optional.of("nsUniqueId"))),
                                                new ProviderSettings(
                                                        new ProviderId("here"),
                                                        "here",
                                                        GroupMapping.NONE,
                                                        new PamSettings("login")),
                                                new ProviderSettings(
                                                        new ProviderId("proxy"),
                                                        "proxy",
                                                        GroupMapping.NONE,
                                                        new HeaderSettings(
                                                                "X-Remote-User",
                                                                "X-Remote-Groups",
                                                                List.of(AddressRange.of(new byte[] {127, 0, 0, 1}, 32)),
                                                                Optional.of(
                                                                        URI.create("/mellon/logout?ReturnTo=%2F")))))),
                                new Settings.Node(
                                        new NodeName("n3"),
                                        new Capacity(new Resources(1500, 4L << 30, 2), 40, 2).withOvercommit(true),
                                        Map.of("gpu", "a100", "zone", "2"),
                                        Settings.Node.ALL_ROLES),
                                new ClusterSettings(
                                        "lab",
                                        directory.resolve("keys"),
                                        Optional.of(InetAddress.ofLiteral("192.168.1.7")),
                                        7002,
                                        7000,
                                        List.of(
                                                new Candidate("n2", 7443),
                                                new Candidate("10.0.0.3", 7001),
                                                new Candidate("fe80::1", 9),
                                                new Candidate("fe80::2", 7443)),
                                        Optional.of(directory.resolve("others")),
                                        ClusterSettings.Mdns.OFF,
                                        PlacementStrategy.PACK,
                                        new ClusterSettings.Web(true, List.of(PeerUrl.of("wss://proxy.example/n3"))),
                                        Optional.of(Duration.ofMinutes(10)),
                                        true),
                                new Settings.Storage(
                                        Path.of("/srv/apps"),
                                        Path.of("/srv/state"),
                                        Path.of("/run/here"),
                                        Optional.of(directory.resolve("users-files"))),
                                new Settings.Sessions(
                                        new SystemAccountMapping(Map.of("ada", "alovelace", "*", "*")),
                                        Optional.of("login"),
                                        new SessionLogSettings(Duration.ofDays(30), true),
                                        true,
                                        true,
                                        true,
                                        true,
                                        Optional.of(new UidRange(200_000, 200_009)),
                                        true,
                                        Settings.ProxySharing.ANONYMOUS),
                                new Settings.Operations(
                                        Duration.ofMinutes(1),
                                        Duration.ofHours(2),
                                        LogFormat.JSON,
                                        Optional.of(new MailSettings(
                                                java.net.URI.create("smtp://mail.lab.example:587"),
                                                true,
                                                new MailAddress("carrel@lab.example"),
                                                Optional.of("carrel"),
                                                Optional.of(directory.resolve("keys")),
                                                Optional.empty(),
                                                Optional.empty(),
                                                30))),
                                new Settings.Catalog(
                                        List.of(
                                                new App(
                                                        new AppId("faithful"),
                                                        new KindId("shiny"),
                                                        new App.Display(
                                                                "Old Faithful", "A geyser", Optional.of("Statistics")),
                                                        new App.Program(
                                                                Optional.of(directory.toString()),
                                                                List.of(),
                                                                Map.of("LANG", "C.UTF-8", "N", "5"),
                                                                Optional.empty()),
                                                        new Resources(200, 300L << 20),
                                                        new Audience(Set.of(new UserId("ada")), Set.of("stats", "no"))
                                                                .managedBy(Set.of("ben", "lecturers")),
                                                        new App.Timeouts(
                                                                new IdlePolicy(
                                                                        Optional.of(Duration.ofHours(1)),
                                                                        Duration.ofMinutes(10),
                                                                        Optional.of(Duration.ofDays(2)),
                                                                        false,
                                                                        Optional.of(Duration.ofHours(3)),
                                                                        Optional.of(Duration.ofMinutes(3))),
                                                                Duration.ofSeconds(90),
                                                                Optional.of(Duration.ofSeconds(90))),
                                                        new App.Where(Map.of("gpu", "a100"), Optional.of(true)),
                                                        Optional.empty(),
                                                        Optional.empty(),
                                                        Launching.ORDINARY,
                                                        Quota.NONE,
                                                        Choices.NONE),
                                                new App(
                                                                new AppId("tool"),
                                                                new KindId("web"),
                                                                "Tool",
                                                                "",
                                                                Optional.empty(),
                                                                List.of("python3", "-m", "http.server", "{port}"),
                                                                Map.of(),
                                                                AppReader.DEFAULT_DEMAND,
                                                                Audience.EVERYBODY,
                                                                new IdlePolicy(
                                                                        Optional.empty(),
                                                                        Duration.ofMinutes(2)
                                                                                .plusSeconds(30),
                                                                        Optional.empty()),
                                                                App.DEFAULT_START_TIMEOUT)
                                                        .withLaunching(Launching.ORDINARY.with(Guarantees.NONE)),
                                                new App(
                                                                new AppId("quick"),
                                                                new KindId("shiny"),
                                                                "Quick",
                                                                "",
                                                                Optional.empty(),
                                                                List.of(),
                                                                Map.of(),
                                                                AppReader.DEFAULT_DEMAND,
                                                                Audience.EVERYBODY,
                                                                IdlePolicy.DEFAULT,
                                                                App.DEFAULT_START_TIMEOUT)
                                                        .withLaunching(Launching.ORDINARY
                                                                .with(Guarantees.NONE)
                                                                .withStartMode(StartMode.FORK)
                                                                .withSeats(4)
                                                                .with(new WarmSessionRules(
                                                                        3,
                                                                        20,
                                                                        Duration.ofHours(2),
                                                                        List.of(new ExpectedUsers(
                                                                                "Class",
                                                                                LocalDateTime.parse("2026-10-05T09:00")
                                                                                        .atZone(ZoneId.systemDefault())
                                                                                        .toInstant(),
                                                                                LocalDateTime.parse("2026-10-05T12:00")
                                                                                        .atZone(ZoneId.systemDefault())
                                                                                        .toInstant(),
                                                                                9)))))
                                                        .withQuota(new Quota(
                                                                Optional.of(2),
                                                                Optional.of(30),
                                                                Optional.of(Duration.ofHours(20)))),
                                                new App(
                                                                new AppId("open"),
                                                                new KindId("web"),
                                                                "Open",
                                                                "",
                                                                Optional.empty(),
                                                                List.of(),
                                                                Map.of(),
                                                                AppReader.DEFAULT_DEMAND,
                                                                new Audience(
                                                                                Set.of(),
                                                                                Set.of(),
                                                                                Optional.of(new Visitors(20)))
                                                                        .embeddedIn(List.of("https://www.example.org")),
                                                                new IdlePolicy(
                                                                        Optional.of(Duration.ofMinutes(15)),
                                                                        Duration.ofMinutes(5),
                                                                        Optional.empty(),
                                                                        true),
                                                                App.DEFAULT_START_TIMEOUT)
                                                        .withLaunching(Launching.ORDINARY.with(Guarantees.NONE)),
                                                new App(
                                                                new AppId("there"),
                                                                new KindId("web"),
                                                                "There",
                                                                "",
                                                                Optional.empty(),
                                                                List.of(),
                                                                Map.of(),
                                                                AppReader.DEFAULT_DEMAND,
                                                                Audience.EVERYBODY,
                                                                IdlePolicy.DEFAULT,
                                                                App.DEFAULT_START_TIMEOUT)
                                                        .withLaunching(Launching.ORDINARY.with(Guarantees.NONE))
                                                        .withSource(new Source(
                                                                "https://git.example.org/a.git",
                                                                COMMIT,
                                                                List.of("make")))),
                                        List.of(new MachineApp(
                                                new AppId("desk"),
                                                "rstudio",
                                                "Desk",
                                                "",
                                                new Audience(Set.of(), Set.of("staff")))),
                                        new GroupRules(Map.of(
                                                "students",
                                                new GroupRule(
                                                        Optional.of(Duration.ofMinutes(30)),
                                                        Optional.of(Duration.ofHours(4)),
                                                        new Quota(
                                                                Optional.of(1),
                                                                Optional.of(60),
                                                                Optional.of(Duration.ofHours(10)))),
                                                "staff",
                                                new GroupRule(
                                                        Optional.of(Quota.UNLIMITED_TIME),
                                                        Optional.empty(),
                                                        new Quota(
                                                                Optional.of(Quota.UNLIMITED_SESSIONS),
                                                                Optional.empty(),
                                                                Optional.of(Quota.UNLIMITED_TIME))))),
                                        new Branding(
                                                "Statistics Lab",
                                                Optional.of(directory
                                                        .resolve("house.svg")
                                                        .toString()),
                                                AccentColor.of("#7a1f3d"),
                                                List.of("fr", "en"),
                                                "Help desk, help@lab.example")),
                                Defaults.LATEST,
                                Map.of())
                        .with(
                                CompatibilitySettings.SECTION,
                                new CompatibilitySettings(
                                        Optional.of(new MaatSettings(
                                                new Listen("0.0.0.0", 8786),
                                                "rsession2",
                                                2,
                                                Duration.ofSeconds(20),
                                                List.of(Settings.network("10.0.0.0/8")))),
                                        true,
                                        Optional.of("https://arena.example/app"),
                                        new CompatibilitySettings.PiCluster(
                                                true, List.of(Settings.network("192.168.86.0/24")))))
                        .with(
                                TeachingSettings.SECTION,
                                new TeachingSettings(Audience.only(Set.of(), Set.of()), Optional.empty(), false))
                        .with(AcmeSettings.SECTION, Optional.empty())
                        .with(InsideSettings.SECTION, InsideSettings.DEFAULT)
                        .with(PoolSettings.SECTION, List.of())
                        .with(MoveSettings.SECTION, false)
                        .with(
                                ReplicaSettings.SECTION,
                                Optional.of(new ReplicaLimits(Duration.ofMinutes(10), 5 << 20, 30)))
                        .with(
                                DiskLimits.SECTION,
                                new DiskLimits(
                                        GroupRule.UNLIMITED_DISK,
                                        Map.of(),
                                        settings.catalog().groups(),
                                        GroupDiskLimits.NONE))
                        .with(
                                LedgerSettings.SECTION,
                                new LedgerSettings(
                                        Duration.ofDays(90),
                                        Optional.of(new LedgerSettings.Database(
                                                "jdbc:postgresql://db.lab.example/carrel",
                                                Optional.of("carrel"),
                                                Optional.of(directory.resolve("keys")))),
                                        new Prices(40_000, 1_000_000)))
                        .with(
                                NotifySettings.SECTION,
                                new NotifySettings(
                                        Optional.of(java.net.URI.create("https://chat.lab.example/hooks/abc")),
                                        WebhookFormat.JSON,
                                        true,
                                        List.of(new MailAddress("ada@lab.example"))))
                        .with(
                                BackupSettings.SECTION,
                                Optional.of(new BackupSettings(
                                        directory.resolve("backups"),
                                        RECIPIENT,
                                        LocalTime.of(4, 30),
                                        Duration.ofHours(12),
                                        3)))
                        .with(EnvironmentsFeature.TRUSTED, Audience.only(Set.of(), Set.of()))
                        .with(
                                PublishingReader.SECTION,
                                new PublishingRules(
                                        new Audience(Set.of(new UserId("ben")), Set.of("staff")),
                                        Optional.of(new Visitors(20)),
                                        new PublishingRules.Sessions(
                                                new Resources(50, 512L << 20),
                                                true,
                                                Optional.of(2L << 30),
                                                Optional.of(6L << 30),
                                                Duration.ofMinutes(2)),
                                        1L << 30,
                                        new PublishingRules.Builds(
                                                Duration.ofHours(2),
                                                8L << 30,
                                                Optional.of("file:///srv/cran"),
                                                Optional.of("https://pypi.lab.example/simple")),
                                        new ApiRules(12, Duration.ofMinutes(10)),
                                        true))
                        .with(ScheduleLimits.SECTION, ScheduleLimits.DEFAULT)
                        .with(FoldersSection.SECTION, List.of())
                        .with(
                                NoticeReader.SECTION,
                                List.of(
                                        new Notice(
                                                "Maintenance at 18:00",
                                                Map.of("en", "Maintenance at 18:00", "fr", "Entretien à 18 h"),
                                                Notice.Kind.WARNING,
                                                Optional.of(CalendarReader.instant("2026-10-05T09:00")),
                                                Optional.of(CalendarReader.instant("2026-10-05T19:00"))),
                                        new Notice(
                                                "New: R 4.5",
                                                Map.of(),
                                                Notice.Kind.INFO,
                                                Optional.empty(),
                                                Optional.empty()))));
    }

    @Test
    void the_environment_overrides_the_file_and_flags_override_both() {
        SettingsFixture written = fixture()
                .file("listen: 127.0.0.1:1\ndrain: 1s\nlog: json\n")
                .variable("CARREL_LISTEN", "127.0.0.1:2")
                .variable("CARREL_DRAIN", "2s")
                .flag("listen", "127.0.0.1:3");
        assertThat(written.settings().http().listen()).containsExactly(new Listen("127.0.0.1", 3));
        assertThat(written.settings().operations().drain()).isEqualTo(Duration.ofSeconds(2));
        assertThat(written.settings().operations().log()).isEqualTo(LogFormat.JSON);
    }

    @Test
    void every_setting_has_a_variable() {
        Settings settings = fixture()
                .file("apps: {old-faithful: {kind: shiny}}")
                .variable("CARREL_NODE_CAPACITY_MEMORY", "2G")
                .variable("CARREL_SIGN_IN_FILE", "/etc/people")
                .variable("CARREL_HOSTS", "a.example, b.example")
                .variable("CARREL_APPS_OLD_FAITHFUL_TITLE", "Geyser")
                .variable("CARREL_APPS_OLD_FAITHFUL_GROUPS", "[stats, r]")
                .settings();
        assertThat(settings.node().capacity().total().memoryBytes()).isEqualTo(2L << 30);
        assertThat(settings.signIn().usersFile()).isEqualTo(Path.of("/etc/people"));
        assertThat(settings.http().hosts()).containsExactly("a.example", "b.example");
        assertThat(settings.catalog().apps().getFirst().title()).isEqualTo("Geyser");
        assertThat(settings.catalog().apps().getFirst().audience().groups()).containsExactlyInAnyOrder("stats", "r");
    }

    @Test
    void every_key_of_the_reader_can_be_given_by_variable() {

        for (String path : SettingsOverrides.paths(Features.ALL.schema()))
            assertThat(SettingsOverrides.variableOf(List.of(path.split("\\.")))).matches("CARREL_[A-Z_]+");
        // Check the keys one at a time, because there are more keys than a report can hold findings.
        for (String path : SettingsOverrides.paths(Features.ALL.schema()))
            assertThat(fixture().flag(path, "[").findings())
                    .noneMatch(line -> line.contains("unknown key"))
                    .anyMatch(line -> line.startsWith("--" + path + ":"));
    }

    @Test
    void a_node_can_be_configured_with_variables_alone() {
        Settings settings = fixture()
                .variable("CARREL_NODE_CAPACITY_SESSIONS", "8")
                .variable("CARREL_NODE_ROLES", "agent")
                .variable("CARREL_NODE_LABELS", "{gpu: a100}")
                .variable("CARREL_APPS_MY_ENGINE_KIND", "rserve")
                .variable("CARREL_APPS_MY_ENGINE_PER_NODE", "2")
                .variable("CARREL_APPS_MY_ENGINE_PORT", "6311")
                .variable("CARREL_APPS_MY_ENGINE_ALLOW", "172.31.63.0/24, 10.0.0.1")
                .variable("CARREL_APPS_MY_ENGINE_ENV", "{LANG: C.UTF-8}")
                .settings();
        assertThat(settings.node().roles()).containsExactly(Role.AGENT);
        assertThat(settings.node().labels()).containsEntry("gpu", "a100");
        App app = settings.catalog().apps().getFirst();
        assertThat(app.id().value()).isEqualTo("my-engine");
        assertThat(app.environment()).containsEntry("LANG", "C.UTF-8");
        Service service = app.service().orElseThrow();
        assertThat(service.perNode()).isEqualTo(2);
        assertThat(service.front().orElseThrow().allow()).hasSize(2);
    }

    @Test
    void a_variable_changes_a_matching_app_instead_of_creating_a_new_one() {
        assertThat(fixture()
                        .file("apps: {my_engine: {kind: shiny}}")
                        .variable("CARREL_APPS_MY_ENGINE_KIND", "jupyter")
                        .settings()
                        .catalog()
                        .apps())
                .singleElement()
                .extracting(app -> app.id() + " " + app.kind())
                .isEqualTo("my_engine jupyter");
    }

    @Test
    void session_origins_are_the_default_only_when_listening_on_loopback() {
        assertThat(fixture().file("listen: 127.0.0.1:80").settings().http().contentDomain())
                .hasValue("localhost");
        assertThat(fixture()
                        .file("listen: 0.0.0.0:80\ninsecure: true")
                        .settings()
                        .http()
                        .contentDomain())
                .isEmpty();
        assertThat(fixture().file("sessions: {domain: none}").settings().http().contentDomain())
                .isEmpty();
    }

    @Test
    void a_service_has_no_owner_and_is_never_idle() {
        App app = fixture().file("""
                apps:
                  nginx_webserver: {kind: web, command: [nginx, "{socket}"], service: true, install: [sh, -c, "a b"], anonymous: true}
                """).settings().catalog().apps().getFirst();
        assertThat(app.service()).contains(new Service(List.of("sh", "-c", "a b"), true));
        assertThat(app.timeouts().idle()).isEqualTo(IdlePolicy.NEVER);
        assertThat(app.title()).isEqualTo("Nginx webserver");
    }

    @Test
    void a_service_may_have_hosts_or_be_trusted_without() {
        List<App> apps = fixture().file("""
                apps:
                  site: {kind: web, service: true, host: WWW.example.org}
                  docs: {kind: web, service: true, host: [docs.example.org, help.example.org]}
                  tool: {kind: web, service: true, trusted: true}
                """).settings().catalog().apps();
        assertThat(apps)
                .map(app -> app.service().orElseThrow().hosts())
                .containsExactly(
                        List.of("www.example.org"), List.of("docs.example.org", "help.example.org"), List.of());
        assertThat(apps).map(app -> app.service().orElseThrow().trusted()).containsExactly(false, false, true);
    }

    @Test
    void closing_idle_connections_of_a_full_front_requires_a_queue() {
        String app = "apps: {engine: {kind: web, per-node: 1, port: 6311, idle-when-full: 30s, waiting: %d}}";
        assertThat(fixture()
                        .file(app.formatted(500))
                        .settings()
                        .catalog()
                        .apps()
                        .getFirst()
                        .service()
                        .orElseThrow()
                        .front())
                .contains(FrontRules.at(6311).withIdleWhenFull(Duration.ofSeconds(30)));
        assertThat(fixture().file(app.formatted(0)).findings().toString()).contains("`waiting` must be greater than 0");
    }

    @Test
    void a_per_node_app_is_a_service_and_may_have_a_front() {
        List<App> apps = fixture().file("""
                apps:
                  usual: {kind: web, per-node: 2, port: 6311}
                  other: {kind: web, per-node: 1, port: 6312, allow: [10.0.0.0/8], connections: 5, waiting: 0, wait: 2s,
                          idle: never, max-life: 1h, per-client: 7, stall: 3s, grace: never, tls-port: 6313,
                          client-ca: /etc/ca.pem}
                """).settings().catalog().apps();
        assertThat(apps).map(app -> app.service().orElseThrow().perNode()).containsExactly(2, 1);
        assertThat(apps)
                .map(app -> app.service().orElseThrow().front().orElseThrow())
                .containsExactly(
                        new FrontRules(
                                6311,
                                List.of(),
                                FrontRules.DEFAULT_CONNECTIONS,
                                FrontRules.DEFAULT_WAITING,
                                FrontRules.DEFAULT_QUEUE_TIMEOUT,
                                FrontRules.DEFAULT_IDLE,
                                FrontRules.DEFAULT_MAX_LIFE),
                        new FrontRules(
                                        6312,
                                        List.of(Settings.network("10.0.0.0/8")),
                                        5,
                                        0,
                                        Duration.ofSeconds(2),
                                        Optional.empty(),
                                        Optional.of(Duration.ofHours(1)))
                                .withClientLimits(7, Duration.ofSeconds(3))
                                .withGrace(Optional.empty())
                                .with(new FrontRules.Encrypted(6313, Optional.of("/etc/ca.pem"))));
        assertThat(fixture().file("""
                apps:
                  bad: {kind: web, per-node: 65, port: 0, allow: [example.org], grace: 25h}
                  desk: {kind: web, port: 6311}
                  lone: {kind: web, service: true, connections: 5}
                  same: {kind: web, service: true, port: 6311, tls-port: 6311}
                  bare: {kind: web, service: true, port: 6311, client-ca: ca.pem}
                """).findings())
                .anyMatch(line -> line.contains("apps.bad.per-node"))
                .anyMatch(line -> line.contains("apps.bad.port"))
                .anyMatch(line -> line.contains("apps.bad.grace must be from 1s to 1d, or `never`"))
                .anyMatch(line -> line.contains("apps.bad.allow"))
                .anyMatch(line -> line.contains("apps.desk.port can only be used for a service"))
                .anyMatch(line -> line.contains("apps.lone.connections can only be used when `port` is set"))
                .anyMatch(line -> line.contains("apps.same.tls-port must be different from `port`"))
                .anyMatch(line -> line.contains("apps.bare.client-ca can only be used when `tls-port` is set"));
    }

    @Test
    void rejects_service_settings_on_apps_and_app_settings_on_services() {
        assertThat(fixture().file("""
                apps:
                  site: {kind: web, service: true, idle: 1h}
                  desk: {kind: web, anonymous: true, install: [sh], host: www.example.org}
                  both: {kind: web, service: true, host: a.example.org, trusted: true}
                """).findings())
                .anyMatch(line -> line.contains("apps.site.idle cannot be used for a service"))
                .anyMatch(line -> line.contains("apps.desk.anonymous can only be used for a service"))
                .anyMatch(line -> line.contains("apps.desk.install can only be used for a service"))
                .anyMatch(line -> line.contains("apps.desk.host can only be used for a service"))
                .anyMatch(line -> line.contains("apps.both.trusted cannot be used with the `host` setting"));
    }

    @Test
    void supports_yaml_anchors() {
        Settings settings = fixture().file("""
                apps:
                  a: {kind: shiny, groups: &g [one, two]}
                  b: {kind: shiny, groups: *g}
                """).settings();
        assertThat(settings.catalog().apps().get(1).audience().groups()).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void a_network_contains_its_addresses_and_no_others() {
        AddressRange ten = Settings.network("10.0.0.0/9");
        assertThat(ten.contains(address("10.127.255.255"))).isTrue();
        assertThat(ten.contains(address("10.128.0.0"))).isFalse();
        assertThat(ten.contains(address("::ffff:0:0"))).isFalse();
        assertThat(Settings.network("fd00::/8").contains(address("fdab::1"))).isTrue();
        assertThat(ten).hasToString("10.0.0.0/9");
        assertThat(Settings.network("fd00::1")).hasToString("fd00:0:0:0:0:0:0:1/128");
    }

    private static byte[] address(String literal) {
        return InetAddress.ofLiteral(literal).getAddress();
    }
}
