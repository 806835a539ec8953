package org.carrel.compatibility;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One line of a recording, such as `POST /api/v1/sessions request.app: string (required)`.
/// @param subject    what the fact is about; a space or a dot separates it from its parent
/// @param value      what is true of the subject
/// @param required   callers must supply the subject
/// @param alwaysSent callers can rely on receiving the subject
record InterfaceFact(String subject, String value, boolean required, boolean alwaysSent) {
    private static final String REQUIRED = " (required)";
    private static final String ALWAYS_SENT = " (always sent)";
    private static final Pattern LINE = Pattern.compile("(.+?): (.+?)( \\(required\\))?( \\(always sent\\))?");

    static InterfaceFact parse(String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) throw new IllegalArgumentException("expected \"SUBJECT: VALUE\", got: " + line);
        return new InterfaceFact(parts.group(1), parts.group(2), parts.group(3) != null, parts.group(4) != null);
    }

    String parent() {
        return subject.substring(0, Math.max(0, Math.max(subject.lastIndexOf(' '), subject.lastIndexOf('.'))));
    }

    @Override
    public String toString() {
        return subject + ": " + value + (required ? REQUIRED : "") + (alwaysSent ? ALWAYS_SENT : "");
    }
}
