package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.base.json.Json;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandErrorMessages;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel end-term`, which removes a group's users and archives or deletes their files.
@Command(
        name = "end-term",
        description = {
            "Remove a group's users, and archive or delete their files.",
            "Without --archive or --delete, the command only shows a preview. Administrators, users who are also in other groups and users who store collected assignments are kept."
        },
        footer = {
            "",
            "Example:",
            "  carrel end-term stats-2026",
            "  carrel end-term 'Statistics 101'",
            "  carrel end-term stats-2026 --archive /srv/archive/stats-2026",
            "  carrel end-term stats-2026 --also-in students --delete"
        })
public final class EndTermCommand extends ApiCommand {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    @Parameters(
            paramLabel = "GROUP",
            description = "The group whose term has ended, or the name of a course. With --yes, write course:NAME.")
    String group = "";

    @Option(
            names = "--archive",
            paramLabel = "DIRECTORY",
            description = "Save each user's files in this directory before deleting them.")
    Optional<Path> archive = Optional.empty();

    @Option(names = "--delete", description = "Delete the files without an archive.")
    boolean delete;

    @Option(
            names = "--also-in",
            paramLabel = "GROUP",
            split = ",",
            description = "Remove members even if they are also in these groups.")
    List<String> alsoIn = new ArrayList<>();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        if (delete && archive.isPresent())
            throw new CommandException(ExitCode.USAGE, "Use either --archive or --delete.");
        ApiClient client = server.localClient(environment(), "carrel end-term");
        CourseNames courses = CourseNames.fetch(client);
        TermPreview preview = select(client, courses);
        List<TermMember> selected = preview.members().stream()
                .filter(it -> it.keptBecause() == null)
                .toList();
        show(preview);
        preview.members().stream()
                .flatMap(it -> it.groups().stream())
                .distinct()
                .forEach(name -> courses.titleOf(name)
                        .ifPresent(title -> printlnError(name + " is the course '" + title + "'.")));
        if (selected.isEmpty() || (archive.isEmpty() && !delete)) {
            printlnError(
                    selected.isEmpty()
                            ? "The group " + group + " has no users to remove."
                            : "Nothing was changed. To continue, add --archive DIRECTORY or --delete.");
            if (archive.isPresent() || delete) revokeLinks(client);
            return ExitCode.OK.code();
        }
        confirm(selected.size());
        if (archive.isPresent()) Files.createDirectories(archive.get());
        int removed = 0;
        for (TermMember member : selected) if (remove(client, member, preview)) removed++;
        printlnError("Removed " + removed + " of " + selected.size() + " users.");
        courses.titleOf(group)
                .ifPresent(title -> printlnError("The course '" + title
                        + "' keeps its meetings and archives. To free its seats, delete it on the page Courses."));
        if (removed < selected.size())
            throw new CommandException(
                    ExitCode.FAILED,
                    "Fix the problems above, and run the command again. A user whose archive failed stays disabled until you run: carrel user enable USER");
        return ExitCode.OK.code();
    }

    /// Each removal revokes the links, but the term also ends if all members are kept.
    private void revokeLinks(ApiClient client) throws IOException, CommandException {
        String question = "Revoke the invitation links of " + group + "? [y/N] ";
        if (yes || environment().confirm(question)) client.delete(ApiProtocol.OPEN_INVITATIONS + "/" + group);
    }

    /// Replaces the names of courses with their groups, and fetches the members.
    private TermPreview select(ApiClient client, CourseNames courses) throws IOException, CommandException {
        group = courses.groupOf(group);
        for (int i = 0; i < alsoIn.size(); i++) alsoIn.set(i, courses.groupOf(alsoIn.get(i)));
        checkGroups();
        TermPreview preview = client.get(path(""), TermPreview.class);
        if (!preview.members().isEmpty() || !courses.hasTitle(group)) return preview;
        // A script that runs again after its group is empty must not continue with a course of the same name.
        if (yes) {
            printlnError("To select the course with this name, write " + CourseNames.PREFIX + group + ".");
            return preview;
        }
        group = courses.groupOf(CourseNames.PREFIX + group);
        return client.get(path(""), TermPreview.class);
    }

    private void checkGroups() throws CommandException {
        try {
            var _ = new TermSelection(group, Set.copyOf(alsoIn));
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(ExitCode.USAGE, Formatting.clean(String.valueOf(invalid.getMessage())));
        }
    }

    private String path(String suffix) {
        return TermResources.TERMS + "/" + group + suffix + "?also=" + String.join(",", alsoIn);
    }

    private void show(TermPreview preview) {
        if (server.json) printJson(preview);
        else if (!preview.members().isEmpty())
            printTable(
                    List.of("USER", "NAME", "HOME", "ACTION"),
                    preview.members().stream()
                            .map(it -> List.of(
                                    it.user(),
                                    it.name(),
                                    Objects.requireNonNullElse(it.node(), ""),
                                    action(it, preview)))
                            .toList());
        for (String node : preview.unreachable())
            printlnError(node
                    + " is not responding. It will delete its copies of the removed users' files when it returns."
                    + (delete
                            ? ""
                            : " With --archive, it keeps any copy that may have other work, and raises an alert."));
    }

    private String action(TermMember member, TermPreview preview) {
        if (member.keptBecause() != null) return "keep: " + member.keptBecause();
        if (!delete && isUnreachable(member, preview)) return "cannot be archived until " + member.node() + " returns";
        return member.hasSystemAccount() ? "remove, but keep the system account's home" : "remove";
    }

    private static boolean isUnreachable(TermMember member, TermPreview preview) {
        return member.node() != null && preview.unreachable().contains(member.node());
    }

    private void confirm(int count) throws CommandException {
        if (yes) return;
        if (!environment().terminal())
            throw new CommandException(ExitCode.USAGE, "Nothing was changed. To confirm in a script, add --yes.");
        String question = "Remove " + count + (count == 1 ? " user" : " users") + " and permanently delete their files "
                + (delete ? "without an archive" : "after archiving them") + "? [y/N] ";
        if (!environment().confirm(question))
            throw new CommandException(ExitCode.FAILED, "Canceled. Nothing was changed.");
    }

    /// @return whether the user was removed
    private boolean remove(ApiClient client, TermMember member, TermPreview preview) {
        try {
            if (archive.isPresent()) {
                if (isUnreachable(member, preview)) throw new IOException(member.node() + " is not responding");
                save(client, member, archive.get(), preview.mayHaveHome(member));
            }
            client.delete(path("/" + member.account()) + "&archived=" + archive.isPresent());
            return true;
        } catch (IOException failed) {
            String reason = failed instanceof ApiException refused
                    ? CommandErrorMessages.serverMessage(refused)
                    : String.valueOf(failed.getMessage());
            printlnError("Could not remove " + member.user() + ": " + Formatting.clean(reason));
            return false;
        }
    }

    private void save(ApiClient client, TermMember member, Path directory, boolean mayHaveHome) throws IOException {
        String name = member.user() + "-" + TIME.format(now());
        // This comes first, so that no user is disabled if the directory is not writable.
        Path details = directory.resolve(name + ".json");
        AtomicFile.replace(details, Json.bytes(member), "rw-------");
        String source = path("/" + member.account() + "/archive");
        try {
            client.post(source, Map.of());
            long entries = ArchiveFile.save(
                    number -> client.get(source + "&chunk=" + number, OutgoingTransfer.Chunk.class),
                    directory,
                    name + ".tar.gz",
                    mayHaveHome);
            printlnError("Verified " + name + ".tar.gz (" + entries + " entries).");
        } catch (IOException failed) {
            Files.deleteIfExists(details);
            throw failed;
        }
    }
}
