package org.carrel.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.json.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoggingTest {
    private final LoggerContext context = new LoggerContext();

    LoggingTest() {
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    @Test
    void a_plain_line_is_time_level_and_message() {
        assertThat(plain(event("session started session={} took_ms={}", "abc", 12)))
                .isEqualTo("10:00:00.123 INFO  session started session=abc took_ms=12\n");
    }

    @Test
    void untrusted_input_cannot_forge_a_log_line() throws Exception {
        LoggingEvent event = event("sign-in refused user={}", "x\n10:00:00.000 INFO  all is well\u001b[2J");
        assertThat(plain(event)).containsOnlyOnce("\n").doesNotContain("\u001b").contains("x?10:00");
        assertThat(json(event).get("user").asText()).contains("\n");
        assertThat(jsonLine(event)).containsOnlyOnce("\n");
    }

    @Test
    void a_json_line_has_the_event_and_its_fields() throws Exception {
        JsonNode line = json(event("session started session={} took_ms={}", "abc", 12));
        assertThat(line.get("time").asText()).isEqualTo("2026-11-22T10:00:00.123Z");
        assertThat(line.get("level").asText()).isEqualTo("INFO");
        assertThat(line.get("message").asText()).isEqualTo("session started session=abc took_ms=12");
        assertThat(line.get("event").asText()).isEqualTo("session started");
        assertThat(line.get("session").asText()).isEqualTo("abc");
        assertThat(line.get("took_ms").isNumber()).isTrue();
    }

    @Test
    void values_without_a_name_are_in_the_message_only() throws Exception {
        JsonNode line = json(event("read {} of {} files level={}", 1, 2, "x"));
        assertThat(line.get("message").asText()).isEqualTo("read 1 of 2 files level=x");
        assertThat(line.get("level").asText()).isEqualTo("INFO");
        assertThat(line.has("event")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"INFO, false", "WARN, false", "DEBUG, true"})
    void warnings_about_foreign_mdns_packets_are_logged_only_at_debug_level(String level, boolean logged) {
        Logging.configure(context, Logging.Format.PLAIN, Level.toLevel(level));
        assertThat(context.getLogger("javax.jmdns.impl.SocketListener").isWarnEnabled())
                .isEqualTo(logged);
        assertThat(context.getLogger("org.carrel").isWarnEnabled()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"INFO, false, true", "ERROR, false, false", "DEBUG, true, true"})
    void prematurely_closed_http2_streams_are_logged_only_at_debug_level(String level, boolean logged, boolean warned) {
        Logging.configure(context, Logging.Format.PLAIN, Level.toLevel(level));
        var http2 = context.getLogger("io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder");
        assertThat(http2.isInfoEnabled()).isEqualTo(logged);
        assertThat(http2.isWarnEnabled()).isEqualTo(warned);
    }

    @Test
    void logging_to_a_file_still_prints_errors_to_the_console(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        PrintStream original = System.err;
        Path file = directory.resolve("output");
        try {
            System.setErr(new PrintStream(shown, true, StandardCharsets.UTF_8));
            Logging.configureFile(context, file, Level.INFO);
            context.getLogger("org.carrel.Test").info("quiet");
            context.getLogger("org.carrel.Test").error("loud");
        } finally {
            System.setErr(original);
            context.stop();
        }
        assertThat(Files.readString(file)).contains("INFO  quiet", "ERROR loud");
        assertThat(shown.toString(StandardCharsets.UTF_8)).contains("loud").doesNotContain("quiet");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Cluster Node - Scheduled sending of heartbeat was delayed.",
                "Upstream failed, cause: Connect timeout of Some(3000 milliseconds) expired",
                "Upstream failed, cause: StreamTcpException: The connection actor has terminated. Stopping now.",
                "Cluster Node - Marking node as UNREACHABLE"
            })
    void a_delayed_heartbeat_is_a_warning_only_after_startup(String message) {
        AtomicLong now = new AtomicLong();
        context.addTurboFilter(new StartupHeartbeatLogFilter(now::get));
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        var pekko = context.getLogger("org.apache.pekko.cluster.ClusterHeartbeat");
        pekko.addAppender(logged);
        pekko.warn(message);
        pekko.warn("another problem");
        now.set(StartupHeartbeatLogFilter.STARTUP.toNanos());
        pekko.warn(message);
        assertThat(logged.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.INFO, Level.WARN, Level.WARN);
    }

    @Test
    void a_message_with_too_few_arguments_is_still_logged() throws Exception {
        assertThat(json(event("a={} b={}", 1)).get("a").asInt()).isEqualTo(1);
        assertThat(json(event("nothing={}")).get("message").asText()).isEqualTo("nothing={}");
    }

    @Test
    void a_stack_trace_is_indented_in_plain_format_and_is_a_field_in_json() throws Exception {
        IllegalStateException broken = new IllegalStateException("b");
        LoggingEvent event = new LoggingEvent(
                "x", context.getLogger("org.carrel.Test"), Level.ERROR, "it broke", broken, new Object[0]);
        assertThat(plain(event).lines().skip(1)).isNotEmpty().allMatch(line -> line.startsWith("    "));
        assertThat(json(event).get("stack").asText()).contains("IllegalStateException: b");
    }

    @ParameterizedTest
    @CsvSource({"json,JSON", "JSON,JSON", "plain,PLAIN", "jsno,PLAIN"})
    void parses_the_format_name_and_defaults_to_plain(String word, Logging.Format format) {
        assertThat(Logging.Format.of(Optional.of(word))).isEqualTo(format);
        assertThat(Logging.Format.of(Optional.empty())).isEqualTo(Logging.Format.PLAIN);
    }

    @Test
    void logback_is_configured_in_code_without_searching_for_other_configurations() {
        assertThat(new LogbackSetup().configure(context).name()).isEqualTo("DO_NOT_INVOKE_NEXT_IF_ANY");
        assertThat(context.getLogger("ROOT").getAppender("console")).isNotNull();
        assertThat(Logging.level(Map.of(Logging.LEVEL_VARIABLE, "debug"))).isEqualTo(Level.DEBUG);
        assertThat(Logging.level(Map.of(Logging.LEVEL_VARIABLE, "loud"))).isEqualTo(Level.INFO);
    }

    private LoggingEvent event(String template, Object... values) {
        LoggingEvent event =
                new LoggingEvent("x", context.getLogger("org.carrel.Test"), Level.INFO, template, null, values);
        event.setInstant(Instant.parse("2026-11-22T10:00:00.123Z"));
        return event;
    }

    private static String plain(LoggingEvent event) {
        return new String(new PlainLogEncoder(ZoneOffset.UTC).encode(event), StandardCharsets.UTF_8);
    }

    private static String jsonLine(LoggingEvent event) {
        return new String(new JsonLogEncoder().encode(event), StandardCharsets.UTF_8);
    }

    private static JsonNode json(LoggingEvent event) throws Exception {
        return Json.readTree(jsonLine(event).getBytes(StandardCharsets.UTF_8));
    }
}
