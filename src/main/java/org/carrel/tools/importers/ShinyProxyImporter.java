package org.carrel.tools.importers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.base.yaml.YamlWriter;
import org.carrel.cli.conversion.ImportResult;
import org.carrel.cli.conversion.ImportResult.Notes;
import org.carrel.cli.conversion.ImportResult.Person;
import org.carrel.domain.user.UserId;

/// Converts an `application.yml` file of ShinyProxy 1 to 3 to Carrel settings.
///
/// The result preserves the old behavior as far as possible. Every setting that is dropped or behaves differently
/// produces a note with its line number. If an app's access rules cannot be converted, only administrators may start
/// the app. Source: the `proxy.*` and `server.*` settings of openanalytics/shinyproxy and containerproxy.
public final class ShinyProxyImporter {
    private static final String DEFAULT_PORT = "8080";
    /// The authentication method for users who are listed in `application.yml`.
    private static final String SIMPLE_AUTHENTICATION = "simple";
    /// ShinyProxy's default authentication method, which requires no sign-in. Source: containerproxy,
    /// `AuthenticationBackendFactory`.
    private static final String NO_AUTHENTICATION = "none";

    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "::1");
    private static final String LAYOUT_NOT_SUPPORTED = "is not supported: the portal's layout cannot be customized";
    private static final String OTHER_SIGN_IN =
            "was not imported. Set up sign-in with sign-in.providers or the users file";

    private static final Map<String, String> ADVICE = Map.ofEntries(
            Map.entry("heartbeat-rate", ""),
            Map.entry("container-network", ""), // Only used to resolve ${…} placeholders in apps.
            Map.entry("usage-stats-username", ""),
            Map.entry("usage-stats-password", ""),
            Map.entry(
                    "landing-page",
                    "is not supported: Carrel shows the list of apps after sign-in. To open an app directly, link"
                            + " to /app/NAME"),
            Map.entry("recover-running-proxies", ""),
            Map.entry("recover-running-proxies-from-different-config", ""),
            Map.entry("store-mode", ""),
            Map.entry(
                    "seat-wait-time",
                    "was not imported: Carrel does not limit the wait. When an app is full, users stay in the queue"
                            + " as long as they keep the page open"),
            Map.entry(
                    "logo-url",
                    "was not imported. To show the logo, put the image next to the new"
                            + " settings file and set portal.logo to its file name"),
            Map.entry("favicon-path", LAYOUT_NOT_SUPPORTED),
            Map.entry("template-path", LAYOUT_NOT_SUPPORTED),
            Map.entry("body-classes", LAYOUT_NOT_SUPPORTED),
            Map.entry("my-apps-mode", LAYOUT_NOT_SUPPORTED),
            Map.entry("hide-navbar", "is not supported, but users can collapse the toolbar on a session's page"),
            Map.entry(
                    "notification-message",
                    "was not imported. Use the `notices` setting to show a message to all users"),
            Map.entry("ldap", OTHER_SIGN_IN),
            Map.entry("openid", OTHER_SIGN_IN),
            Map.entry("saml", OTHER_SIGN_IN),
            Map.entry("social", OTHER_SIGN_IN),
            Map.entry("keycloak", OTHER_SIGN_IN),
            Map.entry("kerberos", OTHER_SIGN_IN),
            Map.entry("webservice", OTHER_SIGN_IN),
            Map.entry("custom-header", OTHER_SIGN_IN),
            Map.entry("container-log-path", "is not needed: use `carrel logs` to view a session's output"),
            Map.entry(
                    "usage-stats-url",
                    "was not imported: Carrel records usage in its ledger (see `carrel"
                            + " ledger`); set ledger.database to store the ledger in PostgreSQL"),
            Map.entry(
                    "stop-proxies-on-shutdown",
                    "is not supported: sessions keep running when Carrel stops or restarts"),
            Map.entry(
                    "default-stop-proxy-on-logout", "is not supported: sessions keep running after the user signs out"),
            Map.entry("kubernetes", "was not imported, because `container-backend` is not `kubernetes`"),
            Map.entry("ecs", "is not supported: Carrel manages its own cluster; add nodes with `carrel invite`"),
            Map.entry("realm-id", "is not supported: Carrel does not pass the variable SHINYPROXY_REALM_ID to apps"),
            Map.entry(
                    "same-site-cookie",
                    "is not configurable. The portal's cookies use SameSite=Lax, so they do not work in a frame on"
                            + " another site"),
            Map.entry("api-security", "is not configurable: Carrel never lets pages on other sites call the API"));

    /// The Docker settings that need no note. `container-network` is only used to resolve ${…} placeholders in apps.
    private static final List<String> IGNORED_DOCKER_KEYS =
            List.of("port-range-start", "port-range-max", "internal-networking", "container-network", "cert-path");

    private static final Map<String, String> TOP_LEVEL_ADVICE = Map.of(
            "shiny", "",
            "spring", "was not imported: Spring settings do not apply to Carrel",
            "management", "is not needed: /health/live, /health/ready and /metrics are served on the portal's port",
            "logging", "was not imported: Carrel logs to standard output, and the `log` setting selects the format",
            "server", "was not imported");

    private static final Map<String, String> SERVER_ADVICE = Map.of(
            "servlet", "was not imported: the portal is always served at /, not under a subpath",
            "ssl",
                    "was not imported: the `tls` setting requires the certificate and key as"
                            + " PEM files; export them with `openssl pkcs12 -in KEYSTORE -nodes`",
            "frame-options",
                    "was not imported. Use each app's `embed` setting to list the sites that can embed the app",
            "compression", "");

    private final String fileName;
    private final Notes notes;

    private ShinyProxyImporter(String fileName) {
        this.fileName = fileName;
        this.notes = new Notes(fileName);
    }

    /// @param profiles the Spring profiles to include, or empty for those that the file activates
    /// @throws IOException with a message for the user, if the file is not a ShinyProxy configuration
    public static ImportResult read(Path file, Set<String> profiles) throws IOException {
        String fileName = file.toString();
        SettingsReport.Collector findings = new SettingsReport.Collector();
        List<SettingsTree.Fields> documents = YamlTreeParser.documents(file, fileName, findings);
        SettingsReport report = findings.report();
        // Do not quote the file's lines, because they may contain passwords.
        if (documents.isEmpty() || report.hasErrors()) throw new IOException(String.join("\n", report.lines()));
        return new ShinyProxyImporter(fileName)
                .read(documents, profiles, report.excerpts().getOrDefault(fileName, List.of()));
    }

    private ImportResult read(List<SettingsTree.Fields> documents, Set<String> profiles, List<String> lines)
            throws IOException {
        SettingsTree.Fields tree =
                toVersion2(new SpringDocuments(profiles, notes).merge(ShinyProxyResource.unwrap(documents, notes)));
        SpringSection top = new SpringSection(tree, new SpringPlaceholders(tree), notes);
        if (!top.has("proxy"))
            throw new IOException(fileName + " has no `proxy` section; check that it is ShinyProxy's application.yml"
                    + " or a ShinyProxy resource");
        SpringSection proxy = top.section("proxy");
        YamlWriter yaml = new YamlWriter();
        yaml.comment("Generated by carrel import shinyproxy from "
                + Path.of(fileName).getFileName() + ".");
        yaml.value("compat", "shinyproxy");
        ShinyProxyBranding branding = ShinyProxyBranding.of(proxy);
        branding.write(yaml);
        writeListener(yaml, proxy, top.section("server"), ShinyProxyResource.hosts(top));
        SourcePosition signInAt = proxy.where("authentication");
        String signIn = proxy.text("authentication").orElse(NO_AUTHENTICATION);
        Set<String> adminGroups = new HashSet<>(proxy.texts("admin-groups"));
        List<Person> people = people(proxy, signIn, adminGroups);
        Optional<ShinyProxySignIn> provider = ShinyProxySignIn.of(signIn, proxy, notes);
        if (!people.isEmpty()) yaml.map("sign-in", Map.of("file", "users"));
        SpringSection docker = proxy.section("docker");
        SourcePosition backendAt = proxy.where("container-backend");
        Optional<ShinyProxyKubernetes> kubernetes = readBackend(proxy);
        writeNode(yaml, proxy, docker, kubernetes.isPresent());
        kubernetes.ifPresent(it -> it.write(yaml, backendAt));
        ShinyProxyApps apps = new ShinyProxyApps(
                notes, lines, branding, appDefaults(proxy, docker, kubernetes, signIn, signInAt, provider.isPresent()));
        apps.write(yaml, proxy.sections("specs"));
        provider.ifPresent(it -> it.write(yaml, apps.groups(), adminGroups));
        IGNORED_DOCKER_KEYS.forEach(docker::take);
        docker.reportUnread(Map.of(), "is not supported");
        proxy.dropIfDefault("landing-page", "/");
        proxy.dropIfDefault("seat-wait-time", "300000");
        proxy.reportUnread(ADVICE, "is not supported");
        ShinyProxyResource.reportOtherKeys(top);
        top.reportUnread(TOP_LEVEL_ADVICE, "was not imported: it is not a ShinyProxy setting");
        return new ImportResult(yaml.toString(), apps.count(), people, notes.all());
    }

    /// Converts the layout of ShinyProxy 1 to that of version 2. Version 1 kept its settings under `shiny` and used
    /// different keys for apps.
    private static SettingsTree.Fields toVersion2(SettingsTree.Fields tree) {
        if (tree.get("proxy").isPresent() || !(tree.get("shiny").orElse(null) instanceof SettingsTree.Fields old))
            return tree;
        SettingsTree.Fields proxy = old.get("proxy").orElse(null) instanceof SettingsTree.Fields proxyFields
                ? proxyFields
                : SettingsTree.Fields.empty(old.where());
        if (old.get("apps").orElse(null) instanceof SettingsTree.Items apps)
            proxy = proxy.with(
                    "specs",
                    new SettingsTree.Items(
                            apps.where(),
                            apps.items().stream().map(ShinyProxyImporter::spec).toList()));
        return tree.with("proxy", proxy);
    }

    private static SettingsTree spec(SettingsTree app) {
        if (!(app instanceof SettingsTree.Fields old)) return app;
        Map<String, SettingsTree> values = new LinkedHashMap<>();
        Map<String, SourcePosition> positions = new HashMap<>();
        old.values().forEach((key, value) -> {
            String name = key.equals("name")
                    ? "id"
                    : key.equals("groups") ? "access-groups" : key.replaceFirst("^docker-", "container-");
            values.put(name, value);
            positions.put(name, old.keyPositions().getOrDefault(key, value.where()));
        });
        return new SettingsTree.Fields(old.where(), values, positions);
    }

    /// Writes the listener settings. Unlike ShinyProxy, Carrel will listen only on loopback, because serving plain
    /// HTTP to the network must be an explicit decision.
    private void writeListener(YamlWriter yaml, SpringSection proxy, SpringSection server, List<String> hosts) {
        SourcePosition port = proxy.where("port");
        boolean everywhere =
                !proxy.text("bind-address").filter(LOOPBACK::contains).isPresent();
        boolean isBehindProxy = server.text("forward-headers-strategy")
                        .filter(word -> !word.equalsIgnoreCase("none"))
                        .isPresent()
                | server.text("use-forward-headers").filter("true"::equals).isPresent();
        server.take("secure-cookies");
        server.reportUnread(SERVER_ADVICE, "was not imported");
        yaml.value(
                "listen",
                "127.0.0.1:"
                        + proxy.text("port")
                                .filter(text -> text.matches("\\d{1,5}"))
                                .orElse(DEFAULT_PORT));
        if (isBehindProxy) yaml.list("trusted-proxies", List.of("127.0.0.1"));
        if (isBehindProxy && everywhere)
            notes.add(
                    port,
                    "the portal now accepts connections only from this machine (for example, from a"
                            + " local reverse proxy). If your proxy runs on another machine or in a container,"
                            + " add the proxy's address to `trusted-proxies` and set `listen: 0.0.0.0:8080`");
        else if (everywhere)
            notes.add(
                    port,
                    "ShinyProxy accepted plain HTTP from any machine, but Carrel accepts connections only"
                            + " from this machine. For remote access, set listen: 0.0.0.0:8080. Also add one of"
                            + " these settings: tls, trusted-proxies (for a reverse proxy) or insecure: true");
        if (!hosts.isEmpty()) yaml.list("hosts", hosts);
        else yaml.comment("hosts: [shiny.example.org]     <- the host name that users enter in their browser");
        yaml.comment("All apps still use the same host name as the portal."
                + " For a safer setup, see docs/guide/security.md.");
        yaml.map("sessions", Map.of("domain", "none"));
    }

    /// Returns the Kubernetes settings, or empty if the apps will run under Docker.
    private Optional<ShinyProxyKubernetes> readBackend(SpringSection proxy) {
        SourcePosition where = proxy.where("container-backend");
        String backend = proxy.text("container-backend").orElse("docker");
        if (backend.equalsIgnoreCase(ShinyProxyKubernetes.ENGINE))
            return Optional.of(new ShinyProxyKubernetes(proxy.section("kubernetes"), notes));
        if (!backend.equals("docker"))
            notes.add(
                    where,
                    SettingsTree.forDisplay(backend) + " is not used: each node runs containers with its own Docker"
                            + " Engine; add nodes to the cluster with `carrel invite`");
        return Optional.empty();
    }

    private void writeNode(YamlWriter yaml, SpringSection proxy, SpringSection docker, boolean usesKubernetes) {
        Optional<String> maxSessions = proxy.text("max-total-instances").filter(number -> number.matches("\\d{1,4}"));
        SourcePosition where = docker.where("url");
        Optional<String> url = docker.text("url").filter(_ -> !usesKubernetes);
        Optional<String> socket = url.filter(it -> it.startsWith("unix://")).map(it -> it.substring(7));
        if (url.isPresent() && socket.isEmpty())
            notes.add(
                    where,
                    "Carrel uses the local container engine's Unix socket instead of this TCP port. Anyone who can"
                            + " reach the port has root access, so close the port");
        if (maxSessions.isEmpty() && socket.isEmpty() && !usesKubernetes) return;
        yaml.open("node");
        if (usesKubernetes) yaml.value("engine", ShinyProxyKubernetes.ENGINE);
        maxSessions.ifPresent(number -> yaml.map("capacity", Map.of("sessions", number)));
        socket.ifPresent(path -> yaml.map("docker", Map.of("socket", path)));
        yaml.close();
    }

    private ShinyProxyApps.Defaults appDefaults(
            SpringSection proxy,
            SpringSection docker,
            Optional<ShinyProxyKubernetes> kubernetes,
            String signIn,
            SourcePosition signInAt,
            boolean byProvider) {
        if (signIn.equals(NO_AUTHENTICATION))
            notes.add(
                    signInAt,
                    "ShinyProxy did not require sign-in, so apps without access rules stay"
                            + " open to anonymous visitors. By default, Carrel allows 100 visitors at a"
                            + " time, with at most 10 from one IP address (see the `limits` settings)."
                            + " Administrators sign in with an account in the users file");
        else if (!signIn.equals(SIMPLE_AUTHENTICATION) && !byProvider)
            notes.add(signInAt, "authentication " + OTHER_SIGN_IN);
        SourcePosition heartbeat = proxy.where("heartbeat-timeout");
        Optional<String> timeout = proxy.text("heartbeat-timeout");
        if (timeout.filter(word -> !word.equals("-1")).isPresent())
            notes.add(
                    heartbeat,
                    signIn.equals(NO_AUTHENTICATION)
                            ? ShinyProxyApps.VISITORS_HEARTBEAT_NOTE
                            : ShinyProxyApps.HEARTBEAT_NOTE);
        return new ShinyProxyApps.Defaults(
                signIn.equals(NO_AUTHENTICATION),
                timeout.equals(Optional.of("-1")),
                proxy.text("default-proxy-max-lifetime"),
                proxy.text("default-max-instances").orElse(ShinyProxyApps.DEFAULT_MAX_INSTANCES),
                proxy.text("container-wait-time"),
                kubernetes.map(ShinyProxyKubernetes::pullPolicy).orElse(docker.text("image-pull-policy")),
                docker.text("default-container-network"),
                kubernetes.isPresent());
    }

    /// Reads the users in `proxy.users`. If the authentication method is not `simple`, the result is empty. In that
    /// case, the listed users are left over from ShinyProxy's demo and could not sign in to ShinyProxy.
    private List<Person> people(SpringSection proxy, String signIn, Set<String> adminGroups) {
        Set<String> adminUsers = new HashSet<>(proxy.texts("admin-users"));
        List<Person> people = new ArrayList<>();
        Set<String> names = new HashSet<>();
        if (!signIn.equals(SIMPLE_AUTHENTICATION)) {
            proxy.skip(
                    "users",
                    "the users list was not imported, because ShinyProxy"
                            + " ignores the list when `authentication` is set to " + SettingsTree.forDisplay(signIn)
                            + "; if you still need these users, add them in Carrel");
            return people;
        }
        for (SpringSection user : proxy.sections("users")) {
            SourcePosition where = user.where();
            String name = user.text("name").orElse("").toLowerCase(Locale.ROOT);
            Optional<String> password = user.text("password");
            Set<String> groups = new TreeSet<>();
            for (String group : user.texts("groups")) {
                ShinyProxyApps.group(group)
                        .ifPresentOrElse(groups::add, () -> notes.add(where, ShinyProxyApps.INVALID_GROUP_NOTE));
                if (containsIgnoreCase(adminGroups, group)) groups.add(ShinyProxyApps.ADMIN);
            }
            if (containsIgnoreCase(adminUsers, name)) groups.add(ShinyProxyApps.ADMIN);
            if (!UserId.isWellFormed(name) || password.isEmpty())
                notes.add(
                        where,
                        "this user was not imported: "
                                + (password.isEmpty()
                                        ? "the password is missing"
                                        : "user names must have 1 to 64 characters (a-z, 0-9"
                                                + " and _ . @ -) and start with a letter or `_`"));
            else if (!names.add(name))
                notes.add(
                        where,
                        "this user was not imported: an earlier entry has the same name"
                                + " (ignoring case). ShinyProxy ignored this duplicate too");
            else people.add(new Person(new UserId(name), password.get(), groups));
            user.reportUnread(Map.of(), "was not imported");
        }
        return people;
    }

    private static boolean containsIgnoreCase(Set<String> names, String name) {
        return names.stream().anyMatch(name::equalsIgnoreCase);
    }
}
