package org.carrel.base.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/// Encodes each log event as one line of JSON for log collectors, for example
/// `{"time":…,"level":…,"logger":…,"message":…,"event":"session started","session":"…","took_ms":12}`.\n\nEach
/// `name={}` in the message template becomes a field. The text before the first field becomes `event`. One log
/// statement therefore serves both text and JSON logs.
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
    private static final String PLACEHOLDER = "={}";

    /// The privileged starter logs too, so using `Json` would add its parsers to root's code (ADR 107).
    private final ObjectMapper mapper = new ObjectMapper();

    @Override
    public byte[] encode(ILoggingEvent event) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("time", Instant.ofEpochMilli(event.getTimeStamp()).toString());
        line.put("level", event.getLevel().toString());
        line.put("logger", event.getLoggerName());
        line.put("message", event.getFormattedMessage());
        Object[] arguments = event.getArgumentArray();
        putFields(line, event.getMessage(), arguments == null ? new Object[0] : arguments);
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) line.put("stack", ThrowableProxyUtil.asString(thrown));
        try {
            return (mapper.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("could not serialize a log event to JSON", bug);
        }
    }

    @Override
    public byte[] headerBytes() {
        return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
        return new byte[0];
    }

    private static void putFields(Map<String, Object> line, String template, Object[] arguments) {
        int argument = 0;
        int firstField = -1;
        for (int at = template.indexOf("{}");
                at >= 0 && argument < arguments.length;
                at = template.indexOf("{}", at + 2)) {
            Object value = arguments[argument++];
            if (at == 0 || !template.startsWith(PLACEHOLDER, at - 1)) continue;
            int start = at - 1;
            while (start > 0 && isNameCharacter(template.charAt(start - 1))) start--;
            if (start == at - 1) continue;
            if (firstField < 0) firstField = start;
            // A message field never overwrites a standard field with the same name.
            line.putIfAbsent(template.substring(start, at - 1), plain(value));
        }
        String event = firstField < 0 ? "" : template.substring(0, firstField).trim();
        if (!event.isEmpty() && !event.contains("{}")) line.putIfAbsent("event", event);
    }

    private static Object plain(Object value) {
        return value instanceof Number || value instanceof Boolean ? value : String.valueOf(value);
    }

    private static boolean isNameCharacter(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_';
    }
}
