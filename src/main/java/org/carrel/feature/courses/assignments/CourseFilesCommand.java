package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;
import org.carrel.api.ApiClient;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.WriteFault;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel course-files`.
@Command(
        name = "course-files",
        description = {
            "List, download or delete courses' handouts and archives.",
            "`delete` permanently deletes all files of a deleted course. If the course still exists, it deletes only the files of its deleted assignments."
        },
        footer = {
            "",
            "Examples:",
            "  carrel course-files",
            "  carrel course-files download ID statistics.zip",
            "  carrel course-files delete ID"
        })
public final class CourseFilesCommand extends ApiCommand {
    @Parameters(
            paramLabel = "[download ID FILE | delete ID]",
            arity = "0..3",
            description = "Without arguments, the command lists the courses that have files.")
    List<String> arguments = List.of();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        if (arguments.isEmpty()) list();
        else if (arguments.size() == 3 && arguments.getFirst().equals("download"))
            download(path(), Path.of(arguments.getLast()).toAbsolutePath());
        else if (arguments.size() == 2 && arguments.getFirst().equals("delete")) delete(path());
        else throw new CommandException(ExitCode.USAGE, "Use no arguments, `download ID FILE` or `delete ID`.");
        return ExitCode.OK.code();
    }

    private String path() throws CommandException {
        if (!arguments.get(1).matches("[a-z0-9-]{1,50}"))
            throw new CommandException(
                    ExitCode.USAGE, "This is not a course ID. To list the IDs, run: carrel course-files");
        return CourseFileResources.LIST + "/" + arguments.get(1);
    }

    private void list() throws IOException {
        List<CourseFilesInfo> courses = client().list(CourseFileResources.LIST, CourseFilesInfo.class);
        if (server.json) printJsonItems(courses);
        else
            printTable(
                    List.of("ID", "TITLE", "COURSE", "NODE"),
                    courses.stream()
                            .map(it -> List.of(it.id(), it.title(), it.deleted() ? "deleted" : "exists", it.node()))
                            .toList());
    }

    private void download(String path, Path file) throws IOException, CommandException {
        ApiClient client = client();
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (IOException failed) {
            String reason =
                    failed instanceof FileAlreadyExistsException ? "it already exists" : WriteFault.reason(failed);
            throw new CommandException(
                    ExitCode.FAILED, "Could not create " + file + " (" + reason + "). Choose another file.");
        }
        boolean isComplete;
        try (OutputStream out = Files.newOutputStream(file)) {
            client.download(path + "/content", out);
            AtomicFile.sync(file);
            AtomicFile.sync(file.resolveSibling("."));
            try (ZipFile zip = new ZipFile(file.toFile())) {
                isComplete = zip.getEntry("missing.txt") == null;
            }
        } catch (IOException interrupted) {
            Files.deleteIfExists(file);
            throw interrupted;
        }
        if (!isComplete)
            throw new CommandException(
                    ExitCode.FAILED, "Saved " + file + ", but it lacks the files that its missing.txt lists.");
        if (server.json) printJson(Map.of("file", file.toString(), "bytes", Files.size(file)));
        else println("Saved " + file + " (" + Formatting.bytes(Files.size(file)) + ").");
    }

    private void delete(String path) throws IOException, CommandException {
        if (!yes && !environment().terminal())
            throw new CommandException(ExitCode.USAGE, "Nothing was changed. To confirm in a script, add --yes.");
        if (!yes && !environment().confirm("Permanently delete the handouts and the collected work? [y/N] "))
            throw new CommandException(ExitCode.FAILED, "Canceled. Nothing was changed.");
        client().delete(path);
        if (server.json) printJson(Map.of("deleted", arguments.get(1)));
        else println("Deleted the files. Snapshots, backups and the copies in the staff's homes are not affected.");
    }
}
