package org.carrel.web.page;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.domain.route.SafePath;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestId;
import org.carrel.web.rest.QueueTickets;

/// Where in its session a link to an app leads: `/app/<app>?to=report/3&year=2025` to `report/3?year=2025` below the
/// session's address. What stands behind `?` is the app's, but for `to` and what our own pages add, which begins with
/// `carrel-`.
/// @param words the parameters as sent, those that name the page among them, without those of the start itself
/// @param whole `to` is the app's too; only `carrel-to` names a page
public record DeepLink(List<String> words, boolean whole) {
    private static final String TO = "to";
    static final String OUR_TO = "carrel-to";
    /// The values in a bookmark are JSON.
    private static final Pattern INPUT_NAMED_TO = Pattern.compile("to=((%22|%5B|%7B|\\[).*|-?[0-9.]+|true|false|null)");
    private static final Set<String> OF_BOOKMARKS = Set.of("_inputs_", "_values_", "_state_id_");
    /// asks before it starts
    static final String ASK = "carrel-ask";
    static final String TICKET = "carrel-ticket";
    static final String ELSEWHERE = "carrel-elsewhere";
    static final String ON = "carrel-on";
    /// a visitor's second step
    static final String ENTER = "carrel-enter";
    private static final Set<String> OF_THE_START = Set.of(ASK, TICKET, ELSEWHERE, ON, ENTER);
    /// as the address of a place in line names it at a node of an earlier version
    private static final String PLAIN_TICKET = "ticket";

    public DeepLink {
        words = List.copyOf(words);
    }

    /// @param query as sent, without `?`
    static DeepLink of(String query, boolean whole) {
        List<String> words = new ArrayList<>();
        for (String word : query.split("&")) if (!word.isEmpty() && !OF_THE_START.contains(name(word))) words.add(word);
        boolean namesPage = words.stream().map(DeepLink::name).anyMatch(OUR_TO::equals);
        boolean isInput = isBookmark(query) && words.stream().anyMatch(INPUT_NAMED_TO.asMatchPredicate());
        return new DeepLink(words, whole || namesPage || isInput);
    }

    /// Whether the query is a Shiny bookmark.
    static boolean isBookmark(String query) {
        return Stream.of(query.split("&")).map(DeepLink::name).anyMatch(OF_BOOKMARKS::contains);
    }

    /// The same address, but with consent: for links from elsewhere that first led through the sign-in.
    static String askingFirst(String next) {
        if (!next.startsWith("/app/")) return next;
        String[] parts = next.split("#", 2)[0].split("\\?", 2);
        return of(parts.length > 1 ? parts[1] : "", true).behind(parts[0], ASK + "=1");
    }

    static Optional<RequestId> ticket(Request request) {
        return Optional.ofNullable(request.parameters().get(TICKET))
                .flatMap(QueueTickets::read)
                .or(() -> Optional.ofNullable(request.parameters().get(PLAIN_TICKET))
                        .flatMap(QueueTickets::recognize));
    }

    boolean isFrontDoor() {
        return words.isEmpty();
    }

    /// The same place, behind an address of ours.
    /// @param ours more parameters, which come first
    public String behind(String path, String... ours) {
        List<String> all = new ArrayList<>(List.of(ours));
        all.addAll(words);
        return all.isEmpty() ? path : path + "?" + String.join("&", all);
    }

    /// What follows the session's own address, which ends with `/`. A path that would lead out of the session is none.
    public String below() {
        String to = "";
        List<String> query = new ArrayList<>();
        for (String word : words) {
            String name = name(word);
            if (!name.equals(OUR_TO) && (whole || !name.equals(TO))) query.add(word);
            else if (word.length() > name.length()) to = path(word.substring(name.length() + 1));
        }
        return to + (query.isEmpty() ? "" : "?" + String.join("&", query));
    }

    private static String path(String encoded) {
        try {
            String path = URLDecoder.decode(encoded, StandardCharsets.UTF_8);
            boolean leaves = path.matches("(?i)(.*/)?(\\.|%2e){1,2}(/.*)?") || path.matches(".*[?#].*");
            return SafePath.isSafe("/" + path) && !leaves ? path : "";
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    private static String name(String word) {
        int equals = word.indexOf('=');
        return equals < 0 ? word : word.substring(0, equals);
    }
}
