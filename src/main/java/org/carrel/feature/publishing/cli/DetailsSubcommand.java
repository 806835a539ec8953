package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.carrel.api.ApiClient;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.feature.publishing.service.PictureFormat;
import org.carrel.feature.publishing.web.PublishedDescriptionRequest;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.feature.publishing.web.PublishedNamesRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel published details`.
@Command(
        name = "details",
        description = "Show or change the title, description and picture of an app.",
        footer = {"", "Example:", "  carrel published details tides --picture tides.png"})
final class DetailsSubcommand extends AppSubcommand<PublishedInfo> {
    @Option(names = "--title", paramLabel = "TEXT", description = "Set the title.")
    @Nullable
    String title;

    @Option(names = "--description", paramLabel = "TEXT", description = "Set the description.")
    @Nullable
    String description;

    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "Set the picture to a PNG, JPEG or WebP image of at most 512 KiB.")
    @Nullable
    Path picture;

    @Option(names = "--no-picture", description = "Remove the picture.")
    boolean noPicture;

    @Override
    PublishedInfo execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
        if (picture != null && noPicture)
            throw new CommandException(ExitCode.USAGE, "Use either --picture or --no-picture.");
        if (picture != null)
            client.postFile(path(app) + "/picture", "application/octet-stream", read(picture), PublishedInfo.class);
        if (noPicture) client.delete(path(app) + "/picture");
        if (title != null) client.post(path(app) + "/title", new PublishedNamesRequest(null, title));
        if (description != null) client.post(path(app) + "/description", new PublishedDescriptionRequest(description));
        return PublishedCommand.find(client, app.guid());
    }

    /// Reads at most one byte more than the server accepts.
    private static byte[] read(Path file) throws CommandException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(PictureFormat.MAX_BYTES + 1);
        } catch (IOException _) {
            throw new CommandException(ExitCode.USAGE, "Could not read " + file + ". Check its name and permissions.");
        }
    }

    @Override
    List<String> outputLines(PublishedInfo app) {
        return List.of(
                "Title:       " + app.title(),
                "Description: " + Objects.toString(app.description(), ""),
                "Picture:     " + (app.pictureUrl() == null ? "no" : "yes"));
    }
}
