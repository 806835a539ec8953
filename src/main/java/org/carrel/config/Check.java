package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.file.Reader;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsReport.Severity;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.config.Configuration.Loaded;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Service;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.PoolSettings;

/// `carrel check [FILE]`: says everything about the settings without starting anything.
public final class Check {
    private static final Duration SOON = Duration.ofDays(14);

    private Check() {}

    /// @param exit 0: can be started; 1: has errors
    /// @param text for people, ends with a newline
    public record Outcome(int exit, SettingsReport report, String text) {}

    /// What doesn't count in a file beside the settings.
    /// @param line from 1; 0: the file as a whole can't be read
    public record Fault(int line, String what) {}

    /// @param count of machines that it names
    public record Contents(int count, List<Fault> faults) {}

    /// @param all who can sign in
    public record People(List<Principal> all, List<Fault> faults) {}

    /// What other rooms know of this machine.
    public interface Looks {
        /// Why an app can't be started here.
        Optional<String> obstacle(App app);

        /// Of a users file that is there.
        People users(Path file);

        /// Of a file of other machines that is there.
        Contents peers(Path file);

        /// Why the program that runs later may not read a file; empty when it may, or when there is none.
        Optional<Reader.Obstacle> closed(Path file);

        /// What keeps people from signing in by this provider.
        List<String> faults(ProviderSettings provider);

        /// What a Carrel that runs here says of users files of other machines.
        List<String> differingUsers();

        /// Why sessions aren't held to their memory on this machine.
        Optional<String> unlimited();

        /// Why this machine has no part in copies of homes.
        Optional<String> noReplicas();

        /// Why some users can't work with the accounts of this machine that they are given.
        List<String> withoutAccounts(AccountRule accounts);

        /// Why nobody who is given an account can begin a session by this service of PAM.
        Optional<String> withoutPam(String service);
    }

    public static Outcome run(Configuration configuration, Looks looks) {
        Loaded loaded = configuration.load();
        SettingsReport report = loaded.report();
        String summary = "";
        if (loaded instanceof Loaded.Usable usable) {
            SettingsReport.Collector more = new SettingsReport.Collector();
            List<App> apps = apps(usable.settings(), configuration, more);
            if (Files.exists(configuration.path()))
                looks.closed(configuration.path())
                        .ifPresent(closed -> more.warning(
                                SourcePosition.of(configuration.name()),
                                closed.sentence()
                                        + "; until this is fixed, changes to apps take effect only after a restart"));
            users(usable.settings(), apps, looks, more);
            for (ProviderSettings provider : usable.settings().providers())
                provider(provider, SourcePosition.of(configuration.name()), looks, more);
            usable.settings().cluster().peersFile().ifPresent(file -> peers(file, looks, more));
            usable.settings().tls().ifPresent(tls -> certificate(tls, looks, more));
            if (usable.settings().tls().isEmpty())
                for (App app : apps)
                    if (app.service()
                            .flatMap(Service::front)
                            .flatMap(FrontRules::encrypted)
                            .isPresent())
                        more.error(
                                SourcePosition.of(configuration.name()),
                                "apps." + app.id()
                                        + ".tls-port requires a certificate; add `tls: {certificate: …, key: …}`");
            for (App app : apps)
                looks.obstacle(app)
                        .filter(why -> app.source().isEmpty()) // its files aren't here yet
                        .ifPresent(why -> more.warning(
                                SourcePosition.of(configuration.name()),
                                "apps." + app.id() + " cannot be started on this node: " + why));
            if (!usable.settings().faces().piCluster().from().isEmpty())
                more.warning(
                        SourcePosition.of(configuration.name()),
                        "faces.picluster.from allows every program on those networks to list the nodes and change their"
                                + " service records without a token. This includes users' sessions that run on those networks");
            looks.unlimited()
                    .ifPresent(why -> more.warning(
                            SourcePosition.of(configuration.name()),
                            "memory limits for sessions cannot be enforced on this node: " + why));
            for (String why : looks.withoutAccounts(usable.settings().accounts()))
                more.warning(SourcePosition.of(configuration.name()), why);
            usable.settings()
                    .pamService()
                    .flatMap(looks::withoutPam)
                    .ifPresent(why -> more.warning(SourcePosition.of(configuration.name()), why));
            if (usable.settings().sharedHomes().isEmpty()
                    && usable.settings().replicas().isPresent()
                    && Files.exists(usable.settings().cluster().key()))
                looks.noReplicas()
                        .ifPresent(why -> more.warning(
                                SourcePosition.of(configuration.name()),
                                "home directories are not replicated to a second node: " + why));
            report = report.plus(more.report());
            summary = summary(usable.settings(), apps);
        }
        StringBuilder text = new StringBuilder(report.pretty());
        text.append(configuration.name()).append(": ");
        text.append(amount(report.count(Severity.ERROR), "error")).append(", ");
        text.append(amount(report.count(Severity.WARNING), "warning")).append('\n');
        if (!report.hasErrors()) text.append(summary);
        return new Outcome(report.hasErrors() ? 1 : 0, report, text.toString());
    }

    /// Without an excerpt: a line of that file holds a hash.
    private static void users(Settings settings, List<App> apps, Looks looks, SettingsReport.Collector findings) {
        Path file = settings.usersFile();
        SourcePosition sourcePosition = SourcePosition.of(file.toString());
        if (!Files.exists(file)) {
            findings.error(
                    sourcePosition,
                    "the users file does not exist; create an empty file with `install -m 640 /dev/null " + file
                            + "`, start Carrel, and then add users with `carrel user add NAME`");
            return;
        }
        People people = looks.users(file);
        tell(file, people.faults(), findings);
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
                    audience(app.id(), app.audience(), people.all(), sourcePosition, findings);
            for (MachineApp app : settings.machines())
                audience(app.id(), app.audience(), people.all(), sourcePosition, findings);
        }
        for (String difference : looks.differingUsers()) findings.warning(sourcePosition, difference);
        looks.closed(file).ifPresent(closed -> {
            if (closed.onTheWay()) findings.error(sourcePosition, closed.sentence());
            else
                findings.warning(
                        sourcePosition,
                        closed.sentence() + "; until these permissions are fixed, Carrel does not see changes to"
                                + " the users file. Restarting Carrel also fixes the permissions");
        });
    }

    /// Users added with `carrel user add` are stored in the user registry. A registry that only root can read may
    /// contain users, so it does not count as empty.
    private static boolean isRegistryEmpty(Settings settings) {
        return Stream.of("store/users.jsonl", "auth/register")
                .map(settings.stateDirectory()::resolve)
                .allMatch(Check::isEmptyOrMissing);
    }

    private static boolean isEmptyOrMissing(Path file) {
        try {
            return Files.size(file) == 0;
        } catch (IOException unreadable) {
            return unreadable instanceof NoSuchFileException;
        }
    }

    /// A group in other letters, or with a slip, keeps everybody out without a word.
    private static void audience(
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

    /// Its servers may only be away for a while, so nothing here is an error.
    private static void provider(
            ProviderSettings provider, SourcePosition where, Looks looks, SettingsReport.Collector findings) {
        for (Path file : provider.way().files())
            looks.closed(file)
                    .ifPresent(closed -> findings.warning(SourcePosition.of(file.toString()), closed.sentence()));
        if (provider.way() instanceof OidcSettings oidc)
            for (String warning : oidc.warnings())
                findings.warning(where, "sign-in.providers." + provider.id() + ": " + warning);
        for (String fault : looks.faults(provider))
            findings.warning(where, "users cannot sign in with sign-in.providers." + provider.id() + ": " + fault);
    }

    /// It is read again and again, so what is wrong now may come right, and nothing waits for it.
    private static void peers(Path file, Looks looks, SettingsReport.Collector findings) {
        SourcePosition sourcePosition = SourcePosition.of(file.toString());
        Optional<Reader.Obstacle> closed = looks.closed(file);
        if (!Files.exists(file))
            findings.warning(
                    sourcePosition, "the peers file does not exist; Carrel will read it as soon as it is created");
        else if (closed.isPresent())
            findings.warning(sourcePosition, closed.get().sentence());
        else {
            Contents contents = looks.peers(file);
            tell(file, contents.faults(), findings);
            if (contents.count() == 0) findings.warning(sourcePosition, "the peers file lists no nodes");
        }
    }

    private static void tell(Path file, List<Fault> faults, SettingsReport.Collector findings) {
        for (Fault fault : faults) {
            if (fault.line() == 0) findings.error(SourcePosition.of(file.toString()), fault.what());
            else
                findings.warning(
                        new SourcePosition(file.toString(), fault.line(), 1), fault.what() + "; this line is ignored");
        }
    }

    private static void certificate(Settings.Tls tls, Looks looks, SettingsReport.Collector findings) {
        for (Path file : List.of(tls.certificate(), tls.key())) {
            Optional<Reader.Obstacle> closed = looks.closed(file);
            closed.ifPresent(why -> findings.error(SourcePosition.of(file.toString()), why.sentence()));
            if (closed.isPresent()) return;
        }
        try {
            Instant ends = ServerKey.read(tls.certificate(), tls.key()).ends();
            if (Instant.now().plus(SOON).isAfter(ends))
                findings.warning(
                        SourcePosition.of(tls.certificate().toString()),
                        "the certificate expires at " + ends
                                + "; renew it before then. Carrel loads the new certificate without a restart");
        } catch (ServerKey.UnusableException unusable) {
            findings.error(SourcePosition.of(unusable.file().toString()), unusable.why());
        }
    }

    /// Those of the settings and of the directory of apps.
    public static List<App> apps(Settings settings, Configuration configuration) {
        return apps(settings, configuration, new SettingsReport.Collector());
    }

    private static List<App> apps(Settings settings, Configuration configuration, SettingsReport.Collector findings) {
        List<App> apps = new ArrayList<>(settings.apps());
        Set<AppId> taken = new HashSet<>();
        apps.forEach(app -> taken.add(app.id()));
        settings.machines().forEach(app -> taken.add(app.id()));
        new AppsDirectory(settings, configuration.kinds())
                .scan(taken, findings)
                .forEach(found -> found.app().ifPresent(apps::add));
        return apps;
    }

    private static String summary(Settings settings, List<App> apps) {
        String origins = settings.contentDomain()
                .map(domain -> "each session has its own host name under *." + domain)
                .orElse("path mode: all sessions use the portal's host name, which is safe only for trusted apps");
        return "  listens on "
                + String.join(
                        ", ", settings.listen().stream().map(Object::toString).toList()) + "\n  "
                + origins + "\n  node " + settings.node().name() + " provides "
                + Quantities.words(settings.node().capacity().total().memoryBytes() >> 20 << 20) + " of memory and "
                + settings.node().capacity().total().cpuMillis() / 1000.0 + " cores for at most "
                + settings.node().capacity().sessions() + " sessions\n  apps: "
                + Stream.concat(
                                apps.stream().map(app -> app.id() + " (" + app.kind() + ")"),
                                settings.machines().stream().map(app -> app.id() + " (pool " + app.pool() + ")"))
                        .reduce((all, next) -> all + ", " + next)
                        .orElse("none")
                + proxies(settings)
                + groups(settings)
                + providers(settings)
                + pools(settings)
                + settings.faces()
                        .maat()
                        .map(maat -> "\n  serves Maât load balancers on " + maat.listen()
                                + ", counting processes named " + maat.process())
                        .orElse("")
                + (settings.faces().shinyProxy() ? "\n  ShinyProxy compatibility is enabled" : "")
                + "\n  audit log: " + settings.stateDirectory().resolve("audit/audit.jsonl") + "\n";
    }

    /// Nothing here can see whether they do it, and without it everybody can be anybody.
    private static String proxies(Settings settings) {
        StringBuilder text = new StringBuilder();
        for (ProviderSettings provider : settings.providers())
            if (provider.way() instanceof HeaderSettings way)
                text.append("\n  trusts the proxies at ")
                        .append(way.from().stream().map(Object::toString).collect(Collectors.joining(", ")))
                        .append(" to identify users for sign-in.providers.")
                        .append(provider.id())
                        .append("; each proxy must overwrite the request headers ")
                        .append(way.user())
                        .append(" and ")
                        .append(way.groups())
                        .append(" in every location that forwards to Carrel. In nginx:\n    proxy_set_header ")
                        .append(way.user())
                        .append(" $remote_user;\n    proxy_set_header ")
                        .append(way.groups())
                        .append(" \"\";");
        return text.toString();
    }

    private static String groups(Settings settings) {
        if (settings.groups().rules().isEmpty()) return "";
        return "\n  group limits (a user in several groups gets the most"
                + " generous limit; the app's limits also apply):\n"
                + settings.groups().rules().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(group -> "    " + group.getKey() + ": " + words(group.getValue()))
                        .collect(Collectors.joining("\n"));
    }

    private static String providers(Settings settings) {
        StringBuilder text = new StringBuilder();
        for (ProviderSettings provider : settings.providers())
            if (provider.way() instanceof OidcSettings oidc) {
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

    /// A group's rule as it would be written in the file.
    public static String words(GroupRule rule) {
        return QuotaReader.words(rule);
    }

    private static String pools(Settings settings) {
        StringBuilder text = new StringBuilder();
        for (PoolSettings pool : settings.pools())
            text.append("\n  pool ")
                    .append(pool.name())
                    .append(": up to ")
                    .append(amount(pool.rules().max(), "machine"))
                    .append(" on EC2 (")
                    .append(pool.rental().type())
                    .append(", ")
                    .append(pool.rental().image())
                    .append("), ")
                    .append(
                            pool.rental().agent().isPresent()
                                    ? "at least " + pool.rules().minFree() + " kept ready for new users"
                                    : "launched on demand");
        return text.toString();
    }

    private static String amount(long count, String word) {
        return count + " " + word + (count == 1 ? "" : "s");
    }
}
