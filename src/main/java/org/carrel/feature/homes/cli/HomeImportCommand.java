package org.carrel.feature.homes.cli;

import java.io.IOException;
import java.net.SocketException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.base.file.WriteFault;
import org.carrel.cli.CommandException;
import org.carrel.cli.ConsoleCommand;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.cli.ServerOptions;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.launch.admin.HomeImport;
import org.carrel.launch.admin.ImportSource;
import org.carrel.launch.admin.ImportSource.Omission;
import org.carrel.launch.admin.ImportSource.Size;
import org.carrel.launch.root.host.Directories;
import org.carrel.server.FeatureSet;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.Privileges;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel home import`. The command copies the files itself, and asks the running Carrel only to
/// create the empty homes (docs/adr/0145).
@Command(
        name = "import",
        description = {
            "Copy existing directories into users' empty home directories.",
            "Run this command as root on a node where Carrel is running. The users must exist. The source"
                    + " directories are not changed. Without --yes, the command only shows a preview."
        },
        footer = {
            "",
            "Examples:",
            "  sudo carrel home import ada /home/ada",
            "  sudo carrel home import --all /home --prefix jupyter- --yes"
        })
public final class HomeImportCommand extends ConsoleCommand {
    @Parameters(
            paramLabel = "[USER] DIRECTORY",
            arity = "0..2",
            hideParamSyntax = true,
            description = "The user, and the directory to copy. With --all, specify only the directory.")
    List<String> arguments = List.of();

    @Option(names = "--all", description = "Import each subdirectory of DIRECTORY for the user with the same name.")
    boolean all;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "With --all, import only the subdirectories whose names start with TEXT. The rest of the"
                    + " name is the user name.")
    String prefix = "";

    @Option(names = "--yes", description = "Copy the files instead of showing a preview.")
    boolean yes;

    private final FeatureSet features;

    /// The node that receives the homes.
    private record Target(String node, ApiClient client, HomeImport homes) {}

    private enum Outcome {
        IMPORTED,
        SKIPPED,
        FAILED
    }

    public HomeImportCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        if (arguments.size() != (all ? 1 : 2) || (!all && !prefix.isEmpty()))
            throw new CommandException(
                    ExitCode.USAGE,
                    "Invalid arguments. Use one of: carrel home import USER DIRECTORY,"
                            + " carrel home import --all DIRECTORY [--prefix TEXT]");
        Path directory = Path.of(arguments.getLast()).toAbsolutePath();
        Target target = target();
        boolean isOk = all
                ? importAll(target, directory)
                : importOne(target, directory, userNamed(arguments.getFirst())) == Outcome.IMPORTED;
        if (!yes) println("This was a preview, and nothing was changed. To copy the files, add --yes.");
        return isOk ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }

    private Target target() throws IOException, CommandException {
        if (!Privileges.isRoot())
            throw new IOException("only root can import home directories; run the command with sudo");
        if (!(features.configuration(Optional.empty()).load() instanceof Loaded.Usable usable))
            throw new IOException("the settings file has errors; run `carrel check` to list them");
        Settings settings = usable.settings();
        ApiClient client = new ServerOptions().localClient(environment(), "carrel home import");
        Directories directories = PrivilegedStartup.directories(settings);
        if ((int) Files.getAttribute(directories.sessions(), "unix:uid") != 0)
            throw new IOException("Carrel was not started as root, so its users have no uids of their own; copy the"
                    + " files to " + directories.homes() + " as the user that runs Carrel");
        HomeImport homes = new HomeImport(directories, PrivilegedStartup.uids(settings));
        return new Target(settings.node().name().value(), client, homes);
    }

    /// @return whether no import failed
    private boolean importAll(Target target, Path parent) throws IOException, InterruptedException {
        if (!Files.isDirectory(parent)) throw new IOException(parent + " is not a directory");
        List<Path> directories;
        try (Stream<Path> entries = Files.list(parent)) {
            directories = entries.sorted().toList();
        }
        List<Optional<UserId>> users = directories.stream().map(this::userOf).toList();
        int imported = 0;
        List<Path> failed = new ArrayList<>();
        for (Path directory : directories) {
            Optional<UserId> user = userOf(directory);
            // The directories `Ada` and `ada` can belong to different people.
            Outcome outcome = user.isPresent() && Collections.frequency(users, user) > 1
                    ? skip(directory, "another directory also matches the user " + user.get())
                    : importOne(target, directory, user);
            if (outcome == Outcome.IMPORTED) imported++;
            if (outcome == Outcome.FAILED) failed.add(directory);
        }
        int skipped = directories.size() - imported - failed.size();
        for (Path directory : failed) println(Formatting.clean("Failed: " + directory));
        println((yes ? "Imported: " : "To import: ") + imported + ". Skipped: " + skipped + ". Failed: " + failed.size()
                + ".");
        return failed.isEmpty();
    }

    private Optional<UserId> userOf(Path directory) {
        String name = directory.getFileName().toString();
        return name.startsWith(prefix) ? userNamed(name.substring(prefix.length())) : Optional.empty();
    }

    private static Optional<UserId> userNamed(String name) {
        return UserId.ofTyped(name.toLowerCase(Locale.ROOT));
    }

    private Outcome importOne(Target target, Path directory, Optional<UserId> named)
            throws IOException, InterruptedException {
        if (named.isEmpty()) return skip(directory, "the name matches no user");
        UserId user = named.get();
        try {
            Optional<String> reason = reasonToSkip(target, user);
            if (reason.isPresent()) return skip(directory, reason.get());
            ImportSource source = new ImportSource(directory);
            println(Formatting.clean(directory + " -> " + user));
            Size size = yes ? copy(target, source, user) : source.preview(this::printOmission);
            println((yes ? "  copied: " : "  to copy: ")
                    + size.files()
                    + (size.files() == 1 ? " file, " : " files, ")
                    + Formatting.bytes(size.bytes()));
            return Outcome.IMPORTED;
        } catch (SocketException disconnected) {
            throw new IOException(
                    "Carrel is not responding, so the import stopped at " + directory
                            + ". When Carrel runs again, repeat the command; it skips the finished homes",
                    disconnected);
        } catch (IOException failed) {
            printlnError(Formatting.clean("Could not import " + directory + ": " + WriteFault.describe(failed)));
            return Outcome.FAILED;
        }
    }

    private static Optional<String> reasonToSkip(Target target, UserId user) throws IOException {
        HomeInfo home;
        try {
            home = target.client().get(ApiProtocol.HOMES + "/" + user, HomeInfo.class);
        } catch (ApiException refused) {
            if (refused.status() != 404) throw refused;
            // Files without a user would go to whoever takes the name later.
            return Optional.of("the user " + user + " does not exist; add the user first");
        }
        String node = home.node();
        if (node != null && !node.equals(target.node()))
            return Optional.of(user + " already has a home directory on " + node);
        target.homes().requireNoLostImport(user);
        return target.homes().hasFiles(user)
                ? Optional.of("the home directory of " + user + " already contains files")
                : Optional.empty();
    }

    private Size copy(Target target, ImportSource source, UserId user) throws IOException, InterruptedException {
        String prepare = ApiProtocol.HOMES + "/" + user + "/prepare";
        target.client().post(prepare, Map.of());
        Size size = target.homes().copy(source, user, this::printOmission);
        try {
            // Carrel replicates only the homes that it knows to have changed. It also writes the audit entry.
            String imported = URLEncoder.encode(source.directory().toString(), StandardCharsets.UTF_8);
            target.client().post(prepare + "?imported=" + imported, Map.of());
        } catch (IOException failed) {
            if (failed instanceof ApiException) requireStillHere(target, user);
            printlnError(Formatting.clean("Warning: the import for " + user + " may be missing from the audit log, and"
                    + " the files may have no replica until the user's first session: " + failed.getMessage()));
        }
        return size;
    }

    /// The imported files may have missed a move that had already started.
    private static void requireStillHere(Target target, UserId user) throws IOException {
        String node = target.client()
                .get(ApiProtocol.HOMES + "/" + user, HomeInfo.class)
                .node();
        if (node != null && !node.equals(target.node()))
            throw new IOException("the home directory of " + user + " moved to " + node
                    + " during the import; repeat the import on that node");
    }

    private void printOmission(Omission omission) {
        println(Formatting.clean("  left out: " + omission.path() + " (" + omission.reason() + ")"));
    }

    private Outcome skip(Path directory, String reason) {
        println(Formatting.clean("Skipped " + directory + ": " + reason + "."));
        return Outcome.SKIPPED;
    }
}
