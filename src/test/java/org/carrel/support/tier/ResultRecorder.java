package org.carrel.support.tier;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Appends one line for each test to `results.tsv` in the directory `carrel.results`, from which
/// `src/test/runner/report.sh` makes the progress line and the summary. The columns are outcome, class, method (`-` for
/// a whole class) and detail: the reason for a skip, or the file with the stack trace of a failure.
public final class ResultRecorder implements TestExecutionListener {
    private static final Pattern FRAMEWORK_FRAME =
            Pattern.compile("(?m)^\\s+at (org\\.junit\\.|java\\.base/java\\.(util|lang\\.reflect)\\.).*\\R");

    private final Optional<Path> directory =
            Optional.ofNullable(System.getProperty("carrel.results")).map(Path::of);

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        record("skipped", test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> {
                if (test.isTest()) record("passed", test, "");
            }
            case ABORTED ->
                record(
                        "skipped",
                        test,
                        result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
            case FAILED -> record("failed", test, saveTrace(result));
        }
    }

    private String saveTrace(TestExecutionResult result) {
        if (directory.isEmpty()) return "";
        StringWriter trace = new StringWriter();
        result.getThrowable().ifPresent(failure -> failure.printStackTrace(new PrintWriter(trace)));
        try {
            Path file = Files.createTempFile(directory.get(), "failure-", ".txt");
            // Unlike `writeString`, `getBytes` accepts half of a surrogate pair.
            Files.write(
                    file,
                    FRAMEWORK_FRAME.matcher(trace.toString()).replaceAll("").getBytes(StandardCharsets.UTF_8));
            return file.getFileName().toString();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Several JVMs share the file. Each line is one append, so lines do not mix.
    private void record(String outcome, TestIdentifier test, String detail) {
        if (directory.isEmpty()) return;
        String name = switch (test.getSource().orElse(null)) {
            case MethodSource method -> method.getClassName() + "\t" + method.getMethodName();
            case ClassSource type -> type.getClassName() + "\t-";
            case null, default -> test.getDisplayName() + "\t-";
        };
        String line = outcome + "\t" + name + "\t"
                + detail.replace("Assumption failed: ", "").replaceAll("\\s+", " ");
        try {
            Files.writeString(
                    directory.get().resolve("results.tsv"),
                    line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
