package org.carrel.server.command;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Json;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.web.api.TroubleInfo;
import org.carrel.auth.ProviderCheck;
import org.carrel.auth.file.UserLines;
import org.carrel.auth.file.UsersFile;
import org.carrel.cluster.membership.PeersFile;
import org.carrel.config.Check;
import org.carrel.config.Configuration;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.domain.app.App;
import org.carrel.domain.user.AccountRule;
import org.carrel.launch.EngineGate;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.server.health.DifferingUsers;
import org.carrel.server.KindRegistry;
import org.carrel.server.Launchers;
import org.carrel.base.file.Reader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "check",
        description = "Check the settings without starting Carrel. The exit"
                + " status is 1 if the settings contain an error.",
        footer = {"", "Example:", "  carrel check /etc/carrel/carrel.yaml"})
public final class CheckCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "Settings file (default: carrel.yaml in the standard location).")
    private @Nullable Path file;

    @Option(names = "--json", description = "Print the results as JSON, for editors and other programs.")
    private boolean json;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Do not check the settings; instead, show the groups, apps and limits"
                    + " of this user. The exit status is 1 if the user is not found.")
    private @Nullable String user;

    @Override
    public Integer call() throws IOException, InterruptedException {
        KindRegistry plugIns = KindRegistry.ofThisMachine();
        Configuration configuration = Configuration.here(Optional.ofNullable(file), Map.of(), plugIns.traits());
        Optional<Settings> settings = configuration.load() instanceof Configuration.Loaded.Usable usable
                ? Optional.of(usable.settings())
                : Optional.empty();
        if (user != null && settings.isPresent())
            return tell(new UserCheck(settings.get(), Check.apps(settings.get(), configuration)), user);
        Optional<String> silence =
                settings.flatMap(it -> silence(it.node().docker().socket()));
        Optional<Path> running = settings.map(Launchers::localSocket).filter(Files::isWritable);
        Reader later = Launchers.reader();
        Optional<String> unlimited = ProcessLauncher.unlimited();
        Check.Outcome outcome = Check.run(configuration, new Check.Looks() {
            @Override
            public Optional<String> obstacle(App app) {
                return plugIns.trial(app)
                        .or(() -> app.isContained() ? silence : Optional.empty())
                        .or(() -> CheckCommand.closed(app));
            }

            @Override
            public Check.People users(Path file) {
                UserLines lines = UsersFile.linesOf(file);
                return new Check.People(
                        lines.entries().values().stream()
                                .map(entry -> entry.account().principal())
                                .toList(),
                        lines.faults().stream()
                                .map(fault -> new Check.Fault(fault.line(), fault.what()))
                                .toList());
            }

            @Override
            public Check.Contents peers(Path file) {
                return CheckCommand.peers(file);
            }

            @Override
            public Optional<Reader.Obstacle> closed(Path file) {
                return later.obstacle(file);
            }

            @Override
            public List<String> faults(ProviderSettings provider) {
                return settings.map(it -> CheckCommand.faults(it, provider)).orElse(List.of());
            }

            @Override
            public List<String> differingUsers() {
                return running.map(CheckCommand::differingUsers).orElse(List.of());
            }

            @Override
            public Optional<String> unlimited() {
                return unlimited;
            }

            @Override
            public Optional<String> noReplicas() {
                return ProcessLauncher.noReplicas();
            }

            @Override
            public List<String> withoutAccounts(AccountRule accounts) {
                return ProcessLauncher.withoutAccounts(accounts);
            }

            @Override
            public Optional<String> withoutPam(String service) {
                return ProcessLauncher.withoutPam(service);
            }
        });
        System.out.print(json ? Json.pretty(found(outcome.report())) + "\n" : outcome.text());
        return outcome.exit();
    }

    private static int tell(UserCheck check, String user) throws IOException, InterruptedException {
        UserCheck.Finding found = check.find(user);
        System.out.print(found.text());
        return found.isKnown() ? 0 : 1;
    }

    private static List<String> faults(Settings settings, ProviderSettings provider) {
        try (ProviderChecks checks = ProviderChecks.open(settings, provider)) {
            List<String> faults = new ArrayList<>();
            for (ProviderCheck asked : checks.all()) faults.addAll(asked.faults());
            return faults;
        } catch (IOException missing) {
            return List.of(String.valueOf(missing.getMessage()));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static Map<String, Object> found(SettingsReport report) {
        return Map.of(
                "items", report.findings().stream().map(CheckCommand::found).toList());
    }

    private static Map<String, Object> found(SettingsReport.Finding finding) {
        Map<String, Object> found = new LinkedHashMap<>();
        found.put("severity", finding.severity().name().toLowerCase(Locale.ROOT));
        found.put("source", finding.where().source());
        if (finding.where().hasLine()) {
            found.put("line", finding.where().line());
            found.put("column", finding.where().column());
        }
        found.put("message", finding.what());
        return found;
    }

    private static Check.Contents peers(Path file) {
        try {
            PeersFile.Lines lines = PeersFile.read(file);
            return new Check.Contents(
                    lines.candidates().size(),
                    lines.faults().stream()
                            .map(fault -> new Check.Fault(fault.line(), fault.what()))
                            .toList());
        } catch (IOException unreadable) {
            return new Check.Contents(0, List.of(new Check.Fault(0, "could not be read: " + unreadable.getMessage())));
        }
    }

    /// Only the nodes together know it; without one that answers nothing is said.
    private static List<String> differingUsers(Path socket) {
        try {
            return ApiClient.anonymous(new ServerAddress.Local(socket))
                    .list(ApiWords.TROUBLES, TroubleInfo.class)
                    .stream()
                    .filter(it -> it.about().equals(DifferingUsers.ABOUT))
                    .map(it -> it.what() + "; " + it.next())
                    .toList();
        } catch (IOException silent) {
            return List.of();
        }
    }

    private static Optional<String> silence(Path engine) {
        try (SocketChannel _ = EngineGate.open(engine)) {
            return Optional.empty();
        } catch (IOException silent) {
            return Optional.of(EngineGate.silence(silent));
        }
    }

    /// Where root starts Carrel, it gives that up, and sessions have users of their own: what root reads they may not.
    private static Optional<String> closed(App app) {
        if (app.directory().isEmpty() || !System.getProperty("user.name").equals("root")) return Optional.empty();
        Path directory = Path.of(app.directory().get()).toAbsolutePath();
        for (Path above = directory.getParent(); above != null; above = above.getParent())
            if (!isOpen(above, 01)) return closed(above, "x");
        if (!isOpen(directory, 05)) return closed(directory, "rX");
        for (Path file : ShinyFiles.in(directory).files()) if (!isOpen(file, 04)) return closed(file, "r");
        return Optional.empty();
    }

    private static Optional<String> closed(Path path, String lacks) {
        return Optional.of(path + " is not accessible to the Linux accounts that run the sessions; run: chmod o+"
                + lacks + " " + path);
    }

    /// What isn't there is no matter of rights.
    private static boolean isOpen(Path path, int bits) {
        try {
            return ((int) Files.getAttribute(path, "unix:mode") & bits) == bits;
        } catch (IOException absent) {
            return true;
        }
    }
}
