package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.SessionInfo;

/// Finds the session that a user means by an id or by the name of an app.
final class SessionChoice {
    private static final Pattern ID = Pattern.compile("[a-z2-7]{16}");

    private SessionChoice() {}

    /// @param word  id of a session, or name of an app
    /// @param name  of the session, when there may be several of one app
    /// @param ended whether one that has ended will do, when no live one is there
    static SessionInfo find(ApiClient client, String word, Optional<String> name, boolean ended)
            throws IOException, Failure {
        if (ID.matcher(word).matches()) {
            Optional<SessionInfo> byId = byId(client, word);
            if (byId.isPresent()) return byId.get();
        }
        if (!word.matches("[a-zA-Z0-9_-]{1,64}"))
            throw new Failure(Exit.USAGE, "\"" + Formatting.clean(word) + "\" is not a valid session ID or app name.");
        List<SessionInfo> mine = client
                .list(ApiWords.SESSIONS + "?app=" + word + (client.isLocal() ? "&all=true" : ""), SessionInfo.class)
                .stream()
                .filter(session -> name.isEmpty() || session.name().equals(name.get()))
                .toList();
        // one that was begun anew is meant, not the one on the silent machine
        List<SessionInfo> live = mine.stream()
                .filter(session -> !session.state().equals("ended"))
                .filter(session -> session.silentSince() == null || session.successor() == null)
                .toList();
        if (live.size() > 1) throw new Failure(Exit.USAGE, several(word, live));
        if (live.size() == 1) return live.getFirst();
        if (ended && !mine.isEmpty()) return mine.getFirst();
        throw new Failure(
                Exit.NOT_FOUND,
                "You have no session of the app " + word + ". To list your sessions, run: carrel sessions");
    }

    private static String several(String app, List<SessionInfo> live) {
        boolean names = live.stream().map(SessionInfo::name).distinct().count() == live.size();
        return "You have several sessions of " + app + ": "
                + live.stream()
                        .map(session -> names
                                ? session.name()
                                : session.name() + " on " + session.node() + " (" + session.id() + ")")
                        .map(Formatting::clean)
                        .collect(Collectors.joining(", "))
                + (names ? ". Choose one with --name, or specify the session ID." : ". Specify the session ID.");
    }

    private static Optional<SessionInfo> byId(ApiClient client, String id) throws IOException {
        try {
            return Optional.of(client.get(ApiWords.SESSIONS + "/" + id, SessionInfo.class));
        } catch (ApiException answer) {
            if (answer.status() == 404) return Optional.empty(); // an app may be called like that
            throw answer;
        }
    }
}
