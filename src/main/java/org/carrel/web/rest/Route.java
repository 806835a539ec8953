package org.carrel.web.rest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.access.AccessRule;
import org.carrel.base.http.Answer;

/// One operation of the REST interface: what the router needs to call it, and what the OpenAPI document says of it.
/// There is one table of these, so that neither can drift from the other.
/// @param id      names the operation for generated clients
/// @param takes   the record its body is read into
/// @param file    type of its body, where that is a file
/// @param answers what it may answer beyond the errors that every operation shares
public record Route(
        String method,
        PathTemplate path,
        String id,
        String summary,
        AccessRule access,
        List<Parameter> parameters,
        Optional<Class<?>> takes,
        Optional<String> file,
        List<Outcome> answers,
        Resource resource) {

    public Route {
        parameters = List.copyOf(parameters);
        answers = List.copyOf(answers);
    }

    @FunctionalInterface
    public interface Resource {
        Answer answer(ApiCall apiCall) throws IOException, InterruptedException;
    }

    /// A parameter behind `?`.
    public record Parameter(String name, Type type, String meaning) {
        public enum Type {
            TEXT,
            WHOLE_NUMBER,
            YES_OR_NO
        }
    }

    /// @param status  2xx, or an error that is this operation's own
    record Outcome(int status, String meaning, Shape shape) {}

    /// What a body looks like.
    public sealed interface Shape {
        record Record(Class<?> type) implements Shape {}

        /// `{items: [...]}`
        record ListOf(Class<?> type) implements Shape {}

        record Text() implements Shape {}

        record Picture() implements Shape {}

        record Zip() implements Shape {}

        /// server-sent events
        record Stream() implements Shape {}

        /// any JSON object
        record AnyObject() implements Shape {}

        record Nothing() implements Shape {}

        record Trouble() implements Shape {}

        /// @return media type; empty when there is no body
        default String mediaType() {
            return switch (this) {
                case Record _, ListOf _, AnyObject _ -> "application/json";
                case Text _ -> "text/plain";
                case Picture _ -> "image/*";
                case Zip _ -> "application/zip";
                case Stream _ -> "text/event-stream";
                case Trouble _ -> "application/problem+json";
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

    /// the media type of its good answer; empty when it has no body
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
        private Optional<Class<?>> takes = Optional.empty();
        private Optional<String> file = Optional.empty();
        private final List<Parameter> parameters = new ArrayList<>();
        private final List<Outcome> answers = new ArrayList<>();

        private Builder(String method, String path, String id, String summary) {
            this.method = method;
            this.path = path;
            this.id = id;
            this.summary = summary;
        }

        /// Required: a route without a rule cannot be built.
        public Builder to(AccessRule rule) {
            access = Optional.of(rule);
            return this;
        }

        public Builder takes(Class<?> type) {
            takes = Optional.of(type);
            return this;
        }

        /// a file of this type, instead of JSON
        public Builder takesFile(String type) {
            file = Optional.of(type);
            return this;
        }

        public Builder parameter(String name, Parameter.Type type, String meaning) {
            parameters.add(new Parameter(name, type, meaning));
            return this;
        }

        public Builder answers(int status, Shape shape, String meaning) {
            answers.add(new Outcome(status, meaning, shape));
            return this;
        }

        public Builder fails(int status, String meaning) {
            return answers(status, new Shape.Trouble(), meaning);
        }

        public Route by(Resource resource) {
            AccessRule rule =
                    access.orElseThrow(() -> new IllegalStateException("the route " + id + " declares no access rule"));
            return new Route(
                    method, new PathTemplate(path), id, summary, rule, parameters, takes, file, answers, resource);
        }
    }
}
