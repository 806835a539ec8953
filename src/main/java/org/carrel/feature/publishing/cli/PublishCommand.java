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
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Exit;
import org.carrel.cli.Failure;
import org.carrel.cli.Formatting;
import org.carrel.cli.ServerOptions;
import org.carrel.config.detection.Bundle;
import org.carrel.config.detection.BundleKind;
import org.carrel.config.detection.UnpublishableException;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.feature.publishing.web.PublishedVersion;
import org.carrel.web.api.ApiClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `carrel publish`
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
public final class PublishCommand implements Callable<Integer> {
    /// of what is left out, outside a dry run
    private static final int NAMED_MOST = 8;

    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "DIRECTORY",
            description = "Directory that contains the app. Use `.` for the current directory.")
    Path directory = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the app (default: the directory name). If you already have an"
                    + " app with this name, a new version of that app is published.")
    Optional<String> name = Optional.empty();

    @Option(
            names = "--app",
            paramLabel = "APP",
            description = "Publish a new version of this existing app. Use the name shown by"
                    + " `carrel published`. You can specify any app that you own or co-own.")
    Optional<String> app = Optional.empty();

    @Option(names = "--title", paramLabel = "TEXT", description = "Title to show on the app's tile in the portal.")
    Optional<String> title = Optional.empty();

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            completionCandidates = BundleKind.Words.class,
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

    public PublishCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure, InterruptedException {
        if (name.isPresent() && app.isPresent())
            throw new Failure(Exit.USAGE, "--name and --app cannot be used together.");
        Map<String, String> values = values();
        Bundle bundle = bundle();
        if (!dryRun) summarize(bundle.contents());
        else if (!server.json) list(bundle.contents());
        ApiClient client = server.publishingClient(environment);
        if (client.isLocal())
            throw new Failure(
                    Exit.NOT_SIGNED_IN,
                    "Publishing requires a token, because every app must"
                            + " be owned by a user.\nTo get a token, run: "
                            + server.asked(environment).get());
        Optional<PublishedInfo> known = known(client);
        if (dryRun) foretell(bundle.contents(), known, client);
        else publish(bundle, values, known, client);
        return Exit.OK.code();
    }

    /// Never from the command line, which every user of the machine can read.
    private Map<String, String> values() throws Failure {
        Map<String, String> values = new TreeMap<>();
        for (String variable : variables) {
            if (!variable.matches("[A-Za-z_][A-Za-z0-9_]*"))
                throw new Failure(
                        Exit.USAGE,
                        "--env accepts only a variable name, not a value, because other users of this"
                                + " computer can see your command line. Export the variable, then use --env NAME.");
            String value = environment.environment().get(variable);
            if (value == null)
                throw new Failure(
                        Exit.USAGE,
                        variable + " is not set in your environment. Export the variable, or remove its --env option.");
            values.put(variable, value);
        }
        return values;
    }

    private Bundle bundle() throws IOException, Failure {
        try {
            return Bundle.of(directory, new Bundle.Hints(kind, entrypoint, followsLinks));
        } catch (UnpublishableException why) {
            throw new Failure(Exit.USAGE, Formatting.clean(String.valueOf(why.getMessage())));
        }
    }

    private String name() throws Failure {
        return name.or(() -> Optional.ofNullable(
                                directory.toAbsolutePath().normalize().getFileName())
                        .map(Path::toString))
                .filter(it -> !it.isBlank())
                .orElseThrow(() -> new Failure(Exit.USAGE, "The app needs a name. Specify one with --name."));
    }

    private Optional<PublishedInfo> known(ApiClient client) throws IOException, Failure {
        if (app.isPresent()) return Optional.of(PublishedCommand.find(client, app.get()));
        List<ConnectCalls.Content> named = new ConnectCalls(client).named(name());
        if (named.size() > 1)
            throw new Failure(
                    Exit.USAGE,
                    "You own " + named.size() + " apps named \"" + Formatting.clean(name())
                            + "\". Choose one with --app. To list your apps, run: carrel published");
        if (named.isEmpty()) return Optional.empty();
        return Optional.of(PublishedCommand.find(client, named.getFirst().guid()));
    }

    private void publish(Bundle bundle, Map<String, String> values, Optional<PublishedInfo> known, ApiClient client)
            throws IOException, Failure, InterruptedException {
        say(environment.err(), "Publishing " + target(known, client) + ".");
        ConnectCalls calls = new ConnectCalls(client);
        String guid = known.isPresent()
                ? known.get().guid()
                : calls.create(name(), title.orElse("")).guid();
        String uploaded;
        try (UploadProgress progress =
                new UploadProgress(environment, bundle.contents().bytes())) {
            uploaded = calls.upload(guid, out -> bundle.writeTo(out, progress));
        } catch (IOException refused) {
            if (known.isEmpty()) calls.discard(guid);
            throw refused;
        }
        if (known.isPresent() && title.isPresent()) calls.retitle(guid, title.get());
        if (!values.isEmpty()) calls.setVariables(guid, values);
        String deployment = calls.deploy(guid, uploaded, !preview);
        calls.await(deployment, environment.err()::println);
        report(PublishedCommand.find(client, guid), deployment, client);
    }

    private void report(PublishedInfo now, String deployment, ApiClient client) throws Failure {
        PublishedVersion version = now.versions().stream()
                .filter(one -> now.deployments().stream()
                        .anyMatch(it -> it.id().equals(deployment)
                                && Integer.valueOf(one.number()).equals(it.version())))
                .findFirst()
                .orElseThrow(() -> new Failure(
                        Exit.FAILED,
                        "The version that you uploaded has already been replaced by newer"
                                + " versions. To list the versions, run: carrel published versions " + now.app()));
        String url =
                client.address().absolute(preview && version.previewUrl() != null ? version.previewUrl() : now.url());
        if (preview)
            say(
                    environment.err(),
                    "To make this version live, run: carrel published use " + now.app() + " " + version.number());
        else if (PublishedCommand.isOwnersOnly(now.permissions()))
            say(
                    environment.err(),
                    "Only the app's owners can open the app. To give"
                            + " another user access, run: carrel published allow " + now.app() + " USER");
        if (server.json)
            environment
                    .out()
                    .println(Json.pretty(new Result(now.app(), now.guid(), version.number(), version.live(), url)));
        else say(environment.out(), url);
    }

    private record Result(String app, String guid, int version, boolean live, String url) {}

    private void foretell(Bundle.Contents contents, Optional<PublishedInfo> known, ApiClient client)
            throws IOException, Failure {
        long maxBytes = new ConnectCalls(client).maxBytes().orElse(Long.MAX_VALUE);
        if (contents.bytes() > maxBytes)
            throw new Failure(
                    Exit.FAILED,
                    "The server would refuse this app, because its files are larger than " + (maxBytes >> 20)
                            + " MiB. Remove large files, or ask an administrator to raise `publishing.size`.");
        if (!server.json) {
            say(environment.out(), "Would publish " + target(known, client) + ". Nothing was uploaded.");
            return;
        }
        Map<String, Object> plan = new LinkedHashMap<>();
        plan.put("new", known.isEmpty());
        plan.put("name", known.isPresent() ? known.get().name() : name());
        known.ifPresent(it -> plan.put("app", it.app()));
        plan.put("variables", variables);
        plan.put("bundle", contents);
        environment.out().println(Json.pretty(plan));
    }

    private String target(Optional<PublishedInfo> known, ApiClient client) throws Failure {
        String what = known.isPresent() ? "a new version of " + known.get().app() : "the new app \"" + name() + "\"";
        return what + " at " + client.address().text() + (preview ? ", as a preview" : "");
    }

    private void summarize(Bundle.Contents contents) {
        describe(environment.err(), contents);
        int more = contents.leftOut().size() - NAMED_MOST;
        String first = contents.leftOut().keySet().stream().limit(NAMED_MOST).collect(Collectors.joining(", "));
        if (!first.isEmpty())
            say(environment.err(), "Excluded:  " + first + (more > 0 ? " and " + more + " more" : ""));
    }

    private void list(Bundle.Contents contents) {
        PrintStream out = environment.out();
        describe(out, contents);
        contents.files().forEach((path, bytes) -> say(out, "  " + path + " (" + Formatting.bytes(bytes) + ")"));
        if (!contents.leftOut().isEmpty()) out.println("Excluded:");
        contents.leftOut().forEach((path, why) -> say(out, "  " + path + " (" + why + ")"));
    }

    private void describe(PrintStream to, Bundle.Contents contents) {
        say(
                to,
                "Kind:      " + contents.kind()
                        + contents.entrypoint().map(it -> " (" + it + ")").orElse(""));
        if (!contents.packages().isEmpty()) say(to, "Packages:  " + String.join("; ", contents.packages()));
        if (!variables.isEmpty()) say(to, "Variables: " + String.join(", ", variables));
        say(to, "Files:     " + contents.files().size() + ", " + Formatting.bytes(contents.bytes()));
    }

    private static void say(PrintStream to, String line) {
        to.println(Formatting.clean(line));
    }
}
