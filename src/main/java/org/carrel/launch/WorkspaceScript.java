package org.carrel.launch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.session.Workspace;

/// The script that protects, reports or discards RStudio's saved workspace. It always runs with the user's own rights.
public final class WorkspaceScript {
    public static final String NAME = "workspace.sh";
    public static final String TEXT = read();
    /// A session that is launched with this variable discards the saved workspace.
    public static final String FRESH_VARIABLE = "CARREL_START_FRESH";
    /// A session with this variable skips the saved workspace and its user's settings (ADR 148).
    public static final String SAFE_VARIABLE = "CARREL_SAFE_START";

    private static final Pattern REPORT =
            Pattern.compile("carrel: the workspace was (?:not saved|saved \\(([0-9]{1,18}) bytes\\))$");

    public enum Action {
        PROTECT,
        REPORT,
        DISCARD;

        public String argument() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private WorkspaceScript() {}

    /// Returns the last report in the lines, which may also contain other output.
    public static Optional<Workspace> parseReport(List<String> lines) {
        return lines.reversed().stream()
                .map(REPORT::matcher)
                .filter(Matcher::find)
                .findFirst()
                .map(it -> it.group(1) == null ? Workspace.LOST : new Workspace(true, Long.parseLong(it.group(1))));
    }

    private static String read() {
        try (InputStream in = Objects.requireNonNull(WorkspaceScript.class.getResourceAsStream("/launch/" + NAME))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
