package org.carrel.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.GrantRequest;
import org.carrel.api.Me;
import org.carrel.api.QuotaInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel quota`, which shows quotas and manages temporary increases (grants).
@Command(
        name = "quota",
        description = {
            "Show your session limits and how much session time you have left this week.",
            "Administrators can also see the quotas of other users and raise a"
                    + " quota temporarily. Such an increase is called a grant."
        },
        footer = {
            "",
            "Example:",
            "  carrel quota                              show your own quota",
            "  carrel quota --all                        list the quotas of all users",
            "  carrel quota grant ada +10h --expires 7d  add 10 hours a week, for 7 days",
            "  carrel quota grant ada +2                 allow 2 more sessions at a time",
            "  carrel quota end ada 1f00ba4d             end a temporary increase early"
        })
final class QuotaCommand extends ApiCommand {
    private static final Pattern INCREASE = Pattern.compile("\\+(\\d{1,4})([mhd]?)");
    private static final String USAGE = "Use one of: carrel quota, carrel quota USER, carrel"
            + " quota grant USER +10h, carrel quota end USER GRANT";

    @Parameters(
            paramLabel = "[USER | grant USER +TIME|+SESSIONS | end USER GRANT]",
            arity = "0..4",
            description = "Give a user name to show that user's quota. Use `grant` to increase a quota temporarily,"
                    + " or `end` to cancel an increase. Without arguments, the command shows your own quota.")
    List<String> arguments = List.of();

    @Option(
            names = "--all",
            description = "Show the quotas of all users who have a session, a"
                    + " temporary quota increase, or any usage this week.")
    boolean all;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "How long the quota increase lasts, such as 12h or 7d (default: 7d).")
    Optional<String> expires = Optional.empty();

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        if ((all || client.isLocal()) && arguments.isEmpty())
            return show(client.list(ApiProtocol.QUOTAS, QuotaInfo.class));
        if (arguments.isEmpty())
            return show(fetchQuota(client, client.get(ApiProtocol.ME, Me.class).user()));
        if (arguments.size() == 1 && !all) return show(fetchQuota(client, arguments.getFirst()));
        if (arguments.size() >= 3 && arguments.getFirst().equals("grant")) return grant(client, arguments.get(1));
        if (arguments.size() == 3 && arguments.getFirst().equals("end")) {
            client.delete(path(arguments.get(1)) + "/grants/" + checkGrantId(arguments.get(2)));
            printlnError("Ended the temporary quota increase.");
            return ExitCode.OK.code();
        }
        throw new CommandException(ExitCode.USAGE, USAGE);
    }

    private static List<QuotaInfo> fetchQuota(ApiClient client, String user) throws IOException, CommandException {
        return List.of(client.get(path(user), QuotaInfo.class));
    }

    private static String path(String user) throws CommandException {
        if (!user.matches("[a-z0-9_][a-z0-9_.@-]{0,63}"))
            throw new CommandException(
                    ExitCode.USAGE, "\"" + Formatting.clean(user) + "\" is not a valid user name. " + USAGE);
        return ApiProtocol.QUOTAS + "/" + user;
    }

    private static String checkGrantId(String text) throws CommandException {
        if (!text.matches("[a-z0-9]{1,16}"))
            throw new CommandException(
                    ExitCode.USAGE,
                    "\"" + Formatting.clean(text)
                            + "\" is not a valid grant ID. A grant is a temporary quota increase. To"
                            + " list a user's grants and their IDs, run: carrel quota USER");
        return text;
    }

    private int grant(ApiClient client, String user) throws IOException, CommandException {
        long seconds = 0;
        int sessions = 0;
        for (String argument : arguments.subList(2, arguments.size())) {
            Matcher increase = INCREASE.matcher(argument);
            if (!increase.matches())
                throw new CommandException(
                        ExitCode.USAGE,
                        "\"" + Formatting.clean(argument)
                                + "\" is not a valid amount. Use a value such as +10h (10 more"
                                + " hours a week) or +2 (2 more sessions at a time).");
            int number = Integer.parseInt(increase.group(1));
            switch (increase.group(2)) {
                case "m" -> seconds += Duration.ofMinutes(number).toSeconds();
                case "h" -> seconds += Duration.ofHours(number).toSeconds();
                case "d" -> seconds += Duration.ofDays(number).toSeconds();
                default -> sessions += number;
            }
        }
        GrantRequest request = new GrantRequest(
                seconds, sessions, expires.map(TokenCommand::parseSeconds).orElse(null));
        return show(List.of(client.post(path(user) + "/grants", request, QuotaInfo.class)));
    }

    private int show(List<QuotaInfo> quotas) {
        if (server.json) {
            printJson(quotas.size() == 1 && !all ? quotas.getFirst() : Map.of("items", quotas));
            return ExitCode.OK.code();
        }
        List<List<String>> rows = new ArrayList<>();
        for (QuotaInfo quota : quotas) rows.addAll(rows(quota));
        if (rows.isEmpty()) printlnError("No quotas apply.");
        else printTable(List.of("USER", "WHAT", "USED", "MOST", ""), rows);
        quotas.stream()
                .flatMap(quota -> quota.silent().stream())
                .distinct()
                .forEach(node -> printlnError(
                        Formatting.clean(node) + " did not respond, so usage on that server is not included."));
        return ExitCode.OK.code();
    }

    private List<List<String>> rows(QuotaInfo quota) {
        Instant now = now();
        List<List<String>> rows = new ArrayList<>();
        for (QuotaInfo.LimitInfo limit : quota.sessions()) {
            String label = switch (limit.of()) {
                case "user" -> "sessions";
                case "user-in-app" -> "sessions of " + limit.name();
                case "app" -> "all users' sessions of " + limit.name();
                case "group" -> "all sessions of group " + limit.name();
                default -> "sessions, " + limit.of(); // A newer server may report other kinds of limits.
            };
            String full = limit.used() >= limit.most() ? "full" : "";
            rows.add(List.of(quota.user(), label, "" + limit.used(), "" + limit.most(), full));
        }
        for (QuotaInfo.BudgetInfo budget : quota.time()) {
            boolean spent = budget.usedSeconds() >= budget.mostSeconds();
            rows.add(List.of(
                    quota.user(),
                    "time this week" + (budget.app() == null ? "" : " in " + budget.app()),
                    hours(budget.usedSeconds()),
                    hours(budget.mostSeconds()),
                    spent
                            ? "used up, resets " + Formatting.ago(budget.again(), now)
                            : hours(budget.mostSeconds() - budget.usedSeconds()) + " left"));
        }
        for (QuotaInfo.GrantInfo grant : quota.grants())
            rows.add(List.of(
                    quota.user(),
                    "granted by " + grant.by(),
                    "",
                    (grant.seconds() > 0 ? "+" + hours(grant.seconds()) + " " : "")
                            + (grant.sessions() > 0 ? "+" + grant.sessions() : ""),
                    grant.id() + ", expires " + Formatting.ago(grant.until(), now)));
        return rows;
    }

    private static String hours(long seconds) {
        return "%d:%02d h".formatted(seconds / 3600, seconds / 60 % 60);
    }
}
