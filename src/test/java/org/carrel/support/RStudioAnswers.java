package org.carrel.support;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.support.RStudioServerDouble.Reply;

/// The table of expected RStudio Server responses in `answers.txt`. That file documents its own format.
///
/// The table can be regenerated from a running server, recording the same values. A server matches the table if the two
/// texts are equal.
record RStudioAnswers(List<String> lines) {
    private static final String INDENT = "    ";
    private static final String AND_MORE = "…";
    private static final ObjectMapper JSON = new ObjectMapper();

    /// @param who the user whose cookie is sent
    /// @param headers the headers other than the cookie
    record Question(String who, String method, String path, List<String> headers, String body) {
        static Question of(String line) {
            int cut = line.indexOf(" < ");
            List<String> tokens = List.of((cut < 0 ? line : line.substring(0, cut)).split(" "));
            List<String> headers = new ArrayList<>(tokens.subList(3, tokens.size()));
            if (!tokens.getFirst().endsWith("-")) headers.add("X-RS-CSRF-Token:tok");
            headers.replaceAll(header -> header.replaceFirst(":", ": "));
            return new Question(
                    tokens.getFirst().replace("-", ""),
                    tokens.get(1),
                    tokens.get(2),
                    headers,
                    cut < 0 ? "" : line.substring(cut + 3));
        }
    }

    interface Server {
        /// @param client the client ID of the most recently initialized page
        Reply ask(Question question, String client) throws Exception;
    }

    static RStudioAnswers read(Path file) throws IOException {
        return new RStudioAnswers(Files.readAllLines(file));
    }

    String text() {
        return String.join("\n", lines);
    }

    /// Returns the table with the given server's responses.
    String recordFrom(Server server) throws Exception {
        List<String> given = new ArrayList<>();
        String client = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith(INDENT)) continue;
            given.add(line);
            if (line.isBlank() || line.startsWith("#")) continue;
            List<String> expected = lines.subList(i + 1, lines.size()).stream()
                    .takeWhile(next -> next.startsWith(INDENT))
                    .toList();
            Reply reply = server.ask(Question.of(line), client);
            if (line.contains("/client_init") && reply.body().contains("clientId"))
                client = reply.body().replaceAll("(?s).*\"clientId\":\"([^\"]*)\".*", "$1");
            given.add(INDENT + head(reply, expected.isEmpty() ? "" : expected.getFirst()));
            for (String cookie : cookies(reply)) given.add(INDENT + cookie);
            fields(reply, expected.isEmpty() ? "" : expected.getLast()).ifPresent(it -> given.add(INDENT + it));
        }
        return String.join("\n", given);
    }

    private static String head(Reply reply, String expected) {
        SortedMap<String, String> headers = new TreeMap<>();
        reply.head()
                .lines()
                .skip(1)
                .map(line -> line.split(": *", 2))
                .forEach(field -> headers.put(field[0], field[1]));
        return reply.status() + " " + format(headers, split(expected));
    }

    private static List<String> split(String expected) {
        return Arrays.asList(expected.strip().split(" "));
    }

    /// Formats the names, and includes a value only where the table has one.
    private static String format(SortedMap<String, String> given, List<String> expected) {
        List<String> shown = new ArrayList<>();
        given.forEach((name, value) ->
                shown.add(expected.stream().anyMatch(word -> word.startsWith(name + "=")) ? name + "=" + value : name));
        return String.join(" ", shown);
    }

    private static List<String> cookies(Reply reply) {
        return reply.head()
                .lines()
                .filter(line -> line.startsWith("Set-Cookie: "))
                .map(line -> line.substring("Set-Cookie: ".length())
                        .replaceAll("^([^=]*)=[^;]*", "$1")
                        .replaceAll("expires=[^;]*", "expires"))
                .map("sets "::concat)
                .toList();
    }

    private static Optional<String> fields(Reply reply, String expected) {
        JsonNode answer;
        try {
            answer = JSON.readTree(reply.body());
        } catch (JsonProcessingException text) {
            return Optional.empty();
        }
        if (!answer.isObject()) return Optional.empty();
        SortedMap<String, String> fields = new TreeMap<>();
        collect("", answer, fields);
        List<String> wanted = split(expected);
        boolean partly = wanted.contains(AND_MORE);
        if (partly)
            fields.keySet()
                    .removeIf(name ->
                            wanted.stream().noneMatch(word -> word.equals(name) || word.startsWith(name + "=")));
        return Optional.of(format(fields, wanted) + (partly ? " " + AND_MORE : ""));
    }

    private static void collect(String above, JsonNode node, SortedMap<String, String> fields) {
        if (!node.isObject() || node.isEmpty()) fields.put(above, node.asText());
        else
            node.fieldNames()
                    .forEachRemaining(
                            name -> collect(above.isEmpty() ? name : above + "." + name, node.path(name), fields));
    }
}
