package org.carrel.feature.folders;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.Me;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.launch.GroupFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel folder`, which lists group folders, fills read-only ones and deletes writable ones.
@Command(
        name = "folder",
        description = {
            "List group folders, replace the content of a read-only one, or delete a writable one.",
            "A change asks for your password, unless you run the command as root on a node."
        },
        footer = {"", "Example:", "  carrel folder stats-data ./data"})
public final class FolderCommand extends ApiCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "Name of a folder.")
    String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "DIRECTORY", description = "Directory to upload.")
    Optional<Path> directory = Optional.empty();

    @Option(names = "--delete", description = "Delete a writable folder that is no longer in the settings.")
    boolean delete;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        if (delete) return deleteFolder();
        if (!name.isEmpty() && directory.filter(Files::isDirectory).isEmpty())
            throw new CommandException(ExitCode.USAGE, "Give an existing directory after the folder's name.");
        ApiClient client = client();
        List<FolderInfo> folders = client.list(FolderResources.PATH, FolderInfo.class);
        if (directory.isPresent())
            folders = List.of(upload(client, folders, directory.get().toRealPath()));
        if (server.json) printJsonItems(folders);
        else
            Formatting.table(
                            List.of("NAME", "GROUPS", "ACCESS", "SIZE", "UPLOADED"),
                            folders.stream().map(this::row).toList(),
                            false)
                    .forEach(this::println);
        return ExitCode.OK.code();
    }

    private int deleteFolder() throws IOException, CommandException {
        if (!GroupFolder.NAME.matcher(name).matches() || directory.isPresent())
            throw new CommandException(ExitCode.USAGE, "With --delete, give only the folder's name.");
        String question = "Delete " + name + " with its replicas and snapshots? The name cannot be used again. [y/N] ";
        if (!yes && !environment().confirm(question))
            throw new CommandException(
                    ExitCode.FAILED, "The folder was not deleted. To skip the confirmation prompt, use --yes.");
        withPassword(client()).delete(FolderResources.PATH + "/" + name);
        if (!server.json) println("The nodes are deleting " + name + ". Existing backups still contain its files.");
        return ExitCode.OK.code();
    }

    private ApiClient withPassword(ApiClient client) throws IOException, CommandException {
        return client.isLocal()
                ? client
                : server.passwordClient(
                        client.address(), client.get(ApiProtocol.ME, Me.class).user(), environment());
    }

    private List<String> row(FolderInfo folder) {
        return List.of(
                folder.name(),
                String.join(",", folder.groups()),
                folder.writable() ? "writable" : "read-only",
                Optional.ofNullable(folder.bytes()).map(Formatting::bytes).orElse("-"),
                Optional.ofNullable(folder.uploadedAt())
                        .map(it -> Formatting.ago(it, now()))
                        .orElse("-"));
    }

    private FolderInfo upload(ApiClient client, List<FolderInfo> folders, Path source)
            throws IOException, CommandException {
        FolderInfo folder = folders.stream()
                .filter(it -> it.name().equals(name) && !it.writable())
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.FAILED,
                        Formatting.clean(name) + " is not a read-only folder that you may upload to."
                                + " Run `carrel folder` to list your folders."));
        List<Path> entries = entriesOf(source);
        if (folder.uploadedAt() != null && !yes && !environment().confirm("Replace all files in " + name + "? [y/N] "))
            throw new CommandException(
                    ExitCode.FAILED, "The folder was not changed. To skip the confirmation prompt, use --yes.");
        return withPassword(client)
                .upload(
                        FolderResources.PATH + "/" + name + "/content",
                        FolderResources.MEDIA_TYPE,
                        out -> pack(source, entries, out),
                        FolderInfo.class);
    }

    private static List<Path> entriesOf(Path source) throws IOException, CommandException {
        try (Stream<Path> all = Files.walk(source)) {
            List<Path> entries = all.skip(1).sorted().toList();
            for (Path entry : entries)
                if (Files.isSymbolicLink(entry)
                        || !Files.isReadable(entry)
                        || !(Files.isRegularFile(entry) || Files.isDirectory(entry)))
                    throw new CommandException(
                            ExitCode.FAILED,
                            Formatting.clean(entry
                                    + " cannot be uploaded, because it is a link, a special file or unreadable."));
            return entries;
        } catch (UncheckedIOException failed) {
            throw new CommandException(
                    ExitCode.FAILED, Formatting.clean("Could not read the directory: " + failed.getMessage()));
        }
    }

    /// Leaves the streams open, so that a failure never produces an archive that looks complete.
    private static void pack(Path source, List<Path> entries, OutputStream out) throws IOException {
        GZIPOutputStream gzip = new GZIPOutputStream(out, 64 << 10);
        TarArchiveOutputStream tar = new TarArchiveOutputStream(gzip, "UTF-8");
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        for (Path path : entries) {
            boolean isDirectory = Files.isDirectory(path);
            TarArchiveEntry entry = new TarArchiveEntry(source.relativize(path) + (isDirectory ? "/" : ""));
            entry.setSize(isDirectory ? 0 : Files.size(path));
            entry.setMode(Files.isExecutable(path) ? 0755 : 0644);
            entry.setModTime(Files.getLastModifiedTime(path));
            tar.putArchiveEntry(entry);
            if (!isDirectory) Files.copy(path, tar);
            tar.closeArchiveEntry();
        }
        tar.finish();
        gzip.finish();
    }
}
