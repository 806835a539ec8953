package org.carrel.feature.notices;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel notice`, which sets, lists and removes notices for all users.
@Command(
        name = "notice",
        description = {
            "Show a notice to all users.",
            "The notice appears on every page and inside open apps. It replaces any earlier notice"
                    + " set with this command. Without TEXT, this command lists the current notices."
        },
        footer = {
            "",
            "Example:",
            "  carrel notice \"Maintenance today at 18:00. Please save your work.\" --until 20:00 --warning",
            "  carrel notice --end"
        })
public final class NoticeCommand extends ApiCommand {

    @Parameters(paramLabel = "TEXT", arity = "0..1", description = "Text of the notice, up to 400 characters.")
    String text = "";

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "When to remove the notice, in this computer's local time. Examples: 18:00,"
                    + " 2026-10-09T18:00. By default, the notice stays until you use --end.")
    String until = "";

    @Option(names = "--warning", description = "Show the notice as a warning.")
    boolean warning;

    @Option(
            names = "--end",
            description = "Remove the notice that was set with this command. Notices"
                    + " defined in the settings file are not affected.")
    boolean end;

    @Override
    public Integer call() throws IOException, CommandException {
        if (text.isBlank() && (warning || !until.isEmpty()) || end && !text.isBlank())
            throw new CommandException(
                    ExitCode.USAGE,
                    end
                            ? "--end cannot be used with a notice text."
                            : "--until and --warning require the text of the notice.");
        ApiClient client = client();
        if (end) end(client);
        else if (text.isBlank()) list(client.list(NoticeResources.NOTICES, NoticeInfo.class));
        else announce(client);
        return ExitCode.OK.code();
    }

    private void announce(ApiClient client) throws IOException, CommandException {
        NoticeInfo notice = new NoticeInfo(text.strip(), null, warning ? "warning" : "info", null, parseUntil());
        NoticeInfo response = client.post(NoticeResources.NOTICES, notice, NoticeInfo.class);
        if (server.json) printJson(response);
        else println("The notice is now shown to all users" + expirySuffix(response) + ".");
    }

    private void end(ApiClient client) throws IOException {
        client.delete(NoticeResources.NOTICES);
        if (!server.json) println("Removed the notice.");
    }

    private void list(List<NoticeInfo> notices) {
        if (server.json) printJsonItems(notices);
        else if (notices.isEmpty()) println("There are no active notices.");
        else for (NoticeInfo notice : notices) println(Formatting.clean(notice.text()) + expirySuffix(notice));
    }

    private static String expirySuffix(NoticeInfo notice) {
        return Optional.ofNullable(notice.until())
                .map(at -> " (until " + at.atZone(ZoneId.systemDefault()).toLocalDateTime() + ")")
                .orElse("");
    }

    /// Parses the `--until` option. A time without a date means the next occurrence of that time.
    private @Nullable Instant parseUntil() throws CommandException {
        if (until.isEmpty()) return null;
        LocalDateTime now = LocalDateTime.ofInstant(now(), ZoneId.systemDefault());
        try {
            LocalDateTime end = until.length() > 5
                    ? LocalDateTime.parse(until.replace(' ', 'T'))
                    : now.with(LocalTime.parse(until));
            if (until.length() <= 5 && !end.isAfter(now)) end = end.plusDays(1);
            if (!end.isAfter(now)) throw new CommandException(ExitCode.USAGE, "--until must be a time in the future.");
            return end.atZone(ZoneId.systemDefault()).toInstant();
        } catch (DateTimeException invalid) {
            throw new CommandException(ExitCode.USAGE, "--until must be a time such as 18:00 or 2026-10-09T18:00.");
        }
    }
}
