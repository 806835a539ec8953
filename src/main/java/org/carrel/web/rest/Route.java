package org.carrel.web.rest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;

/// One operation of the REST API. The router and the OpenAPI document use the same table of routes, so they always
/// agree.
/// @param id the operation name for generated clients
/// @param requestBody the record type of the JSON request body
/// @param fileMediaType the media type of the request body, if the body is a file
/// @param answers the possible responses, other than the errors that are common to all operations
/// @param batchConcurrency how many rows of a batch run at the same time, or 0 if the operation has no batches
public record Route(
        String method,
        PathTemplate path,
        String id,
        String summary,
        AccessRule access,
        List<Parameter> parameters,
        Optional<Class<?>> requestBody,
        Optional<String> fileMediaType,
        List<Outcome> answers,
        int batchConcurrency,
        Resource resource) {

    public Route {
        parameters = List.copyOf(parameters);
        answers = List.copyOf(answers);
    }

    @FunctionalInterface
    public interface Resource {
        Answer answer(ApiCall apiCall) throws IOException, InterruptedException;
    }

    /// A query parameter.
    public record Parameter(String name, Type type, String description) {
        public enum Type {
            TEXT,
            INTEGER,
            BOOLEAN
        }
    }

    /// A possible response of an operation.
    /// @param status a 2xx status, or an error status that is specific to the operation
    record Outcome(int status, String description, Shape shape) {}

    /// The format of a response body.
    public sealed interface Shape {
        record Record(Class<?> type) implements Shape {}

        /// A JSON object of the form `{items: [...]}`.
        record ListOf(Class<?> type) implements Shape {}

        record Text() implements Shape {}

        record Image() implements Shape {}

        record Zip() implements Shape {}

        /// A file of any type.
        record Binary() implements Shape {}

        /// A stream of server-sent events.
        record Stream() implements Shape {}

        /// An arbitrary JSON object.
        record AnyObject() implements Shape {}

        record Nothing() implements Shape {}

        record ProblemDetails() implements Shape {}

        /// Returns the media type, or an empty string if there is no body.
        default String mediaType() {
            return switch (this) {
                case Record _, ListOf _, AnyObject _ -> "application/json";
                case Text _ -> "text/plain";
                case Image _ -> "image/*";
                case Binary _ -> "application/octet-stream";
                case Zip _ -> "application/zip";
                case Stream _ -> "text/event-stream";
                case ProblemDetails _ -> "application/problem+json";
                case Nothing _ -> "";
            };
        }
    }

    public static Builder get(String path, String id, String summary) {
        return new Builder("GET", path, id, summary);
    }

    public static Builder post(String path, String id, String summary) {
        return new Builder("POST", path, id, summary);
    }

    public static Builder delete(String path, String id, String summary) {
        return new Builder("DELETE", path, id, summary);
    }

    /// Returns the media type of a successful response, or an empty string if that response has no body.
    String produces() {
        return answers.stream()
                .filter(outcome -> outcome.status() < 300)
                .map(outcome -> outcome.shape().mediaType())
                .findFirst()
                .orElse("");
    }

    public static final class Builder {
        private final String method;
        private final String path;
        private final String id;
        private final String summary;
        private Optional<AccessRule> access = Optional.empty();
        private Optional<Class<?>> requestBody = Optional.empty();
        private Optional<String> fileMediaType = Optional.empty();
        private final List<Parameter> parameters = new ArrayList<>();
        private final List<Outcome> answers = new ArrayList<>();
        private int batchConcurrency;

        private Builder(String method, String path, String id, String summary) {
            this.method = method;
            this.path = path;
            this.id = id;
            this.summary = summary;
        }

        /// Sets the access rule, which every route must have.
        public Builder requires(AccessRule rule) {
            access = Optional.of(rule);
            return this;
        }

        /// Lets one request apply this operation to many rows (ADR 156). The operation must respond with JSON or
        /// with no content, and must set no cookie.
        /// @param concurrency how many rows run at the same time; 1 keeps their order
        public Builder inBatches(int concurrency) {
            batchConcurrency = concurrency;
            return this;
        }

        public Builder requestBody(Class<?> type) {
            requestBody = Optional.of(type);
            return this;
        }

        /// Declares that the request body is a file of the given media type instead of JSON.
        public Builder fileBody(String type) {
            fileMediaType = Optional.of(type);
            return this;
        }

        public Builder parameter(String name, Parameter.Type type, String description) {
            parameters.add(new Parameter(name, type, description));
            return this;
        }

        public Builder answers(int status, Shape shape, String description) {
            answers.add(new Outcome(status, description, shape));
            return this;
        }

        /// Declares a response whose body is a JSON record of the given type.
        public Builder answers(int status, Class<?> type, String description) {
            return answers(status, new Shape.Record(type), description);
        }

        /// Declares a 200 response of the form `{items: [...]}`, as created by `ApiCall.items`.
        public Builder answersList(Class<?> itemType, String description) {
            return answers(200, new Shape.ListOf(itemType), description);
        }

        public Builder answersNoContent(String description) {
            return answers(204, new Shape.Nothing(), description);
        }

        public Builder fails(int status, String description) {
            return answers(status, new Shape.ProblemDetails(), description);
        }

        public Route handledBy(Resource resource) {
            AccessRule rule =
                    access.orElseThrow(() -> new IllegalStateException("the route " + id + " declares no access rule"));
            return new Route(
                    method,
                    new PathTemplate(path),
                    id,
                    summary,
                    rule,
                    parameters,
                    requestBody,
                    fileMediaType,
                    answers,
                    batchConcurrency,
                    resource);
        }
    }
}
