package org.carrel.base;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.Alert.Severity;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// Declares one kind of alert, as a constant next to the code that detects the problem. The English text is only here.
/// Translations are in `web/messages/LANGUAGE.alerts.json`, under `KEY` and `KEY.next` (ADR 95).
/// @param key `CATEGORY.NAME`. Pages show the message `admin.trouble.CATEGORY` as the heading
/// @param what describes the problem, with placeholders such as `{app}`
/// @param next what the administrator should do, also with placeholders
/// @param subject the names of the values that distinguish one problem of this kind from another
public record AlertType(
        String key, Severity severity, String what, String next, List<String> subject, boolean isClusterWide) {
    /// Values often contain the output of another program. Longer values are truncated.
    static final int MAX_VALUE_LENGTH = 4000;

    public static AlertType error(String key, String what, String next) {
        return new AlertType(key, Severity.ERROR, what, next, List.of(), false);
    }

    public static AlertType warning(String key, String what, String next) {
        return new AlertType(key, Severity.WARNING, what, next, List.of(), false);
    }

    /// Makes each combination of these values a separate problem, with its own notification. Name only values that
    /// stay the same while the problem lasts, never a count, an age or a cause.
    public AlertType per(String... names) {
        return new AlertType(key, severity, what, next, List.of(names), isClusterWide);
    }

    /// Declares that several nodes can see the same problem. By default, each node's alert is a separate problem.
    public AlertType clusterWide() {
        return new AlertType(key, severity, what, next, subject, true);
    }

    /// @param namesAndValues the name of each placeholder, followed by its value
    public Alert with(@Nullable Object... namesAndValues) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
            values.put(String.valueOf(namesAndValues[i]), truncate(String.valueOf(namesAndValues[i + 1])));
        return new Alert(
                Message.fill(key, what, values),
                Message.fill(key + ".next", next, values).text(),
                severity,
                subject.stream().map(values::get).collect(Collectors.joining(" ")),
                isClusterWide);
    }

    private static String truncate(String value) {
        return value.length() <= MAX_VALUE_LENGTH ? value : value.substring(0, MAX_VALUE_LENGTH) + "…";
    }
}
