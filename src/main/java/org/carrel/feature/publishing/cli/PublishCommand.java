package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.config.detection.Bundle;
import org.carrel.config.detection.BundleKind;
import org.carrel.config.detection.UnpublishableException;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.feature.publishing.web.PublishedVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel publish`, which uploads and deploys an app or a new version of an app.
@Command(
        name = "publish",
        description = {
            "Publish an app or a new version of an app, and print its URL.",
            "This command needs a token with the scope \"publish\". Alternatively, set the"
                    + " environment variables CONNECT_SERVER and CONNECT_API_KEY. The kind of app is read"
                    + " from manifest.json, or detected from the files if there is no manifest. Carrel"
                    + " installs the packages listed in the app's renv.lock or requirements.txt.",
            "The upload excludes version control data, installed packages,"
                    + " caches, .Renviron, .env, and files listed in .rscignore."
        },
        footer = {
            "",
            "Example:",
            "  carrel token --save --scope use,publish",
            "  carrel publish tides --dry-run",
            "  carrel publish tides --title \"Tides of the bay\" --env DB_PASSWORD"
        })
public final class PublishCommand extends ApiCommand {
    /// The maximum number of excluded files that the summary lists. A dry run lists all of them.
    private static final int MAX_EXCLUSIONS_SHOWN = 8;

    @Parameters(
            paramLabel = "DIRECTORY",
            description = "Directory that contains the app. Use `.` for the current directory.")
    Path directory = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the app (default: the directory name). If you already have an"
                    + " app with this name, a new version of that app is published."
                    + " The name of a new app also sets its URL, which cannot be changed later.")
    Optional<String> name = Optional.empty();

    @Option(
            names = "--app",
            paramLabel = "APP",
            description = "Publish a new version of this existing app. Use the name shown by"
                    + " `carrel published`. You can specify any app that you own or co-own.")
    Optional<String> app = Optional.empty();

    @Option(names = "--title", paramLabel = "TEXT", description = "Title to show in the portal.")
    Optional<String> title = Optional.empty();

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            completionCandidates = BundleKind.OptionNames.class,
            description = "Kind of app, one of: ${COMPLETION-CANDIDATES}. Needed"
                    + " only if the kind cannot be detected from the files.")
    Optional<String> kind = Optional.empty();

    @Option(
            names = "--entrypoint",
            paramLabel = "FILE",
            description = "Main file of the app. For Python apps, you can also give MODULE:OBJECT.")
    Optional<String> entrypoint = Optional.empty();

    @Option(
            names = "--env",
            paramLabel = "NAME",
            description = "Pass this environment variable to the app as a secret. Can be repeated.")
    List<String> variables = new ArrayList<>();

    @Option(
            names = "--follow-links",
            description = "Follow symbolic links that point outside the directory, and upload their targets.")
    boolean followsLinks;

    @Option(
            names = "--preview",
            description = "Build a preview that only the app's owners can open. The live version does not change.")
    boolean preview;

    @Option(
            names = "--dry-run",
            description = "Show which app would be published and which files would be uploaded. Nothing is changed.")
    boolean dryRun;

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        if (name.isPresent() && app.isPresent())
            throw new CommandException(ExitCode.USAGE, "--name and --app cannot be used together.");
        Map<String, String> values = readVariables();
        Bundle bundle = bundle();
        if (!dryRun) summarize(bundle.contents());
        else if (!server.json) listFiles(bundle.contents());
        ApiClient client = server.publishingClient(environment());
        if (client.isLocal())
            throw new CommandException(
                    ExitCode.NOT_SIGNED_IN,
                    "Publishing requires a token, because every app must"
                            + " be owned by a user.\nTo get a token, run: "
                            + server.errorContext(environment()).tokenCommand());
        Optional<PublishedInfo> existing = findExistingApp(client);
        if (dryRun) reportDryRun(bundle.contents(), existing, client);
        else publish(bundle, values, existing, client);
        return ExitCode.OK.code();
    }

    /// Reads the values of the `--env` variables from the environment. `--env` itself accepts no values, because
    /// every user of the machine can read the command line.
    private Map<String, String> readVariables() throws CommandException {
        Map<String, String> values = new TreeMap<>();
        for (String variable : variables) {
            if (!variable.matches("[A-Za-z_][A-Za-z0-9_]*"))
                throw new CommandException(
                        ExitCode.USAGE,
                        "--env accepts only a variable name, not a value, because other users of this"
                                + " computer can see your command line. Export the variable, then use --env NAME.");
            String value = environment().environment().get(variable);
            if (value == null)
                throw new CommandException(
                        ExitCode.USAGE,
                        variable + " is not set in your environment. Export the variable, or remove its --env option.");
            values.put(variable, value);
        }
        return values;
    }

    private Bundle bundle() throws IOException, CommandException {
        try {
            return Bundle.of(directory, new Bundle.Hints(kind, entrypoint, followsLinks));
        } catch (UnpublishableException cause) {
            throw new CommandException(ExitCode.USAGE, Formatting.clean(String.valueOf(cause.getMessage())));
        }
    }

    private String name() throws CommandException {
        return name.or(() -> Optional.ofNullable(
                                directory.toAbsolutePath().normalize().getFileName())
                        .map(Path::toString))
                .filter(it -> !it.isBlank())
                .orElseThrow(
                        () -> new CommandException(ExitCode.USAGE, "The app needs a name. Specify one with --name."));
    }

    private Optional<PublishedInfo> findExistingApp(ApiClient client) throws IOException, CommandException {
        if (app.isPresent()) return Optional.of(PublishedCommand.find(client, app.get()));
        List<ConnectApiClient.Content> named = new ConnectApiClient(client).findByName(name());
        if (named.size() > 1)
            throw new CommandException(
                    ExitCode.USAGE,
                    "You own " + named.size() + " apps named \"" + Formatting.clean(name())
                            + "\". Choose one with --app. To list your apps, run: carrel published");
        if (named.isEmpty()) return Optional.empty();
        return Optional.of(PublishedCommand.find(client, named.getFirst().guid()));
    }

    private void publish(Bundle bundle, Map<String, String> values, Optional<PublishedInfo> existing, ApiClient client)
            throws IOException, CommandException, InterruptedException {
        printStatus("Publishing " + describeTarget(existing, client) + ".");
        ConnectApiClient calls = new ConnectApiClient(client);
        String guid = existing.isPresent()
                ? existing.get().guid()
                : calls.create(name(), title.orElse("")).guid();
        String uploaded;
        try (UploadProgress progress =
                new UploadProgress(environment(), bundle.contents().bytes())) {
            uploaded = calls.upload(guid, out -> bundle.writeTo(out, progress));
        } catch (IOException refused) {
            if (existing.isEmpty()) calls.discard(guid);
            throw refused;
        }
        if (existing.isPresent() && title.isPresent()) calls.setTitle(guid, title.get());
        if (!values.isEmpty()) calls.setVariables(guid, values);
        String deployment = calls.deploy(guid, uploaded, !preview);
        calls.await(deployment, environment().err()::println);
        report(PublishedCommand.find(client, guid), deployment, client);
    }

    private void report(PublishedInfo published, String deployment, ApiClient client) throws CommandException {
        PublishedVersion version = published.versions().stream()
                .filter(one -> published.deployments().stream()
                        .anyMatch(it -> it.id().equals(deployment)
                                && Integer.valueOf(one.number()).equals(it.version())))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.FAILED,
                        "The version that you uploaded has already been replaced by newer"
                                + " versions. To list the versions, run: carrel published versions "
                                + published.app()));
        String url = client.address()
                .absolute(preview && version.previewUrl() != null ? version.previewUrl() : published.url());
        if (preview)
            printStatus(
                    "To make this version live, run: carrel published use " + published.app() + " " + version.number());
        else if (PublishedCommand.isOwnersOnly(published.permissions()))
            printStatus("Only the app's owners can open the app. To give"
                    + " another user access, run: carrel published allow " + published.app() + " USER");
        if (server.json)
            printJson(new Result(published.app(), published.guid(), version.number(), version.live(), url));
        else printLine(environment().out(), url);
    }

    private record Result(String app, String guid, int version, boolean live, String url) {}

    private void reportDryRun(Bundle.Contents contents, Optional<PublishedInfo> existing, ApiClient client)
            throws IOException, CommandException {
        long maxBytes = new ConnectApiClient(client).maxBytes().orElse(Long.MAX_VALUE);
        if (contents.bytes() > maxBytes)
            throw new CommandException(
                    ExitCode.FAILED,
                    "The server would refuse this app, because its files are larger than " + (maxBytes >> 20)
                            + " MiB. Remove large files, or ask an administrator to raise `publishing.size`.");
        if (!server.json) {
            printLine(
                    environment().out(),
                    "Would publish " + describeTarget(existing, client) + ". Nothing was uploaded.");
            return;
        }
        Map<String, Object> plan = new LinkedHashMap<>();
        plan.put("new", existing.isEmpty());
        plan.put("name", existing.isPresent() ? existing.get().name() : name());
        existing.ifPresent(it -> plan.put("app", it.app()));
        plan.put("variables", variables);
        plan.put("bundle", contents);
        printJson(plan);
    }

    private String describeTarget(Optional<PublishedInfo> existing, ApiClient client) throws CommandException {
        String what =
                existing.isPresent() ? "a new version of " + existing.get().app() : "the new app \"" + name() + "\"";
        return what + " at " + client.address().text() + (preview ? ", as a preview" : "");
    }

    private void summarize(Bundle.Contents contents) {
        describe(environment().err(), contents);
        int more = contents.leftOut().size() - MAX_EXCLUSIONS_SHOWN;
        String first =
                contents.leftOut().keySet().stream().limit(MAX_EXCLUSIONS_SHOWN).collect(Collectors.joining(", "));
        if (!first.isEmpty()) printStatus("Excluded:  " + first + (more > 0 ? " and " + more + " more" : ""));
    }

    private void listFiles(Bundle.Contents contents) {
        PrintStream out = environment().out();
        describe(out, contents);
        contents.files().forEach((path, bytes) -> printLine(out, "  " + path + " (" + Formatting.bytes(bytes) + ")"));
        if (!contents.leftOut().isEmpty()) out.println("Excluded:");
        contents.leftOut().forEach((path, reason) -> printLine(out, "  " + path + " (" + reason + ")"));
    }

    private void describe(PrintStream to, Bundle.Contents contents) {
        printLine(
                to,
                "Kind:      " + contents.kind()
                        + contents.entrypoint().map(it -> " (" + it + ")").orElse(""));
        if (!contents.packages().isEmpty()) printLine(to, "Packages:  " + String.join("; ", contents.packages()));
        contents.notes().forEach(note -> printLine(to, "Note:      " + note));
        if (!variables.isEmpty()) printLine(to, "Variables: " + String.join(", ", variables));
        printLine(to, "Files:     " + contents.files().size() + ", " + Formatting.bytes(contents.bytes()));
    }

    private static void printLine(PrintStream to, String line) {
        to.println(Formatting.clean(line));
    }

    private void printStatus(String line) {
        printLine(environment().err(), line);
    }
}
