package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsReport.Severity;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cluster.trust.CertificateReview;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.config.Configuration.Loaded;
import org.carrel.domain.Defaults;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Service;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;

/// Implements `carrel check [FILE]`, which validates and summarizes the settings without starting the server.
public final class SettingsCheck {
    private static final String PROXY_SUMMARY =
            "\n  trusts the proxies at %1$s to identify users for sign-in.providers.%2$s; each proxy must overwrite"
                    + " the request headers %3$s and %4$s in every location that forwards to Carrel. In nginx:"
                    + "\n    proxy_set_header %3$s $remote_user;\n    proxy_set_header %4$s \"\";";

    private SettingsCheck() {}

    /// @param exit 0 if Carrel can start with these settings, or 1 if they have errors
    /// @param text the human-readable report, which ends with a newline
    public record Outcome(int exit, SettingsReport report, String text) {}

    /// A problem in a file that the settings refer to, such as the users file.
    /// @param line the number of the ignored line, starting at 1, or 0 if the whole file is unreadable
    public record Fault(int line, String message) {}

    /// @param count the number of machines that the peers file lists
    public record PeersFileContents(int count, List<Fault> faults) {}

    /// @param all the users who can sign in
    public record UsersFileContents(List<Principal> all, List<Fault> faults) {}

    /// Checks that inspect this machine, such as its files and system accounts. Other packages implement them.
    public interface MachineChecks {
        /// Returns the reason why the app cannot start on this node, if any.
        Optional<String> startProblem(App app);

        /// Returns the packages that these apps seem to lack, and the problems of other apps that the running
        /// server has.
        default List<String> appWarnings(List<App> apps) {
            return List.of();
        }

        /// Parses an existing users file.
        UsersFileContents users(Path file);

        /// Parses an existing peers file.
        PeersFileContents peers(Path file);

        /// Returns the reason why the Carrel server will be unable to read the file, or empty if the file is
        /// readable or does not exist.
        Optional<FileAccessProbe.AccessProblem> readProblem(Path file);

        /// Returns the problems that prevent users from signing in with the provider.
        List<String> faults(ProviderSettings provider);

        /// Returns the differences between this node's users file and those of other nodes. The information
        /// comes from the Carrel server that runs on this machine.
        List<String> differingUsers();

        /// Returns the reason why sessions' memory limits cannot be enforced on this machine, if any.
        Optional<String> memoryLimitProblem();

        /// Returns whether this machine has swap space for sleeping sessions.
        default boolean hasSwap() {
            return true;
        }

        /// Returns the reason why this machine cannot keep users' loopback ports private, if any.
        Optional<String> privatePortsProblem();

        /// Returns the reason why this machine cannot replicate home directories, if any.
        Optional<String> replicationProblem();

        /// Returns the reason why this node would refuse its homes directory, if any.
        default Optional<String> storageProblem() {
            return Optional.empty();
        }

        /// Returns the reasons why some users cannot use the system accounts that they are mapped to.
        List<String> accountProblems(SystemAccountMapping accounts);

        /// Returns the problem, if any, that prevents system accounts from opening a PAM session with the given
        /// service.
        Optional<String> pamProblem(String service);

        /// Tries the node's engine, if it has one, and reports what is missing.
        /// @param apps the apps that this node runs
        /// @return the lines for the summary
        List<String> tryEngine(Settings settings, List<App> apps, SettingsReport.Collector findings);

        /// Tries sessions on this machine, if the node runs any, and reports what is missing.
        /// @return the lines for the summary
        default List<String> trySessions(Settings settings, List<App> apps, SettingsReport.Collector findings) {
            return List.of();
        }

        /// Gives up root privileges, if the process has them, before a revision is read.
        default void dropPrivileges() throws IOException {}
    }

    public static Outcome run(Configuration configuration, MachineChecks checks) {
        Loaded loaded = configuration.load();
        SettingsReport report = loaded.report();
        String summary = "";
        List<String> sessionResults = List.of();
        if (loaded instanceof Loaded.Usable(var settings, var _)) {
            SourcePosition where = SourcePosition.of(configuration.name());
            SettingsReport.Collector more = new SettingsReport.Collector();
            List<App> apps = apps(settings, configuration, more);
            if (Files.exists(configuration.path()))
                checks.readProblem(configuration.path())
                        .ifPresent(readProblem -> more.warning(
                                where,
                                readProblem.message()
                                        + "; until this is fixed, changes to apps take effect only after a restart"));
            users(settings, apps, checks, more);
            for (ProviderSettings provider : settings.signIn().providers())
                checkProvider(provider, where, checks, more);
            settings.cluster().peersFile().ifPresent(file -> peers(file, checks, more));
            if (settings.http().tls().orElse(null) instanceof Settings.Tls.PemFiles files)
                checkCertificate(files, settings.http(), checks, more);
            if (settings.http().tls().isEmpty())
                for (App app : apps)
                    if (app.service()
                            .flatMap(Service::front)
                            .flatMap(FrontRules::encrypted)
                            .isPresent())
                        more.error(
                                where,
                                "apps." + app.id()
                                        + ".tls-port requires a certificate; add `tls: {certificate: …, key: …}`");
            List<App> ownApps = apps.stream()
                    .filter(app -> app.engine().equals(settings.node().engine()))
                    .toList();
            warnOfOtherEngines(settings, apps, where, more);
            List<String> trialSummary = new ArrayList<>(checks.tryEngine(settings, ownApps, more));
            sessionResults = checks.trySessions(settings, apps, more);
            trialSummary.addAll(sessionResults);
            for (App app : ownApps)
                checks.startProblem(app)
                        .filter(reason ->
                                app.program().source().isEmpty()) // The app's source has not been fetched yet.
                        .ifPresent(reason ->
                                more.warning(where, "apps." + app.id() + " cannot be started on this node: " + reason));
            checks.appWarnings(ownApps).forEach(warning -> more.warning(where, warning));
            checks.memoryLimitProblem()
                    .filter(_ -> settings.node().engine().isEmpty())
                    .ifPresent(reason -> more.warning(
                            where, "memory limits for sessions cannot be enforced on this node: " + reason));
            checks.storageProblem().ifPresent(reason -> more.warning(where, reason));
            PrivatePortsCheck.warnings(settings, ownApps, checks).forEach(warning -> more.warning(where, warning));
            for (String reason : checks.accountProblems(settings.sessions().accounts())) more.warning(where, reason);
            settings.sessions()
                    .pamService()
                    .flatMap(checks::pamProblem)
                    .ifPresent(reason -> more.warning(where, reason));
            for (SettingsSection<?> section : configuration.schema().sections())
                section.warnings(settings, checks).forEach(warning -> more.warning(where, warning));
            report = report.plus(more.report());
            summary = summary(settings, configuration.schema(), apps, trialSummary);
            if (new RevisionFiles(settings).exist()) {
                RevisionCheck revision = new RevisionCheck(configuration, checks, report);
                summary = revision.run(settings, trialSummary).orElse(summary);
                report = revision.report();
            }
            summary += OvercommitCheck.summary(
                    settings.node().capacity(), checks.memoryLimitProblem().isEmpty(), checks.hasSwap());
        }
        StringBuilder text = new StringBuilder(report.pretty());
        text.append(configuration.name()).append(": ");
        text.append(pluralize(report.count(Severity.ERROR), "error")).append(", ");
        text.append(pluralize(report.count(Severity.WARNING), "warning")).append('\n');
        // An unrelated error must not look like a failed trial.
        if (report.hasErrors())
            sessionResults.forEach(line -> text.append("  ").append(line).append('\n'));
        else text.append(summary);
        return new Outcome(report.hasErrors() ? 1 : 0, report, text.toString());
    }

    /// Checks the users file. Findings do not quote the file, because its lines contain password hashes.
    private static void users(
            Settings settings, List<App> apps, MachineChecks checks, SettingsReport.Collector findings) {
        Path file = settings.signIn().usersFile();
        SourcePosition sourcePosition = SourcePosition.of(file.toString());
        if (!Files.exists(file)) {
            findings.error(
                    sourcePosition,
                    "the users file does not exist; create an empty file with `install -m 640 /dev/null " + file
                            + "`, start Carrel, and then add users with `carrel user add NAME`");
            return;
        }
        UsersFileContents people = checks.users(file);
        reportFaults(file, people.faults(), findings);
        if (people.faults().stream().anyMatch(fault -> fault.line() == 0)) return;
        if (people.all().isEmpty()) {
            if (isRegistryEmpty(settings))
                findings.warning(
                        sourcePosition,
                        "there are no users yet, so people can sign in only through an"
                                + " identity provider; add a user with: carrel user add NAME");
        } else {
            for (App app : apps)
                if (!app.service().map(Service::anonymous).orElse(false))
                    checkAudience(app.id(), app.audience(), people.all(), sourcePosition, findings);
            for (MachineApp app : settings.catalog().machines())
                checkAudience(app.id(), app.audience(), people.all(), sourcePosition, findings);
        }
        for (String difference : checks.differingUsers()) findings.warning(sourcePosition, difference);
        checks.readProblem(file).ifPresent(readProblem -> {
            if (readProblem.inParentDirectory()) findings.error(sourcePosition, readProblem.message());
            else
                findings.warning(
                        sourcePosition,
                        readProblem.message() + "; until these permissions are fixed, Carrel does not see changes to"
                                + " the users file. Restarting Carrel also fixes the permissions");
        });
    }

    /// Returns whether the user registry, to which `carrel user add` writes, is known to be empty. Returns false if
    /// this process cannot access the registry, because it may contain users.
    public static boolean isRegistryEmpty(Settings settings) {
        return Stream.of("store/users.jsonl", "auth/register")
                .map(settings.stateDirectory()::resolve)
                .allMatch(SettingsCheck::isEmptyOrMissing);
    }

    private static boolean isEmptyOrMissing(Path file) {
        try {
            return Files.size(file) == 0;
        } catch (IOException unreadable) {
            return unreadable instanceof NoSuchFileException;
        }
    }

    /// Warns if no user may use the app. A misspelled or wrongly capitalized group would otherwise lock everybody
    /// out unnoticed.
    private static void checkAudience(
            AppId app,
            Audience audience,
            List<Principal> people,
            SourcePosition sourcePosition,
            SettingsReport.Collector findings) {
        if (audience.visitors().isPresent() || audience.groups().contains(Audience.ADMINISTRATORS)) return;
        if (people.stream().anyMatch(audience::includes)) return;
        List<String> named = Stream.concat(
                        audience.users().stream().map(UserId::value).sorted(),
                        audience.groups().stream().sorted().map(group -> "the group " + group))
                .toList();
        findings.warning(
                sourcePosition,
                "apps." + app + " is restricted to " + String.join(", ", named)
                        + ", but no one in the users file matches. Until a matching user is added (for example, by"
                        + " an identity provider), only administrators can start the app");
    }

    /// Checks an identity provider. Problems are only warnings, because the provider may be temporarily
    /// unavailable.
    static void checkProvider(
            ProviderSettings provider, SourcePosition where, MachineChecks checks, SettingsReport.Collector findings) {
        for (Path file : provider.mechanism().files())
            checks.readProblem(file)
                    .ifPresent(
                            readProblem -> findings.warning(SourcePosition.of(file.toString()), readProblem.message()));
        if (provider.mechanism() instanceof OidcSettings oidc)
            for (String warning : oidc.warnings())
                findings.warning(where, "sign-in.providers." + provider.id() + ": " + warning);
        for (String fault : checks.faults(provider))
            findings.warning(where, "users cannot sign in with sign-in.providers." + provider.id() + ": " + fault);
    }

    /// Checks the peers file. A missing file is only a warning, because Carrel starts without the file and rereads
    /// it periodically.
    private static void peers(Path file, MachineChecks checks, SettingsReport.Collector findings) {
        SourcePosition sourcePosition = SourcePosition.of(file.toString());
        Optional<FileAccessProbe.AccessProblem> readProblem = checks.readProblem(file);
        if (!Files.exists(file))
            findings.warning(
                    sourcePosition, "the peers file does not exist; Carrel will read it as soon as it is created");
        else if (readProblem.isPresent())
            findings.warning(sourcePosition, readProblem.get().message());
        else {
            PeersFileContents contents = checks.peers(file);
            reportFaults(file, contents.faults(), findings);
            if (contents.count() == 0) findings.warning(sourcePosition, "the peers file lists no nodes");
        }
    }

    private static void reportFaults(Path file, List<Fault> faults, SettingsReport.Collector findings) {
        for (Fault fault : faults) {
            if (fault.line() == 0) findings.error(SourcePosition.of(file.toString()), fault.message());
            else
                findings.warning(
                        new SourcePosition(file.toString(), fault.line(), 1),
                        fault.message() + "; this line is ignored");
        }
    }

    private static void checkCertificate(
            Settings.Tls.PemFiles tls, Settings.Http http, MachineChecks checks, SettingsReport.Collector findings) {
        for (Path file : List.of(tls.certificate(), tls.key())) {
            Optional<FileAccessProbe.AccessProblem> readProblem = checks.readProblem(file);
            readProblem.ifPresent(reason -> findings.error(SourcePosition.of(file.toString()), reason.message()));
            if (readProblem.isPresent()) return;
        }
        checkCertificate(tls, http, findings);
    }

    private static void checkCertificate(
            Settings.Tls.PemFiles tls, Settings.Http http, SettingsReport.Collector findings) {
        try {
            ServerKey pair = ServerKey.read(tls.certificate(), tls.key());
            for (String warning : new CertificateReview(pair, http.certificateNames(), Instant.now()).warnings())
                findings.warning(SourcePosition.of(tls.certificate().toString()), warning);
        } catch (ServerKey.UnusableException unusable) {
            findings.error(SourcePosition.of(unusable.file().toString()), unusable.reason());
        }
    }

    /// Returns the errors in the apps directory and in the certificate, which loading the settings does not find.
    static SettingsReport checkFiles(Settings settings, Configuration configuration) {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        apps(settings, configuration, findings);
        if (settings.http().tls().orElse(null) instanceof Settings.Tls.PemFiles files)
            checkCertificate(files, settings.http(), findings);
        return findings.report();
    }

    /// Returns the apps from both the settings file and the apps directory.
    public static List<App> apps(Settings settings, Configuration configuration) {
        return apps(settings, configuration, new SettingsReport.Collector());
    }

    static List<App> apps(Settings settings, Configuration configuration, SettingsReport.Collector findings) {
        List<App> apps = new ArrayList<>(settings.catalog().apps());
        Set<AppId> taken = new HashSet<>();
        apps.forEach(app -> taken.add(app.id()));
        settings.catalog().machines().forEach(app -> taken.add(app.id()));
        new AppsDirectory(settings, configuration)
                .scan(taken, findings)
                .forEach(found -> found.app().ifPresent(apps::add));
        return apps;
    }

    /// Warns of apps that need another node, unless this node is part of a cluster.
    private static void warnOfOtherEngines(
            Settings settings, List<App> apps, SourcePosition where, SettingsReport.Collector findings) {
        if (!Files.notExists(settings.cluster().key())) return;
        for (App app : apps)
            if (!app.engine().equals(settings.node().engine()))
                findings.warning(
                        where,
                        "apps." + app.id() + " needs a node with `node.engine: "
                                + app.engine().orElse("local")
                                + "`, but this node is not part of a cluster; give the app and the node the same `engine`");
    }

    private static String describe(Capacity capacity) {
        if (capacity.engine().isPresent())
            return "uses the engine " + capacity.engine().get();
        return "provides " + Quantities.format(capacity.total().memoryBytes() >> 20 << 20) + " of memory and "
                + capacity.total().cpuMillis() / 1000.0 + " cores";
    }

    static String summary(Settings settings, SettingsSchema schema, List<App> apps, List<String> trialSummary) {
        String origins = settings.http()
                .contentDomain()
                .map(domain -> "each session has its own host name under *." + domain)
                .or(() -> settings.http()
                        .contentHost()
                        .map(host -> "editors use the content host " + host
                                + "; other apps use path mode, which is safe only for trusted apps"))
                .orElse("path mode: all sessions use the portal's host name, which is safe only for trusted apps");
        return "  listens on "
                + settings.http().listen().stream().map(Object::toString).collect(Collectors.joining(", ")) + "\n  "
                + origins + "\n  node " + settings.node().name() + " "
                + describe(settings.node().capacity()) + " for at most "
                + settings.node().capacity().sessions() + " sessions"
                + trialSummary.stream().map(line -> "\n    " + line).collect(Collectors.joining()) + "\n  apps: "
                + Stream.concat(
                                apps.stream()
                                        .map(app -> app.id() + " (" + app.kind()
                                                + app.engine()
                                                        .map(engine -> " on " + engine)
                                                        .orElse("") + ")"),
                                settings.catalog().machines().stream()
                                        .map(app -> app.id() + " (pool " + app.pool() + ")"))
                        .reduce((all, next) -> all + ", " + next)
                        .orElse("none")
                + olderDefaults(settings) + proxies(settings)
                + groups(settings)
                + providers(settings)
                + schema.sections().stream()
                        .flatMap(section -> section.summary(settings).stream())
                        .map(line -> "\n  " + line)
                        .collect(Collectors.joining())
                + "\n  audit log: " + settings.stateDirectory().resolve("audit/audit.jsonl") + "\n";
    }

    private static String olderDefaults(Settings settings) {
        if (settings.defaults() == Defaults.LATEST) return "";
        return "\n  uses the defaults of version " + settings.defaults().version()
                + "; for those of a new installation, set `defaults: " + Defaults.LATEST.version() + "`";
    }

    /// Describes the identity headers that each authenticating proxy must overwrite. If a proxy passes on a
    /// client's own values, the client can impersonate any user. Carrel cannot detect this mistake.
    private static String proxies(Settings settings) {
        StringBuilder text = new StringBuilder();
        for (ProviderSettings provider : settings.signIn().providers())
            if (provider.mechanism() instanceof HeaderSettings way)
                text.append(PROXY_SUMMARY.formatted(
                        way.from().stream().map(Object::toString).collect(Collectors.joining(", ")),
                        provider.id(),
                        way.user(),
                        way.groups()));
        return text.toString();
    }

    private static String groups(Settings settings) {
        if (settings.catalog().groups().rules().isEmpty()) return "";
        return "\n  group limits (a user in several groups gets the most"
                + " generous limit; the app's limits also apply):\n"
                + settings.catalog().groups().rules().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(group -> "    " + group.getKey() + ": " + formatRule(group.getValue()))
                        .collect(Collectors.joining("\n"));
    }

    private static String providers(Settings settings) {
        StringBuilder text = new StringBuilder();
        for (ProviderSettings provider : settings.signIn().providers())
            if (provider.mechanism() instanceof OidcSettings oidc) {
                ProviderAddresses ours =
                        new ProviderAddresses(oidc.portal().orElseGet(settings::portal), provider.id());
                text.append("\n  register these URLs for sign-in.providers.").append(provider.id());
                text.append(" at ").append(oidc.issuer()).append(":\n    redirect URI: ");
                text.append(ours.callback())
                        .append("\n    post-logout redirect URI: ")
                        .append(ours.signedOut());
                text.append("\n    back-channel logout URI (session ID required): ")
                        .append(ours.backChannel());
            }
        return text.toString();
    }

    /// Formats a group's rule in the syntax of the settings file.
    public static String formatRule(GroupRule rule) {
        return QuotaReader.format(rule);
    }

    public static String pluralize(long count, String word) {
        return count + " " + word + (count == 1 ? "" : "s");
    }
}
