package org.carrel.e2e.faults;

import java.time.LocalTime;
import java.time.format.DateTimeFormatter;

/// Prints the action log, with times that can be compared with the nodes' logs.
final class Log {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    private Log() {}

    static void line(String format, Object... arguments) {
        System.out.println(TIME.format(LocalTime.now()) + " > " + format.formatted(arguments));
    }
}
