package org.carrel.feature.environments;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.config.detection.UnreadPackageFiles;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel environment`, which shows, builds and removes an app's environments.
@Command(
        name = "environment",
        description = {
            "Give an app the packages of a renv.lock or requirements.txt.",
            "Without FILE, this command shows the app's environments. A change asks for your password,"
                    + " unless you run the command as root on a node."
        },
        footer = {"", "Example:", "  carrel environment lab renv.lock", "  carrel environment lab --remove r"})
public final class EnvironmentCommand extends ApiCommand {
    @Parameters(index = "0", paramLabel = "APP", description = "Name of the app.")
    String app = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "List of R packages (*.lock) or Python packages (*.txt).")
    Optional<Path> file = Optional.empty();

    @Option(
            names = "--for-version",
            paramLabel = "VERSION",
            description = "Version of R or Python that the app runs (default: the server's default version).")
    String version = "";

    @Option(names = "--remove", paramLabel = "LANGUAGE", description = "Remove the environment for `r` or `python`.")
    Optional<String> remove = Optional.empty();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        if (file.isPresent() && remove.isPresent())
            throw new CommandException(ExitCode.USAGE, "--remove cannot be used with a file.");
        if (file.isEmpty() && !version.isEmpty())
            throw new CommandException(ExitCode.USAGE, "--for-version requires a file.");
        ApiClient client = client();
        String path = EnvironmentResources.path(URLEncoder.encode(app, StandardCharsets.UTF_8));
        if (file.isPresent()) build(client, path, file.get());
        if (remove.isPresent()) remove(client, path, remove.get());
        List<EnvironmentInfo> all = client.list(path, EnvironmentInfo.class);
        if (server.json) printJsonItems(all);
        else
            Formatting.table(
                            List.of("LANGUAGE", "IN USE", "NEWEST BUILD"),
                            all.stream().map(this::row).toList(),
                            false)
                    .forEach(this::println);
        return ExitCode.OK.code();
    }

    private List<String> row(EnvironmentInfo info) {
        return List.of(
                info.language(),
                Optional.ofNullable(info.active())
                        .map(it -> "for version " + it.version() + origin(it))
                        .orElse("-"),
                Optional.ofNullable(info.build())
                        .map(it -> it.state() + origin(it))
                        .orElse("-"));
    }

    private String origin(EnvironmentBuildInfo build) {
        return " (" + build.by() + ", " + Formatting.ago(build.at(), now()) + ")";
    }

    private void build(ApiClient client, String path, Path source) throws IOException, CommandException {
        String builds = path + "/" + languageOf(source).word() + "/builds";
        byte[] content = read(source);
        EnvironmentBuildInfo build = withPassword(client)
                .postFile(
                        builds + "?version=" + URLEncoder.encode(version, StandardCharsets.UTF_8),
                        "text/plain",
                        content,
                        EnvironmentBuildInfo.class);
        int first = 0;
        while (build.state().equals(EnvironmentBuildInfo.RUNNING)) {
            EnvironmentLog log = client.get(
                    builds + "/" + build.id() + "?first=" + first + "&wait=" + PackageBuilder.MAX_WAIT.toSeconds(),
                    EnvironmentLog.class);
            log.lines().forEach(line -> environment().err().println(Formatting.clean(line)));
            first = log.next();
            build = log.build();
        }
        if (build.state().equals(EnvironmentBuildInfo.FAILED))
            throw new CommandException(
                    ExitCode.FAILED,
                    Formatting.clean("The build failed, so the environment is unchanged: " + build.error()));
    }

    private ApiClient withPassword(ApiClient client) throws IOException, CommandException {
        if (client.isLocal()) return client;
        return server.passwordClient(
                client.address(), client.get(ApiProtocol.ME, Me.class).user(), environment());
    }

    private static Language languageOf(Path source) throws CommandException {
        if (source.toString().endsWith(".txt")) return Language.PYTHON;
        Optional<String> advice = UnreadPackageFiles.byName(String.valueOf(source.getFileName()));
        if (advice.isPresent()) throw new CommandException(ExitCode.USAGE, advice.get());
        if (source.toString().endsWith(".lock")) return Language.R;
        throw new CommandException(ExitCode.USAGE, "The file's name must end in .lock for R, or in .txt for Python.");
    }

    private static byte[] read(Path source) throws IOException, CommandException {
        if (!Files.isRegularFile(source)
                || !Files.isReadable(source)
                || Files.size(source) > EnvironmentResources.MAX_FILE_BYTES)
            throw new CommandException(
                    ExitCode.USAGE,
                    Formatting.clean(source + " must be a readable file of at most "
                            + Formatting.bytes(EnvironmentResources.MAX_FILE_BYTES) + "."));
        return Files.readAllBytes(source);
    }

    private void remove(ApiClient client, String path, String word) throws IOException, CommandException {
        Language language = Language.find(word.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> new CommandException(ExitCode.USAGE, "--remove must be r or python."));
        if (!yes
                && !environment()
                        .confirm("Remove the " + language.title() + " environment of " + Formatting.clean(app)
                                + "? [y/N] "))
            throw new CommandException(
                    ExitCode.FAILED, "The environment was not removed. To skip the confirmation prompt, use --yes.");
        withPassword(client).delete(path + "/" + language.word());
    }
}
