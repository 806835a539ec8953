package org.carrel.server.command;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeCheck;
import org.carrel.api.TroubleInfo;
import org.carrel.auth.ProviderCheck;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.JsonSchemaWriter;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.config.Configuration;
import org.carrel.config.ProviderSettings;
import org.carrel.config.RevisionStartup;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.config.catalog.ShinyFiles;
import org.carrel.domain.app.App;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.launch.Cgroup;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.UserHomes;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.accounts.ExtraUids;
import org.carrel.launch.root.files.StorageTrial;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.root.homes.WrongOwners;
import org.carrel.launch.root.host.Directories;
import org.carrel.peer.membership.PeersFile;
import org.carrel.server.EngineProvider;
import org.carrel.server.FeatureSet;
import org.carrel.server.KindRegistry;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.health.UsersFileMismatchAlerts;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel check`. [SettingsCheck] does the work, and this class supplies the checks that inspect the local
/// machine.
@Command(
        name = "check",
        description = "Check the settings and run a trial session, without starting Carrel. The exit"
                + " status is 1 if the settings contain an error or sessions cannot start.",
        footer = {"", "Example:", "  carrel check /etc/carrel/carrel.yaml", "  carrel check --start faithful"})
public final class CheckCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "Settings file (default: carrel.yaml in the standard location).")
    private @Nullable Path file;

    @Option(names = "--config", paramLabel = "FILE", description = "Settings file, as an alternative to the argument.")
    private @Nullable Path config;

    @Option(
            names = "--schema",
            description = "Do not check the settings; instead, print their JSON Schema for editors.")
    private boolean schema;

    @Option(names = "--json", description = "Print the results as JSON, for editors and other programs.")
    private boolean json;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Do not check the settings; instead, show the groups, apps and limits"
                    + " of this user. The exit status is 1 if the user is not found.")
    private @Nullable String user;

    @Option(
            names = "--start",
            paramLabel = "APP",
            description = "Also start this app once with an empty home directory, and stop it"
                    + " when it responds. The exit status is 1 if the app does not start.")
    private @Nullable String start;

    private final FeatureSet features;

    public CheckCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {

        if (file != null && config != null)
            throw new CommandLine.ParameterException(
                    new CommandLine(this), "Specify the settings file either as an argument or with --config.");
        if (start != null && (schema || user != null))
            throw new CommandLine.ParameterException(
                    new CommandLine(this), "--start cannot be combined with --schema or --user.");
        if (schema) {
            System.out.println(
                    Json.pretty(JsonSchemaWriter.schemaOf(features.schema().topLevel())));
            return 0;
        }
        Configuration configuration = features.configuration(Optional.ofNullable(file == null ? config : file));
        Optional<Settings> settings = configuration.load() instanceof Configuration.Loaded.Usable usable
                ? Optional.of(usable.settings())
                : Optional.empty();
        if (user != null && settings.isPresent())
            return printUserReport(userCheck(configuration, settings.get()), user);
        SettingsCheck.Outcome outcome = check(configuration, settings);
        System.out.print(json ? Json.pretty(toJson(outcome.report())) + "\n" : outcome.text());
        return outcome.exit();
    }

    SettingsCheck.Outcome check(Configuration configuration, Optional<Settings> settings)
            throws IOException, InterruptedException {
        boolean isRoot = Privileges.isRoot();
        KindRegistry kinds = features.kinds(isRoot);
        Optional<String> dockerProblem = settings.filter(
                        it -> it.node().engine().isEmpty())
                .flatMap(it -> dockerProblem(it.node().docker().socket()));
        Optional<Path> running = settings.map(StateDirectory::localSocket).filter(Files::isWritable);
        FileAccessProbe reader = PrivilegedStartup.reader();
        Optional<String> unlimited = ProcessLauncher.memoryLimitProblem();
        Optional<String> storageProblem = settings.isPresent() ? storageProblem(settings.get()) : Optional.empty();
        HostCheck host = new HostCheck(Path.of("/"));
        return SettingsCheck.run(configuration, new SettingsCheck.MachineChecks() {
            @Override
            public Optional<String> startProblem(App app) {
                if (app.runsOnEngine()) return kinds.findProblem(app);
                return kinds.runTrial(app)
                        .map(host::withPackageManager)
                        .or(() -> app.runsInContainer() ? dockerProblem : Optional.empty())
                        .or(() -> CheckCommand.accessProblem(app));
            }

            @Override
            public List<String> appWarnings(List<App> apps) {
                return CheckCommand.appWarnings(apps, kinds, running);
            }

            @Override
            public SettingsCheck.UsersFileContents users(Path file) {
                UsersFileContent lines = UsersFile.linesOf(file);
                return new SettingsCheck.UsersFileContents(
                        lines.entries().values().stream()
                                .map(entry -> entry.account().principal())
                                .toList(),
                        lines.faults().stream()
                                .map(fault -> new SettingsCheck.Fault(fault.line(), fault.what()))
                                .toList());
            }

            @Override
            public SettingsCheck.PeersFileContents peers(Path file) {
                return CheckCommand.peers(file);
            }

            @Override
            public Optional<FileAccessProbe.AccessProblem> readProblem(Path file) {
                return reader.findProblem(file);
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
            public void dropPrivileges() throws IOException {
                PrivilegedStartup.continueAsServiceAccount();
            }

            @Override
            public Optional<String> memoryLimitProblem() {
                return unlimited;
            }

            @Override
            public boolean hasSwap() {
                return Cgroup.ofProcess(ProcessHandle.current().pid(), "")
                        .filter(it -> it.swapSpace().exists())
                        .isPresent();
            }

            @Override
            public Optional<String> storageProblem() {
                return storageProblem;
            }

            @Override
            public Optional<String> privatePortsProblem() {
                if (!isRoot) return Optional.of("Carrel must be started as root; if it is, run this check as root too");
                return settings.map(PrivilegedStartup::directories).flatMap(ProcessLauncher::privatePortsProblem);
            }

            @Override
            public Optional<String> replicationProblem() {
                return ProcessLauncher.replicationProblem();
            }

            @Override
            public List<String> accountProblems(SystemAccountMapping accounts) {
                return ProcessLauncher.accountProblems(accounts);
            }

            @Override
            public Optional<String> pamProblem(String service) {
                return ProcessLauncher.pamProblem(service);
            }

            @Override
            public List<String> trySessions(Settings loaded, List<App> apps, SettingsReport.Collector findings) {
                SourcePosition where = SourcePosition.of(configuration.name());
                host.warnings(loaded, apps).forEach(it -> findings.warning(where, it));
                return new SessionTrials(loaded, kinds, where, findings).run(apps, Optional.ofNullable(start));
            }

            @Override
            public List<String> tryEngine(Settings loaded, List<App> apps, SettingsReport.Collector findings) {
                return features.engine(loaded)
                        .map(engine -> CheckCommand.tryEngine(engine, loaded, apps, findings))
                        .orElse(List.of());
            }
        });
    }

    private static Optional<String> storageProblem(Settings settings) throws InterruptedException {
        try {
            Optional<String> conflict = ExtraUids.problem(PrivilegedStartup.directories(settings));
            if (conflict.isPresent()) return conflict;
            Optional<String> problem = identityOrOwnerProblem(settings);
            Optional<Path> shared = settings.storage().sharedHomes();
            if (problem.isPresent() || shared.isEmpty() || !Privileges.isRoot()) return problem;
            return StorageTrial.run(shared.get()).map(StorageTrial.Failure::message);
        } catch (IOException | IllegalArgumentException failed) {
            return Optional.of("could not check the home directories: " + failed.getMessage());
        }
    }

    private static Optional<String> identityOrOwnerProblem(Settings settings) throws IOException, InterruptedException {
        try {
            Directories directories = PrivilegedStartup.directories(settings);
            Optional<String> refusal = new HomesStorage(directories).problem();
            if (refusal.isPresent() || !Privileges.isRoot())
                return refusal.map(problem -> problem + "; " + UserHomes.STORAGE_ADVICE);
            return new WrongOwners(directories, PrivilegedStartup.uids(settings))
                    .problem()
                    .map(alert -> alert.what() + "; " + alert.next());
        } catch (AccessDeniedException onlyForRoot) {
            // If the file server denies root too, the trial says so.
            return Optional.empty();
        }
    }

    private static List<String> tryEngine(
            EngineProvider engine, Settings settings, List<App> apps, SettingsReport.Collector findings) {
        SourcePosition where = SourcePosition.of(engine.schema().name());
        try {
            EngineProvider.Report report = engine.check(settings, apps);
            report.errors().forEach(error -> findings.error(where, error));
            report.warnings().forEach(warning -> findings.warning(where, warning));
            return report.summary();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            findings.error(where, "the check was interrupted");
            return List.of();
        }
    }

    private static UserCheck userCheck(Configuration own, Settings ownSettings) throws IOException {
        RevisionStartup revisions = new RevisionStartup(own.withStartupFile(), ownSettings);
        if (revisions.hasRevisions()) PrivilegedStartup.continueAsServiceAccount();
        Configuration effective = revisions.current();
        Settings settings = RevisionStartup.load(effective);
        return new UserCheck(settings, SettingsCheck.apps(settings, effective));
    }

    private static int printUserReport(UserCheck check, String user) throws IOException, InterruptedException {
        UserCheck.Finding found = check.find(user);
        System.out.print(found.text());
        return found.isKnown() ? 0 : 1;
    }

    private static List<String> faults(Settings settings, ProviderSettings provider) {
        try (ProviderChecks checks = ProviderChecks.open(settings, provider)) {
            List<String> faults = new ArrayList<>();
            for (ProviderCheck check : checks.all()) faults.addAll(check.findProblems());
            return faults;
        } catch (IOException missing) {
            return List.of(String.valueOf(missing.getMessage()));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static Map<String, Object> toJson(SettingsReport report) {
        return Map.of(
                "items", report.findings().stream().map(CheckCommand::toJson).toList());
    }

    private static Map<String, Object> toJson(SettingsReport.Finding finding) {
        Map<String, Object> found = new LinkedHashMap<>();
        found.put("severity", finding.severity().name().toLowerCase(Locale.ROOT));
        found.put("source", finding.position().source());
        if (finding.position().hasLine()) {
            found.put("line", finding.position().line());
            found.put("column", finding.position().column());
        }
        found.put("message", finding.message());
        return found;
    }

    private static SettingsCheck.PeersFileContents peers(Path file) {
        try {
            PeersFile.Lines lines = PeersFile.read(file);
            return new SettingsCheck.PeersFileContents(
                    lines.candidates().size(),
                    lines.faults().stream()
                            .map(fault -> new SettingsCheck.Fault(fault.line(), fault.message()))
                            .toList());
        } catch (IOException unreadable) {
            return new SettingsCheck.PeersFileContents(
                    0, List.of(new SettingsCheck.Fault(0, "could not be read: " + unreadable.getMessage())));
        }
    }

    /// Asks the Carrel server on this machine for alerts about users files that differ between nodes. Only a
    /// running cluster can detect such differences. If the server does not respond, the list is empty.
    private static List<String> differingUsers(Path socket) {
        try {
            return ApiClient.anonymous(new ServerAddress.Local(socket))
                    .list(ApiProtocol.ALERTS, TroubleInfo.class)
                    .stream()
                    .filter(it -> it.about().equals(UsersFileMismatchAlerts.TOPIC))
                    .map(it -> it.what() + "; " + it.next())
                    .toList();
        } catch (IOException unreachable) {
            return List.of();
        }
    }

    /// Prefers the running server's results, because only the server knows shared apps and apps' environments.
    private static List<String> appWarnings(List<App> apps, KindRegistry kinds, Optional<Path> socket) {
        Map<String, List<String>> problems = new TreeMap<>();
        for (NodeCheck.AppCheck check : socket.map(CheckCommand::serverApps).orElse(List.of())) {
            List<String> found = new ArrayList<>(check.problems());
            if (check.ignored() != null) found.addAll(check.ignored());
            problems.put(check.app(), found);
        }
        for (App app : apps) {
            List<String> known = problems.get(app.id().value());
            if (known == null)
                problems.put(
                        app.id().value(),
                        kinds.missingPackages(app).stream()
                                .map(FrameworkLauncher.MissingPackages::message)
                                .toList());
            // The problems of the file's own apps have already been reported.
            else kinds.findProblem(app).ifPresent(known::remove);
            problems.merge(
                    app.id().value(),
                    kinds.ignoredFields(app),
                    (first, second) -> Stream.concat(first.stream(), second.stream())
                            .distinct()
                            .toList());
        }
        return problems.entrySet().stream()
                .flatMap(it -> new NodeCheck.AppCheck(it.getKey(), it.getValue(), List.of()).lines())
                .toList();
    }

    private static List<NodeCheck.AppCheck> serverApps(Path socket) {
        try {
            return ApiClient.anonymous(new ServerAddress.Local(socket))
                    .get(NodeCheck.PATH, NodeCheck.class)
                    .apps();
        } catch (IOException unreachable) {
            return List.of();
        }
    }

    private static Optional<String> dockerProblem(Path engine) {
        try (SocketChannel _ = SocketChannel.open(UnixDomainSocketAddress.of(engine))) {
            return Optional.empty();
        } catch (IOException unreachable) {
            return Optional.of(ContainerHost.unreachableMessage(unreachable));
        }
    }

    /// Returns a message if sessions cannot read the app's files. When Carrel is started as root, sessions run
    /// under separate, unprivileged accounts. It is therefore not enough that root can read the files.
    private static Optional<String> accessProblem(App app) {
        if (app.directory().isEmpty() || !System.getProperty("user.name").equals("root")) return Optional.empty();
        Path directory = Path.of(app.directory().get()).toAbsolutePath();
        for (Path parent = directory.getParent(); parent != null; parent = parent.getParent())
            if (!hasPermissions(parent, 01)) return accessProblem(parent, "x");
        if (!hasPermissions(directory, 05)) return accessProblem(directory, "rX");
        for (Path file : ShinyFiles.in(directory).files())
            if (!hasPermissions(file, 04)) return accessProblem(file, "r");
        return Optional.empty();
    }

    private static Optional<String> accessProblem(Path path, String missingPermissions) {
        return Optional.of(path + " is not accessible to the Linux accounts that run the sessions; run: chmod o+"
                + missingPermissions + " " + path);
    }

    /// Returns whether the path has all the given permission bits. A missing file is not a permission problem, so
    /// the result is true in that case.
    private static boolean hasPermissions(Path path, int bits) {
        try {
            return ((int) Files.getAttribute(path, "unix:mode") & bits) == bits;
        } catch (IOException absent) {
            return true;
        }
    }
}
