package org.carrel.cli;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.EventReader;
import org.carrel.api.GuestInfo;
import org.carrel.api.SessionGone;
import org.carrel.api.SessionInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel sessions`, which lists or watches sessions.
@Command(
        name = "sessions",
        description = "List your sessions.",
        footer = {"", "Example:", "  carrel sessions --app faithful --watch"})
final class SessionsCommand extends ApiCommand {
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    @Option(names = "--all", description = "List the sessions of all users (administrators only).")
    boolean all;

    @Option(names = "--app", paramLabel = "APP", description = "List only the sessions of this app.")
    Optional<String> app = Optional.empty();

    @Option(names = "--ended", description = "Include sessions that ended recently.")
    boolean ended;

    @Option(names = "--watch", description = "Keep updating the list until you press Ctrl-C.")
    boolean watch;

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        if (all && !server.canSeeAllUsers(client, environment()))
            throw new CommandException(
                    ExitCode.NOT_SIGNED_IN,
                    "Only administrators can list the sessions of all users."
                            + " To list your own sessions, run: carrel sessions");
        all |= client.isLocal(); // Callers on the local socket own no sessions.
        if (watch) return follow(client);
        List<SessionInfo> sessions =
                client.list(ApiProtocol.SESSIONS + (all ? "?all=true" : ""), SessionInfo.class).stream()
                        .filter(this::matchesFilter)
                        .toList();
        if (server.json) printJsonItems(sessions);
        else {
            print(sessions, client);
            if (all) printGuests(client.list(ApiProtocol.GUESTS, GuestInfo.class));
        }
        return ExitCode.OK.code();
    }

    /// Prints the users who signed in to RStudio Server directly. They consume capacity but have no Carrel session.
    private void printGuests(List<GuestInfo> guests) {
        if (guests.isEmpty()) return;
        Instant now = now();
        println("\nUsers who signed in to RStudio Server directly, outside Carrel:");
        printTable(
                List.of("ACCOUNT", "NODE", "SINCE", "CPU", "MEMORY", "PROJECT"),
                guests.stream()
                        .map(guest -> List.of(
                                guest.account(),
                                guest.node(),
                                Formatting.ago(guest.since(), now),
                                percent(guest.cpuPercent()),
                                Formatting.bytes(guest.memoryBytes()),
                                Optional.ofNullable(guest.project()).orElse("-")))
                        .toList());
    }

    private int follow(ApiClient client) throws IOException {
        Map<String, SessionInfo> sessions = new LinkedHashMap<>();
        try (EventReader events = client.follow(ApiProtocol.EVENTS + (all ? "?all=true" : ""))) {
            for (Optional<EventReader.Event> event = events.next(); event.isPresent(); event = events.next()) {

                switch (event.get().name()) {
                    case "session" -> {
                        SessionInfo session = event.get().dataAs(SessionInfo.class);
                        sessions.put(session.id(), session);
                    }
                    case "gone" ->
                        sessions.remove(event.get().dataAs(SessionGone.class).id());
                    default -> {} // Ignore node events and unknown events from newer servers.
                }
                if (server.json)
                    println("{\"event\":\"" + event.get().name() + "\",\"data\":"
                            + event.get().data() + "}");
                else redraw(sessions, client);
                environment().out().flush();
            }
        }
        throw new IOException("The server closed the event stream.");
    }

    private void redraw(Map<String, SessionInfo> sessions, ApiClient client) {
        List<SessionInfo> wanted = sessions.values().stream()
                .filter(this::matchesFilter)
                .sorted(Comparator.comparing(SessionInfo::since).reversed())
                .toList();
        environment().out().print(environment().terminal() ? CLEAR_SCREEN : "\n");
        print(wanted, client);
    }

    private boolean matchesFilter(SessionInfo session) {
        return (ended || !session.state().equals("ended"))
                && (app.isEmpty() || session.app().equals(app.get()));
    }

    private void print(List<SessionInfo> sessions, ApiClient client) {
        if (sessions.isEmpty()) {
            println("No sessions. To start one, run: carrel start APP");
            return;
        }
        Instant now = now();
        List<String> titles = new ArrayList<>(
                List.of("ID", "APP", "NAME", "STATE", "SINCE", "CPU", "MEMORY", "LAST USE", "NODE", "ADDRESS"));
        if (all) titles.add(1, "OWNER");
        boolean hasProjects = sessions.stream().anyMatch(session -> session.project() != null);
        if (hasProjects) titles.add("PROJECT");
        List<List<String>> rows = new ArrayList<>();
        for (SessionInfo session : sessions) {
            List<String> row = new ArrayList<>(List.of(
                    session.id(),
                    session.app(),
                    session.name(),
                    session.silentSince() == null ? session.state() : "silent",
                    Formatting.ago(session.since(), now),
                    percent(session.cpuPercent()),
                    Optional.ofNullable(session.memoryBytes())
                            .map(Formatting::bytes)
                            .orElse("-"),
                    Optional.ofNullable(session.lastInput())
                            .map(at -> Formatting.ago(at, now))
                            .orElse("-"),
                    session.node(),
                    session.state().equals("ended")
                            ? Optional.ofNullable(session.reason()).orElse("")
                            : session.job() != null ? "-" : client.address().absolute(session.url())));
            if (all) row.add(1, session.owner());
            if (hasProjects) row.add(Optional.ofNullable(session.project()).orElse("-"));
            rows.add(row);
        }
        printTable(titles, rows);
        long asleep = sessions.stream().filter(it -> it.asleepSince() != null).count();
        if (asleep > 0)
            printlnError("Asleep: " + asleep + " of " + sessions.size() + ". A session wakes when it is used.");
        sessions.stream()
                .filter(session -> "warn".equals(session.verdict()))
                .forEach(session -> warnOfPendingStop(session, now));
        sessions.forEach(session -> warnIfUnreachable(session, now));
        for (SessionInfo session : sessions)
            if (session.queue() != null) printlnError(session.id() + ": " + Formatting.queue(session.queue(), now));
    }

    /// If the session's node is or was unreachable, prints the session's status and what the user can do.
    private void warnIfUnreachable(SessionInfo session, Instant now) {
        Instant since = session.silentSince();
        String name = session.name().equals("default") ? "" : " --name " + session.name();
        if (since != null)
            printlnError(session.id() + ": server " + session.node() + " last responded "
                    + Formatting.ago(since, now)
                    + (session.job() != null
                            ? ". The job may still be running."
                            : session.successor() == null
                                    ? ". To restart the session on another server, run: carrel start " + session.app()
                                            + name + " --elsewhere"
                                    : ". Session " + session.successor() + " has replaced this session."));
        else if (session.successor() != null)
            printlnError(session.id() + ": this session is reachable again on server " + session.node()
                    + ". Its replacement, session " + session.successor()
                    + ", is also running. To stop the session that you do not need, run: carrel stop ID");
    }

    private void warnOfPendingStop(SessionInfo session, Instant now) {
        Instant stopsAt = session.stopsAt();
        if (stopsAt == null) return;
        String what = session.id() + " will be stopped " + Formatting.ago(stopsAt, now) + ": "
                + Formatting.clean(String.valueOf(session.reason()));
        String next = Boolean.TRUE.equals(session.stopsAnyway())
                ? "Save your work."
                : "To keep the session running, run: carrel extend " + session.id();
        printlnError(what + ". " + next);
    }

    private static String percent(@Nullable Double value) {
        return value == null ? "-" : String.format(Locale.ROOT, "%.0f %%", value);
    }
}
