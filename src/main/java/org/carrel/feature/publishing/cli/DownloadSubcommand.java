package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.base.file.WriteFault;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel published download`.
@Command(
        name = "download",
        description = "Download a version of an app as it was uploaded.",
        footer = {"", "Example:", "  carrel published download tides 3"})
final class DownloadSubcommand extends AppSubcommand<DownloadSubcommand.Saved> {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VERSION",
            description = "Version number. The default is the live version.")
    @Nullable
    Integer number;

    @Option(names = "--to", paramLabel = "FILE", description = "File to create. The default is APP-VERSION.tar.gz.")
    @Nullable
    Path to;

    /// The file that was created.
    record Saved(int version, String file, long bytes) {}

    @Override
    Saved execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        Integer version = number != null ? number : app.live();
        if (version == null)
            throw new CommandException(
                    ExitCode.USAGE, "No version is live. Specify a version from: carrel published versions " + name);
        Path file = to != null ? to : Path.of(name + "-" + version + ".tar.gz");
        try (OutputStream out = create(file)) {
            client.download(path(app) + "/versions/" + version + "/bundle", out);
        } catch (IOException incomplete) {
            Files.deleteIfExists(file);
            throw incomplete;
        }
        return new Saved(version, file.toString(), Files.size(file));
    }

    private static OutputStream create(Path file) throws CommandException {
        try {
            return Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        } catch (IOException failed) {
            String reason =
                    failed instanceof FileAlreadyExistsException ? "it already exists" : WriteFault.reason(failed);
            throw new CommandException(
                    ExitCode.FAILED, "Could not create " + file + " (" + reason + "). Choose another file with --to.");
        }
    }

    @Override
    List<String> outputLines(Saved saved) {
        return List.of("Saved version " + saved.version() + " as " + saved.file() + " ("
                + Formatting.bytes(saved.bytes()) + ").");
    }
}
