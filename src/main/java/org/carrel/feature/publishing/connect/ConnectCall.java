package org.carrel.feature.publishing.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import org.carrel.base.json.Json;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Request;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// One call of somebody who may publish.
/// @param path its groups are what the path names
record ConnectCall(Request request, Principal who, MatchResult path) {
    /// of JSON: all variables of an app fit, however they are escaped
    private static final int JSON_MOST = 256 * 1024;

    Publishing.Asker asker() {
        return new Publishing.Asker(who, request.head());
    }

    /// the app or task that the path names
    String subject() {
        return path.group(1);
    }

    String portal() {
        return portal(request);
    }

    /// as the client has reached it, without a slash
    static String portal(Request request) {
        return request.head().scheme() + "://" + request.head().authority();
    }

    InputStream body(long mostBytes) throws IOException {
        InputStream body = request.body(mostBytes);
        Optional<String> checksum = request.head().header(CheckedBody.HEADER);
        return checksum.isPresent() ? new CheckedBody(body, checksum.get()) : body;
    }

    JsonNode json() throws IOException, PublishRefusal {
        return json(body(JSON_MOST));
    }

    /// Whatever its type is said to be: Quarto calls it plain text.
    static JsonNode json(InputStream body) throws IOException, PublishRefusal {
        byte[] bytes = body.readAllBytes();
        try {
            return Json.readTree(bytes);
        } catch (IOException malformed) {
            // nothing of it is repeated: it may hold secrets
            throw new PublishRefusal(400, "the request body is not valid JSON");
        }
    }

    int number(String parameter, int usual) throws PublishRefusal {
        return number(parameter, request.parameters().getOrDefault(parameter, ""))
                .orElse(usual);
    }

    /// @return empty for an empty text
    static OptionalInt number(String name, String text) throws PublishRefusal {
        if (text.isEmpty()) return OptionalInt.empty();
        if (!text.matches("[0-9]{1,9}")) throw new PublishRefusal(400, name + ": must be a number of up to 9 digits");
        return OptionalInt.of(Integer.parseInt(text));
    }

    /// @return empty where it is missing or null; a number counts as its text
    static String text(JsonNode object, String field) throws PublishRefusal {
        JsonNode value = object.path(field);
        if (value.isContainerNode()) throw new PublishRefusal(400, field + ": must be a string");
        return value.asText("");
    }
}
