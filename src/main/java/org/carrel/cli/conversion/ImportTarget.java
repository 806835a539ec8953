package org.carrel.cli.conversion;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.file.FileModes;
import org.carrel.cli.conversion.ImportResult.Person;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Writes the result of an import, either to standard output or to a settings file with a users file next to it.
public final class ImportTarget {
    /// The permissions of a new users file, which let the file's group read it. When Carrel next starts, it assigns
    /// the file to its own group.
    private static final FileAttribute<?> GROUP_READABLE = FileModes.of("rw-r-----");

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = {
                "Write the settings to FILE. Imported users and their password"
                        + " hashes go to a file named `users` in the same directory.",
                "Existing files are never overwritten."
            })
    private @Nullable Path output;

    public void emit(ImportResult importResult) throws IOException {
        Path target = output;
        if (target == null) System.out.print(importResult.settings());
        else write(importResult, target.toAbsolutePath());
        importResult.notes().forEach(System.err::println);
        if (target != null) System.err.println("Next: " + nextSteps(importResult, target));
        else if (!importResult.people().isEmpty())
            System.err.println(pluralize(importResult.people().size(), "user")
                    + " not printed. Use -o carrel.yaml to write users and their"
                    + " password hashes to a file named `users` in the same directory.");
    }

    private static String nextSteps(ImportResult importResult, Path settings) {
        String hosts = importResult.settings().contains("\nhosts:")
                ? ""
                : "in the setting `hosts`, add the host name that users enter in their"
                        + " browser; requests for other host names are refused.\nThen: ";
        String addUsersHint = importResult.people().isEmpty()
                ? "\nThen: add users with `carrel user add NAME`. To"
                        + " create an administrator, append `--group admin`."
                : "";
        return hosts + checkAndStart(settings) + addUsersHint;
    }

    public static String checkAndStart(Path settings) {
        return "run `carrel check " + settings + "`, and start Carrel with `carrel up --config " + settings
                + "` (or `systemctl restart carrel` if it runs as a service).";
    }

    /// Checks that none of the files exists.
    /// @throws IOException if any file exists. The message includes commands that rename the existing files
    public static void requireAbsent(List<Path> files) throws IOException {
        List<String> existing =
                files.stream().filter(Files::exists).map(Path::toString).toList();
        if (existing.isEmpty()) return;
        List<String> moves = existing.stream()
                .map(file -> "mv " + file + " " + file + ".old")
                .toList();
        throw new IOException(
                String.join(" and ", existing) + (existing.size() == 1 ? " already exists" : " already exist")
                        + ", and the import never overwrites a file. Run `" + String.join(" && ", moves)
                        + "` and repeat the import. Alternatively, choose another location with -o");
    }

    private static void write(ImportResult importResult, Path settings) throws IOException {
        Path users = settings.resolveSibling("users");
        Path directory = settings.resolveSibling("");
        if (!Files.isDirectory(directory))
            throw new IOException(
                    "the directory " + directory + " does not exist; create it, or choose another location with -o");
        requireAbsent(importResult.people().isEmpty() ? List.of(settings) : List.of(settings, users));
        try {
            List<String> lines = lines(importResult.people());
            // Carrel does not start without a users file, even if all apps are open to anonymous visitors.
            if (!importResult.people().isEmpty() || Files.notExists(users))
                create(users, "# name:hash:groups\n" + String.join("", lines), GROUP_READABLE);
            create(settings, importResult.settings());
            System.err.println("Wrote " + settings + " (" + pluralize(importResult.apps(), "app") + ")"
                    + (importResult.people().isEmpty()
                            ? ""
                            : " and " + users + " (" + pluralize(lines.size(), "user") + ")")
                    + ".");
        } catch (FileAlreadyExistsException justNow) {
            throw new IOException(
                    justNow.getFile()
                            + " was not written, because another process created a file with that name during the import",
                    justNow);
        }
    }

    private static String pluralize(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    private static List<String> lines(List<Person> people) {
        List<String> lines = new ArrayList<>();
        for (Person person : people)
            try {
                lines.add(UsersFileContent.line(person.user(), PasswordHash.of(person.password()), person.groups())
                        + "\n");
            } catch (IllegalArgumentException refused) {
                System.err.println("Skipped user " + person.user() + ": " + refused.getMessage());
            }
        return lines;
    }

    private static void create(Path file, String text, FileAttribute<?>... mode) throws IOException {
        try (var out =
                Files.newByteChannel(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode)) {
            var bytes = java.nio.ByteBuffer.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) out.write(bytes);
        }
    }
}
