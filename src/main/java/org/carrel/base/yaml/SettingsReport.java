package org.carrel.base.yaml;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.domain.Excerpts;

/// The errors and warnings about a configuration, in file order.
/// @param excerpts the lines of each source, which `pretty` quotes; a source may be missing
public record SettingsReport(List<Finding> findings, Map<String, List<String>> excerpts) {
    public static final SettingsReport CLEAN = new SettingsReport(List.of(), Map.of());
    private static final int MAX_EXCERPT_LENGTH = 120;

    public SettingsReport {
        findings = findings.stream()
                .sorted(Comparator.comparingInt(
                                (Finding finding) -> finding.position().line())
                        .thenComparingInt(finding -> finding.position().column()))
                .toList();
        excerpts = Map.copyOf(excerpts);
    }

    public enum Severity {
        /// The configuration cannot be used.
        ERROR,
        /// The configuration can be used, but probably does not do what was intended.
        WARNING
    }

    /// @param message a sentence, without a final period, that gives the actual and the expected value
    public record Finding(Severity severity, SourcePosition position, String message) {
        /// Formats the finding like a compiler message, `carrel.yaml:7:5: error: …`, so that editors can jump
        /// to the position.
        @Override
        public String toString() {
            return position + ": " + (severity == Severity.ERROR ? "error" : "warning") + ": " + message;
        }
    }

    public boolean hasErrors() {
        return count(Severity.ERROR) > 0;
    }

    public long count(Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .count();
    }

    public SettingsReport plus(SettingsReport other) {
        List<Finding> all = new ArrayList<>(findings);
        all.addAll(other.findings);
        Map<String, List<String>> lines = new java.util.HashMap<>(excerpts);
        lines.putAll(other.excerpts);
        return new SettingsReport(all, lines);
    }

    public SettingsReport without(Predicate<Finding> isIgnored) {
        return new SettingsReport(findings.stream().filter(isIgnored.negate()).toList(), excerpts);
    }

    /// Returns the first error as one line, if there is an error.
    public Optional<String> firstError() {
        return findings.stream()
                .filter(finding -> finding.severity() == Severity.ERROR)
                .findFirst()
                .map(Finding::toString);
    }

    /// Returns one line for each finding.
    public List<String> lines() {
        return findings.stream().map(Finding::toString).toList();
    }

    /// Formats each finding with its source line and a caret under the position:
    /// ```
    /// carrel.yaml:7:5: error: unknown key "idel" in apps.faithful; did you mean "idle"?
    ///     7 |     idel: 1h
    ///       |     ^
    /// ```
    public String pretty() {
        StringBuilder text = new StringBuilder();
        for (Finding finding : findings) {
            text.append(finding).append('\n');
            SourcePosition position = finding.position();
            List<String> lines = excerpts.getOrDefault(position.source(), List.of());
            if (!position.hasLine() || position.line() > lines.size()) continue;
            String line = lines.get(position.line() - 1).replaceAll("\\p{Cntrl}", " ");
            if (position.column() > MAX_EXCERPT_LENGTH) continue;
            String number = String.format("%5d", position.line());
            text.append(number).append(" | ");
            text.append(Excerpts.of(Excerpts.withoutCredentials(line), MAX_EXCERPT_LENGTH));
            String before = line.substring(0, Math.min(line.length(), position.column() - 1));
            int hidden = before.length() - Excerpts.withoutCredentials(before).length();
            text.append("\n      | ")
                    .append(" ".repeat(position.column() - 1 - hidden))
                    .append("^\n");
        }
        return text.toString();
    }

    /// Collects findings while a configuration is read. This class is not thread-safe.
    public static final class Collector {
        /// Findings beyond this limit are dropped to keep the report readable.
        private static final int MAX_FINDINGS = 100;

        private final List<Finding> findings = new ArrayList<>();
        private final Map<String, List<String>> excerpts = new java.util.HashMap<>();
        private final Set<Path> files = new HashSet<>();
        private final Set<String> fileKeys = new HashSet<>();
        private final Set<String> booleanKeys = new HashSet<>();
        private boolean endsWithinLine;

        public void error(SourcePosition position, String message) {
            add(new Finding(Severity.ERROR, position, message));
        }

        public void warning(SourcePosition position, String message) {
            add(new Finding(Severity.WARNING, position, message));
        }

        /// Records a file or directory that the settings depend on, so that backups include it.
        public void addFile(Path file) {
            files.add(file);
        }

        /// Returns the dotted paths of the settings that name a file or directory that Carrel reads.
        public Set<String> fileKeys() {
            return Set.copyOf(fileKeys);
        }

        void addFileKey(String path) {
            fileKeys.add(path);
        }

        /// Returns whether the setting with this dotted path was read as a boolean, and not as text.
        public boolean isBooleanKey(String path) {
            return booleanKeys.contains(path);
        }

        void addBooleanKey(String path) {
            booleanKeys.add(path);
        }

        public Set<Path> files() {
            return Set.copyOf(files);
        }

        /// Returns whether a parsed text had no final line break.
        public boolean endsWithinLine() {
            return endsWithinLine;
        }

        void noteMissingLineBreak() {
            endsWithinLine = true;
        }

        void excerpt(String source, List<String> lines) {
            excerpts.put(source, lines);
        }

        public void addAll(SettingsReport report) {
            report.findings().forEach(this::add);
            excerpts.putAll(report.excerpts());
        }

        public boolean hasErrors() {
            return findings.stream().anyMatch(finding -> finding.severity() == Severity.ERROR);
        }

        public SettingsReport report() {
            return new SettingsReport(findings, excerpts);
        }

        private void add(Finding finding) {
            // Keep the first error even if the report is full, because a report without errors means that the
            // configuration is usable.
            if (findings.size() < MAX_FINDINGS || finding.severity() == Severity.ERROR && !hasErrors())
                findings.add(finding);
        }
    }
}
