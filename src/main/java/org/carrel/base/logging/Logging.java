package org.carrel.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/// Log lines to standard error, set up in code: there is no file to search for, read or get wrong.
/// One event is one line: a sentence and then fields, `session started session=… took_ms=…`.
public final class Logging {
    /// `CARREL_LOG=json` or `plain`
    public static final String FORMAT_VARIABLE = "CARREL_LOG";

    /// `CARREL_LOG_LEVEL=debug` and so on
    public static final String LEVEL_VARIABLE = "CARREL_LOG_LEVEL";

    private static final String CONSOLE = "console";
    private static final long FILE_MOST = 10 << 20;

    private Logging() {}

    public enum Format {
        /// `10:00:00.123 INFO  session started session=abc took_ms=12`
        PLAIN,
        /// one JSON object for each line, with the fields as members
        JSON;

        /// anything that isn't known is plain: a misspelt word must not silence the log
        static Format of(Optional<String> word) {
            return word.filter("json"::equalsIgnoreCase).isPresent() ? JSON : PLAIN;
        }
    }

    /// Changes the format of every line from now on.
    public static void use(Format format) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context)
            configure(context, format, level(System.getenv()));
    }

    /// From now on lines go to a file, so that a person at a terminal sees what is for them; errors are shown there
    /// too. `System.err` goes to the file as well, because it carries the privileged starter's log.
    /// @param file goes on with what it has, or anew when that is more than 10 MiB
    public static void aside(Path file) throws IOException {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) return;
        if (Files.exists(file) && Files.size(file) > FILE_MOST) Files.delete(file);
        Files.createDirectories(file.toAbsolutePath().getParent());
        PrintStream toFile = new PrintStream(new FileOutputStream(file.toFile(), true), true, StandardCharsets.UTF_8);
        configureAside(context, file, level(System.getenv()));
        System.setErr(toFile);
    }

    static void configureAside(LoggerContext context, Path file, Level level) {
        configure(context, Format.PLAIN, level);
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        ThresholdFilter errorsOnly = new ThresholdFilter();
        errorsOnly.setLevel(Level.ERROR.toString());
        errorsOnly.start();
        OutputStreamAppender<ILoggingEvent> console = (OutputStreamAppender<ILoggingEvent>) root.getAppender(CONSOLE);
        console.addFilter(errorsOnly);
        console.setOutputStream(System.err); // the present stream, also after `System.setErr`
        FileAppender<ILoggingEvent> kept = new FileAppender<>();
        kept.setFile(file.toString());
        add(root, kept, "file", new PlainLines());
    }

    static void configure(LoggerContext context, Format format, Level level) {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setTarget("System.err");
        add(
                root,
                console,
                CONSOLE,
                switch (format) {
                    case PLAIN -> new PlainLines();
                    case JSON -> new JsonLines();
                });
        root.setLevel(level);
        context.resetTurboFilterList();
        context.addTurboFilter(new StartupDelays(System::nanoTime));
        // It warns, with a stack trace, of each broken packet: anybody on the network would write our log.
        // What we make of announcements is in our own lines and metrics.
        context.getLogger("javax.jmdns").setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.OFF : level);
        // It tells of each stream that a browser left before its end.
        context.getLogger("io.netty.handler.codec.http2").setLevel(level == Level.INFO ? Level.WARN : level);
    }

    private static void add(
            Logger root, OutputStreamAppender<ILoggingEvent> appender, String name, Encoder<ILoggingEvent> encoder) {
        encoder.setContext(root.getLoggerContext());
        encoder.start();
        appender.setContext(root.getLoggerContext());
        appender.setName(name);
        appender.setEncoder(encoder);
        appender.start();
        root.addAppender(appender);
    }

    static Level level(Map<String, String> environment) {
        return Level.toLevel(environment.getOrDefault(LEVEL_VARIABLE, "info").toUpperCase(Locale.ROOT), Level.INFO);
    }
}
