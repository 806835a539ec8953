package org.carrel.web.rest;

import java.io.IOException;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.auth.identity.UserStatuses;

/// One request on its way through a route, already allowed to call it.
/// @param who   who asks; empty only for operations that anyone may call
/// @param names what stands for the names in the path
public record ApiCall(Request request, Optional<Principal> who, Map<String, String> names, UserStatuses users) {
    public RequestHead head() {
        return request.head();
    }

    public Principal asker() {
        return who.orElseThrow(); // the router lets nobody else in
    }

    boolean owns(Session session) {
        return AccessPolicy.owns(asker().user(), session, users);
    }

    boolean mayManage(Session session) {
        return AccessPolicy.mayManage(asker(), session, users);
    }

    /// the same, asked by whom it was proved to be
    ApiCall by(Principal proven) {
        return new ApiCall(request, Optional.of(proven), names, users);
    }

    public String name(String key) {
        String value = names.get(key);
        if (value == null)
            throw new IllegalArgumentException("internal error: the API route has no path parameter {" + key + "}");
        return value;
    }

    public Optional<String> parameter(String name) {
        return Optional.ofNullable(request.parameters().get(name)).filter(value -> !value.isEmpty());
    }

    public boolean flag(String name) {
        return switch (parameter(name).orElse("false")) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw refuse(400, name + ": must be true or false");
        };
    }

    public int number(String name, int otherwise, int least, int most) {
        Optional<String> given = parameter(name);
        if (given.isEmpty()) return otherwise;
        String wanted = name + ": must be a whole number from " + least + " to " + most;
        try {
            int value = Integer.parseInt(given.get());
            if (value < least || value > most) throw refuse(400, wanted);
            return value;
        } catch (NumberFormatException _) {
            throw refuse(400, wanted);
        }
    }

    /// A name of the domain, such as that of an app.
    /// @param make throws `IllegalArgumentException` with what is wrong
    public <T> Optional<T> value(String name, Function<String, T> make) {
        try {
            return parameter(name).map(make);
        } catch (IllegalArgumentException wrong) {
            throw refuse(400, name + ": " + wrong.getMessage());
        }
    }

    public Optional<LocalDate> day(String name) {
        try {
            return parameter(name).map(LocalDate::parse).filter(day -> day.getYear() > 1999 && day.getYear() < 3000);
        } catch (DateTimeParseException wrong) {
            throw refuse(400, name + ": must be a date such as 2026-12-01");
        }
    }

    /// An empty body is an empty object.
    public <T> T body(Class<T> type) throws IOException {
        byte[] bytes = request.body().readNBytes(Json.MAX_REQUEST_BYTES + 1);
        if (bytes.length > Json.MAX_REQUEST_BYTES)
            throw refuse(413, "the request body is larger than the limit of " + Json.MAX_REQUEST_BYTES + " bytes");
        if (bytes.length > 0 && !isJson()) throw refuse(415, "the request body must be sent as application/json");
        try {
            return Json.read(bytes.length == 0 ? new byte[] {'{', '}'} : bytes, type);
        } catch (Json.BadJson bad) {
            throw refuse(400, String.valueOf(bad.getMessage()));
        }
    }

    /// A body that is a file, whatever type the client calls it.
    public byte[] file(int mostBytes) throws IOException {
        byte[] bytes = request.body().readNBytes(mostBytes + 1);
        if (bytes.length > mostBytes)
            throw refuse(413, "the uploaded file is larger than the limit of " + mostBytes + " bytes");
        return bytes;
    }

    public Refusal refuse(int status, String detail) {
        return new Refusal(Problems.of(head(), status, detail));
    }

    public static Answer.Whole json(int status, Object value) {
        return Answer.json(status, Json.bytes(value)).with("Cache-Control", "no-store");
    }

    private boolean isJson() {
        String type = head().header("Content-Type").orElse("");
        int semicolon = type.indexOf(';');
        String essence = semicolon < 0 ? type : type.substring(0, semicolon);
        return essence.trim().equalsIgnoreCase("application/json");
    }
}
