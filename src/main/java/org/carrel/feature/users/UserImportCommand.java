package org.carrel.feature.users;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.users.roster.RosterInfo;
import org.carrel.feature.users.roster.RosterLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel user import`, which creates and updates users from a class list or a users file.
@Command(
        name = "import",
        description = {
            "Import users from a class list (a CSV file of students) or from a Carrel users file.",
            "A class list is a CSV file exported from a spreadsheet or learning platform. This"
                    + " command shows a preview and asks for confirmation. In scripts, --yes is required."
        },
        footer = {
            "",
            "Example:",
            "  carrel user import class.csv --group stats",
            "  carrel user import class.csv --yes --csv > links.csv"
        })
final class UserImportCommand extends UserCommand.Change {
    /// Together, these requests outlast the minute after which a mail server's rate limit ends.
    private static final int MAX_STALLED_REQUESTS = 5;

    private static final int MAX_FILE_BYTES = 1 << 20;

    @Parameters(index = "0", paramLabel = "FILE", description = "Class list (CSV) or users file to import.")
    Path file = Path.of("");

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            split = ",",
            description = "Add all imported users to this group, in addition to the groups in the file.")
    List<String> groups = List.of();

    @Option(
            names = "--mail",
            description = "Email an invitation link to each user, at the address given in the class list.")
    boolean mail;

    @Option(names = "--csv", description = "Print the invitation links as CSV.")
    boolean csv;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Override
    public Integer call() throws IOException, CommandException {
        byte[] content = read(file);
        return send(client -> previewAndImport(client, content));
    }

    private int previewAndImport(ApiClient client, byte[] content) throws IOException, CommandException {
        RosterInfo plan = send(client, content, "");
        RosterPreview preview = new RosterPreview(plan);
        if (!server.options.json)
            preview.lines(environment().colours()).forEach(environment().err()::println);
        if (preview.changes() == 0 && !(preview.invited() > 0 && confirm("Create new invitation links?"))) {
            if (server.options.json) printJson(plan);
            else printlnError("There are no changes to import.");
            return ExitCode.OK.code();
        }
        if (preview.changes() > 0 && !confirm("Import these users?"))
            throw new CommandException(
                    ExitCode.FAILED, "No users were imported. To skip the confirmation prompt, use --yes.");
        RosterInfo result = apply(client, content);
        if (server.options.json) printJson(result);
        else report(plan, result);
        return ExitCode.OK.code();
    }

    private RosterInfo send(ApiClient client, byte[] content, String extraQuery) throws IOException {
        String encodedGroups = URLEncoder.encode(String.join(",", groups), StandardCharsets.UTF_8);
        String query = (groups.isEmpty() ? "" : "groups=" + encodedGroups + "&") + extraQuery;
        return client.postFile(
                RosterResources.ROSTER + (query.isEmpty() ? "" : "?" + query), "text/csv", content, RosterInfo.class);
    }

    private boolean confirm(String question) {
        return yes || environment().confirm(question + " [y/N] ");
    }

    private RosterInfo apply(ApiClient client, byte[] content) throws IOException {
        try {
            return mail ? applyAndMail(client, content) : send(client, content, "apply=true");
        } catch (IOException interrupted) {
            printlnError("The import may be incomplete. Run the same command again to finish it and to get the links.");
            throw interrupted;
        }
    }

    /// Imports the users and emails their invitations. The server limits the time that one request spends sending
    /// emails. This method therefore repeats the request until no emails remain or several in a row send none.
    private RosterInfo applyAndMail(ApiClient client, byte[] content) throws IOException {
        RosterInfo first = send(client, content, "apply=true&mail=true");
        RosterInfo last = first;
        Set<String> mailed = new HashSet<>();
        int stalled = 0;
        while (true) {
            stalled = mailed.addAll(usersWithLink(last, true)) ? 0 : stalled + 1;
            if (Objects.requireNonNullElse(last.unsent(), 0) == 0 || stalled == MAX_STALLED_REQUESTS) break;
            printlnError("Emails left to send: " + last.unsent() + ".");
            last = send(client, content, "apply=true&mail=true");
        }
        List<RosterLine> lines = first.items().stream()
                .map(line -> line.link() != null && mailed.contains(line.user()) ? line.asMailed() : line)
                .toList();
        return new RosterInfo(
                lines, first.guessed(), first.headerLine(), first.columns(), first.invited(), last.unsent());
    }

    private static List<String> usersWithLink(RosterInfo result, boolean mailed) {
        return result.items().stream()
                .filter(line -> line.link() != null && line.mailed() == mailed)
                .map(line -> String.valueOf(line.user()))
                .toList();
    }

    private void report(RosterInfo plan, RosterInfo result) {
        InvitationLink.print(
                result.items().stream()
                        .filter(it -> it.link() != null)
                        .map(it -> new InvitationLink(it.user(), it.name(), it.link(), it.email(), it.expires()))
                        .toList(),
                csv,
                environment());
        Set<RosterLine> announced = Set.copyOf(plan.items());
        for (RosterLine line : result.items())
            if (line.why() != null && !announced.contains(line))
                printlnError(Formatting.clean("Line " + line.line() + " was skipped: " + line.why() + "."));
        if (!mail) return;
        printlnError("Links emailed now or in the last hour: "
                + usersWithLink(result, true).size() + ".");
        List<String> unsent = usersWithLink(result, false);
        if (!unsent.isEmpty())
            printlnError(Formatting.clean("Links that could not be emailed: " + unsent.size() + " ("
                    + String.join(", ", unsent) + "). Run the command again, or send these links yourself."));
    }

    private static byte[] read(Path file) throws IOException, CommandException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_FILE_BYTES + 1);
            if (content.length > MAX_FILE_BYTES)
                throw new CommandException(
                        ExitCode.USAGE,
                        "The file is larger than 1 MiB. Remove the columns that are not needed and try again.");
            return content;
        }
    }
}
