package org.carrel.support.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs Jazzer on one parser. Jazzer calls the parser in its own process, but it needs a separate JVM, because it
/// rewrites classes and exits when it is done.
final class FuzzSearch {
    private static final int MAX_INPUT_BYTES = 8192;
    private static final Duration INPUT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);
    /// The libraries are included so that the search finds its way through them to Carrel's code.
    private static final String INSTRUMENTED =
            "org.carrel.**:io.netty.handler.codec.http2.**:org.apache.commons.compress.archivers.tar.**:de.siegmar.**";
    private static final Pattern USED_LIBRARY = Pattern.compile(
            "/(assertj|bcpkix|bcprov|bcutil|commons|fastcsv|jackson|jazzer|jspecify|netty|slf4j)-[^/]+$");
    private static final Pattern PROGRESS = Pattern.compile("#(\\d+)\\s+(?:INITED|DONE)\\s+cov: (\\d+)");

    /// @param seedEdges the number of control flow edges that the project's corpus covers
    /// @param edges the number of edges covered at the end
    record Result(long executions, Duration cpuTime, int seedEdges, int edges) {}

    private FuzzSearch() {}

    /// @param corpus an empty directory for the inputs that reach new code
    /// @throws AssertionError if the search has a finding
    static Result run(FuzzedParser parser, Duration duration, Path corpus) throws Exception {
        for (byte[] seed : parser.seeds()) Files.write(Files.createTempFile(corpus, "seed", ""), seed);
        for (Path file : parser.regressions()) Files.copy(file, corpus.resolve(file.getFileName()));
        Path results = Files.createDirectories(Path.of("target/fuzz", parser.id()));
        Path log = results.resolve("jazzer.log");
        ProcessBuilder builder = new ProcessBuilder(command(parser, duration, corpus, results))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("LC_ALL", "C.UTF-8");
        Process jazzer = builder.start();
        Duration cpuTime = awaitExit(jazzer, duration.plus(STARTUP_TIMEOUT));

        String output = Files.readString(log, ISO_8859_1);
        assertThat(jazzer.exitValue())
                .as("Jazzer's exit code; the log and the failing input are in %s", results)
                .isZero();
        List<MatchResult> progress = PROGRESS.matcher(output).results().toList();
        assertThat(progress).as("the first and last progress lines in %s", log).hasSize(2);
        return new Result(
                Long.parseLong(progress.getLast().group(1)),
                cpuTime,
                Integer.parseInt(progress.getFirst().group(2)),
                Integer.parseInt(progress.getLast().group(2)));
    }

    private static List<String> command(FuzzedParser parser, Duration duration, Path corpus, Path results) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf=true",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dcarrel.parser=" + parser.id(),
                "--class-path=" + classPath(),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + FuzzedParser.class.getName(),
                "--instrumentation_includes=" + INSTRUMENTED,
                "--instrumentation_excludes=org.carrel.support.**",
                "--custom_hook_includes=" + INSTRUMENTED,
                "--reproducer_path=" + results,
                "-artifact_prefix=" + results + "/",
                "-max_len=" + MAX_INPUT_BYTES,
                "-timeout=" + INPUT_TIMEOUT.toSeconds(),
                "-max_total_time=" + duration.toSeconds(),
                corpus.toString());
    }

    /// Leaves out the libraries that no parser uses. Jazzer scans every class at startup, which would take a minute.
    private static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry ->
                        !entry.endsWith(".jar") || USED_LIBRARY.matcher(entry).find())
                .collect(Collectors.joining(":"));
    }

    /// @return the CPU time of the process, which can be read only while it runs
    private static Duration awaitExit(Process process, Duration timeout) throws InterruptedException {
        Duration cpuTime = Duration.ZERO;
        try {
            for (long seconds = 0; !process.waitFor(Duration.ofSeconds(1)); seconds++) {
                assertThat(seconds).as("seconds until Jazzer exits").isLessThan(timeout.toSeconds());
                cpuTime = process.info().totalCpuDuration().orElse(cpuTime);
            }
            return cpuTime;
        } finally {
            process.destroyForcibly();
        }
    }
}
