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

/// Configures logging to standard error in code, without a configuration file. Each event is one line with a message
/// followed by fields, such as `session started session=… took_ms=…`.
public final class Logging {
    /// The environment variable for the log format, which is `json` or `plain`.
    public static final String FORMAT_VARIABLE = "CARREL_LOG";

    /// The environment variable for the log level, such as `debug`.
    public static final String LEVEL_VARIABLE = "CARREL_LOG_LEVEL";

    private static final String CONSOLE = "console";
    private static final long MAX_FILE_BYTES = 10 << 20;

    private Logging() {}

    public enum Format {
        /// Text for people, such as `10:00:00.123 INFO  session started session=abc took_ms=12`.
        PLAIN,
        /// One JSON object per line, with the message's fields as properties.
        JSON;

        /// Parses a format name. Unknown names mean plain text, so that a typo does not disable logging.
        static Format of(Optional<String> word) {
            return word.filter("json"::equalsIgnoreCase).isPresent() ? JSON : PLAIN;
        }
    }

    /// Changes the format of every line from now on.
    public static void use(Format format) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context)
            configure(context, format, level(System.getenv()));
    }

    /// Logs only warnings and errors until the result is closed, unless the environment sets a level.
    public static AutoCloseable hideInfo() {
        if (System.getenv(LEVEL_VARIABLE) != null
                || !(LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root))
            return () -> {};
        Level before = root.getLevel();
        root.setLevel(Level.WARN);
        return () -> root.setLevel(before);
    }

    /// Redirects the log to a file, so that the terminal shows only user-facing output and errors. `System.err` is
    /// also redirected, because it carries the privileged starter's log.
    /// @param file the file to append to. If it already exceeds 10 MiB, it is deleted first
    public static void redirectToFile(Path file) throws IOException {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) return;
        if (Files.exists(file) && Files.size(file) > MAX_FILE_BYTES) Files.delete(file);
        Files.createDirectories(file.toAbsolutePath().getParent());
        PrintStream toFile = new PrintStream(new FileOutputStream(file.toFile(), true), true, StandardCharsets.UTF_8);
        configureFile(context, file, level(System.getenv()));
        System.setErr(toFile);
    }

    static void configureFile(LoggerContext context, Path file, Level level) {
        configure(context, Format.PLAIN, level);
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        ThresholdFilter errorsOnly = new ThresholdFilter();
        errorsOnly.setLevel(Level.ERROR.toString());
        errorsOnly.start();
        OutputStreamAppender<ILoggingEvent> console = (OutputStreamAppender<ILoggingEvent>) root.getAppender(CONSOLE);
        console.addFilter(errorsOnly);
        console.setOutputStream(System.err); // Keep this stream even after `System.setErr`.
        FileAppender<ILoggingEvent> fileAppender = new FileAppender<>();
        fileAppender.setFile(file.toString());
        add(root, fileAppender, "file", new PlainLogEncoder());
    }

    static void configure(LoggerContext context, Format format, Level level) {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setTarget("System.err");
        add(root, console, CONSOLE, format == Format.JSON ? new JsonLogEncoder() : new PlainLogEncoder());
        root.setLevel(level);
        context.resetTurboFilterList();
        context.addTurboFilter(new StartupHeartbeatLogFilter(System::nanoTime));
        // The Kubernetes client logs a stack trace for every attempt to reconnect. Carrel reports an outage itself.
        context.getLogger("io.fabric8").setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.WARN : level);
        // JmDNS logs a stack trace for every malformed packet, so anyone on the network could flood the log. Carrel has
        // its own log lines and metrics for announcements.
        context.getLogger("javax.jmdns").setLevel(level.isGreaterOrEqual(Level.INFO) ? Level.OFF : level);
        // Netty logs every HTTP/2 stream that a browser abandons.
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
