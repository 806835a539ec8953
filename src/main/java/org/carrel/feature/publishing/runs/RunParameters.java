package org.carrel.feature.publishing.runs;

import static org.carrel.domain.Require.require;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.json.Json;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The values that replace the defaults of a report's parameters in a run. They reach the report only as JSON.
///
/// @param values by name. A value is a string, a number, a boolean, or a list of these
public record RunParameters(Map<String, Object> values) {
    /// The environment variable from which the rendering scripts read the values.
    public static final String VARIABLE = "CARREL_PARAMETERS";

    /// The limit is small because an app's history has the values of up to 60 runs in one replicated record.
    private static final int MAX_BYTES = 2000;

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.]{0,63}");

    public static final RunParameters NONE = new RunParameters(Map.of());

    public RunParameters {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /// @throws IllegalArgumentException with a message for the user
    public static RunParameters parse(Map<String, Object> values) {
        values.forEach((name, value) -> {
            require(
                    NAME.matcher(name).matches(),
                    Message.of(
                            "parameters.name",
                            "\"{name}\" is not a valid parameter name; use up to 64 letters, digits, underscores"
                                    + " and dots, and start with a letter",
                            Excerpts.printable(name, 80)));
            require(
                    value instanceof List<?> list ? list.stream().allMatch(RunParameters::isScalar) : isScalar(value),
                    Message.of(
                            "parameters.value",
                            "the parameter {name} must be text, a number, true, false or a list of these",
                            name));
        });
        require(
                Json.bytes(values).length <= MAX_BYTES,
                Message.of(
                        "parameters.too-large",
                        "the parameters are larger than {count} bytes; put long values in a file or a pin",
                        MAX_BYTES));
        return new RunParameters(values);
    }

    /// Objects are excluded because Quarto evaluates an object with the tag `!expr` as R code.
    private static boolean isScalar(@Nullable Object value) {
        return value instanceof String
                || value instanceof Boolean
                || (value instanceof Number number && Double.isFinite(number.doubleValue()));
    }

    /// Returns these parameters, unless there are none.
    public Optional<RunParameters> ifAny() {
        return values.isEmpty() ? Optional.empty() : Optional.of(this);
    }

    public String json() {
        return Json.text(values);
    }
}
