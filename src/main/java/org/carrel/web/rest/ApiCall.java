package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Items;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// An API request that has been matched to a route and authorized.
/// @param principal the authenticated caller; empty only for operations that need no authentication
/// @param pathParameters the values of the path parameters, by name
public record ApiCall(
        Request request, Optional<Principal> principal, Map<String, String> pathParameters, UserStatuses users) {
    public RequestHead head() {
        return request.head();
    }

    public Principal caller() {
        return principal.orElseThrow(); // The router rejects unauthenticated requests.
    }

    boolean owns(Session session) {
        return AccessPolicy.owns(caller().user(), session, users);
    }

    boolean mayManage(Session session) {
        return AccessPolicy.mayManage(caller(), session, users);
    }

    /// Returns a copy of this call with the re-authenticated principal as the caller.
    ApiCall withCaller(Principal authenticated) {
        return new ApiCall(request, Optional.of(authenticated), pathParameters, users);
    }

    /// An access decision about the object of a call. It must have no side effects.
    public interface Decision<T> {
        /// @throws ApiRefusal if the caller has no access
        T decide(ApiCall call);
    }

    /// Makes the decision now, and repeats it for as long as the request is open. Uploads and downloads must use this
    /// method.
    public <T> T authorize(Decision<T> decision) {
        T result = decision.decide(this);
        recheckWith(current -> {
            try {
                decision.decide(withCaller(current));
                return true;
            } catch (ApiRefusal _) {
                return false;
            }
        });
        return result;
    }

    /// Ends the request once the caller, with the user's current groups, fails the test.
    public void recheckWith(Predicate<Principal> isAllowed) {
        Supplier<Optional<Principal>> current = users.follow(caller());
        request.recheckWith(() -> current.get().filter(isAllowed).isPresent());
    }

    public String pathParameter(String key) {
        String value = pathParameters.get(key);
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

    public int number(String name, int defaultValue, int min, int max) {
        Optional<String> given = parameter(name);
        if (given.isEmpty()) return defaultValue;
        String errorMessage = name + ": must be a whole number from " + min + " to " + max;
        try {
            int value = Integer.parseInt(given.get());
            if (value < min || value > max) throw refuse(400, errorMessage);
            return value;
        } catch (NumberFormatException _) {
            throw refuse(400, errorMessage);
        }
    }

    /// Parses a query parameter into a domain value, such as an app ID.
    /// @param parser parses the text, and throws `IllegalArgumentException` with an explanation if it is invalid
    public <T> Optional<T> value(String name, Function<String, T> parser) {
        try {
            return parameter(name).map(parser);
        } catch (IllegalArgumentException wrong) {
            throw refuse(400, name + ": " + wrong.getMessage());
        }
    }

    /// Parses a user name as a person typed it.
    public UserId parseUser(String name) {
        return UserId.ofTyped(name)
                .orElseThrow(() -> refuse(
                        400,
                        Message.of(
                                "request.invalid-user",
                                "user: must be 1 to 64 characters (a-z 0-9 _ . @ -) and start with a letter,"
                                        + " a digit or `_`")));
    }

    public Optional<LocalDate> day(String name) {
        try {
            return parameter(name).map(LocalDate::parse).filter(day -> day.getYear() > 1999 && day.getYear() < 3000);
        } catch (DateTimeParseException wrong) {
            throw refuse(400, name + ": must be a date such as 2026-12-01");
        }
    }

    /// Parses the JSON request body. An empty body is treated as an empty object.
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

    /// Reads the request body as an uploaded file, regardless of its content type.
    public byte[] file(int maxBytes) throws IOException {
        byte[] bytes = request.body().readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes)
            throw refuse(
                    413,
                    Message.of(
                            "request.file-too-large",
                            "the uploaded file is larger than the limit of {limit} bytes",
                            maxBytes));
        return bytes;
    }

    public ApiRefusal refuse(int status, String detail) {
        return new ApiRefusal(ProblemResponses.of(head(), status, detail));
    }

    /// @param code identifies the type of problem for clients
    public ApiRefusal refuse(int status, String code, String detail) {
        return new ApiRefusal(ProblemResponses.withCode(head(), status, code, detail));
    }

    public ApiRefusal refuse(int status, Message detail) {
        return new ApiRefusal(ProblemResponses.of(head(), status, detail));
    }

    public ApiRefusal refuse(int status, String code, Message detail) {
        return new ApiRefusal(ProblemResponses.withCode(head(), status, code, detail));
    }

    /// Returns the lifetime that the field `expiresIn` requests. All arguments are in seconds.
    Duration lifetime(@Nullable Long expiresIn, long defaultValue, long min, long max) {
        long seconds = expiresIn == null ? defaultValue : expiresIn;
        if (seconds < min || seconds > max)
            throw refuse(400, "expiresIn: must be from " + min + " to " + max + " seconds");
        return Duration.ofSeconds(seconds);
    }

    /// Returns the user that the path parameter `{user}` names.
    public UserId pathUser() {
        return UserId.ofTyped(pathParameter("user")).orElseThrow(() -> refuse(404, "invalid user name"));
    }

    public static Answer.Whole json(int status, Object value) {
        return Answer.json(status, Json.bytes(value)).with("Cache-Control", "no-store");
    }

    /// The response is sandboxed, because an SVG image can run scripts when it is opened directly.
    public static Answer.Whole image(String mediaType, byte[] image) {
        return Answer.of(200, mediaType, image)
                .with("Cache-Control", "private, max-age=300")
                .with("X-Content-Type-Options", "nosniff")
                .with("Content-Security-Policy", "sandbox; default-src 'none'; style-src 'unsafe-inline'");
    }

    public static Answer.Whole items(List<?> items) {
        return json(200, new Items<>(items));
    }

    /// Creates the audit entry for an action that the API caller has completed. This method does not log the entry.
    public Audit.Entry auditEntry(Audit.EventType type) {
        return Audit.Entry.of(type, caller().user(), Audit.Entry.OK);
    }

    private boolean isJson() {
        String type = head().header("Content-Type").orElse("");
        int semicolon = type.indexOf(';');
        String essence = semicolon < 0 ? type : type.substring(0, semicolon);
        return essence.trim().equalsIgnoreCase("application/json");
    }
}
