package org.carrel.feature.publishing.cli;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.base.json.Json;
import org.carrel.feature.publishing.schedules.ScheduleSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options with which `carrel published schedule` and `carrel published run` set a report's parameters.
final class ParameterOptions {
    @Option(
            names = "--param",
            paramLabel = "NAME=VALUE",
            description = "Set a parameter of the report. The value is text, unless it is a number, true, false,"
                    + " or a list or string in JSON. Can be repeated.")
    Map<String, String> assignments = new LinkedHashMap<>();

    @Option(
            names = "--clear-params",
            description = "Start from the report's defaults instead of the schedule's parameters.")
    boolean clear;

    boolean areGiven() {
        return clear || !assignments.isEmpty();
    }

    Map<String, Object> applyTo(@Nullable ScheduleSpec schedule) {
        Map<String, Object> values = new TreeMap<>();
        if (!clear && schedule != null && schedule.parameters() != null) values.putAll(schedule.parameters());
        assignments.forEach((name, text) -> values.put(name, parse(text)));
        return values;
    }

    /// `runparameters.js` has the same rules. A code such as 007 or 1.10, or one with too many digits, stays text.
    static Object parse(String text) {
        if (!text.matches("(?s)true|false|(?!-0$|.*[.].*0$)-?[0-9.]{1,15}|\\[.*]|\".*\"")) return text;
        try {
            return Json.read(text.getBytes(StandardCharsets.UTF_8), Object.class);
        } catch (Json.BadJson _) {
            return text;
        }
    }
}
