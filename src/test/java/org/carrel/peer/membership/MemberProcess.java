package org.carrel.peer.membership;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.support.ProgramJar;

/// Controls a JVM that runs `MemberMain`, and collects its output.
final class MemberProcess implements AutoCloseable {
    /// @param millis the member's wall-clock time
    /// @param text the member's view, such as `member <island> n2=up n3=unreachable`
    record Line(long millis, String text) {
        boolean isMember() {
            return text.startsWith("member ");
        }

        String island() {
            return text.split(" ")[1];
        }

        /// Returns the node's state, such as "up" or "unreachable". The state ends with "?" until gossip has
        /// arrived from that node.
        String state(String node) {
            for (String word : text.split(" "))
                if (word.startsWith(node + "=")) return word.substring(node.length() + 1);
            return "absent";
        }

        long count(String state) {
            return Stream.of(text.split(" "))
                    .filter(word -> word.endsWith("=" + state))
                    .count();
        }
    }

    final String name;
    final String address;
    private final Process process;
    private final Thread reader;
    private final List<Line> lines = new ArrayList<>();
    private String answer = "";

    /// @param commandPrefix the arguments that precede `java`, for example to enter a network namespace
    static MemberProcess start(
            List<String> commandPrefix, int number, String address, boolean mdns, Path directory, List<String> peers)
            throws IOException {
        List<String> command = new ArrayList<>(commandPrefix);
        command.addAll(ProgramJar.testMainCommand(
                MemberMain.class, "-Xmx96m", "-Xss512k", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(
                List.of("n" + number, String.valueOf(number), address, mdns ? "on" : "off", directory.toString()));
        command.addAll(peers);
        Files.createDirectories(directory);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()))
                .start();
        return new MemberProcess("n" + number, address, process);
    }

    private MemberProcess(String name, String address, Process process) {
        this.name = name;
        this.address = address;
        this.process = process;
        reader = Thread.ofVirtual().start(this::read);
    }

    private void read() {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) handleLine(line);
        } catch (IOException ended) {
            // The process was killed.
        }
    }

    private synchronized void handleLine(String line) {
        if (line.startsWith("forgot ")) answer = line.substring(7);
        else
            lines.add(new Line(
                    Long.parseLong(line.substring(0, line.indexOf(' '))), line.substring(line.indexOf(' ') + 1)));
        notifyAll();
    }

    synchronized List<Line> lines() {
        return List.copyOf(lines);
    }

    synchronized Line last() {
        return lines.isEmpty() ? new Line(0, "alone -") : lines.getLast();
    }

    /// Waits for and returns the first matching line that applies at or after the time `from`.
    synchronized Line await(long from, Predicate<Line> condition, int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (true) {
            // The last line describes the current state, regardless of its age.
            for (int i = 0; i < lines.size(); i++) {
                boolean counts = lines.get(i).millis() >= from || i == lines.size() - 1;
                if (counts && condition.test(lines.get(i))) return lines.get(i);
            }
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) throw new AssertionError(name + " didn't see it in " + seconds + " s; it saw " + tail());
            wait(left);
        }
    }

    private List<Line> tail() {
        return lines.subList(Math.max(0, lines.size() - 12), lines.size());
    }

    synchronized String forget(String node) throws IOException, InterruptedException {
        answer = "";
        process.getOutputStream().write(("forget " + node + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (answer.isEmpty() && System.nanoTime() < deadline) wait(100);
        return answer;
    }

    /// Suspends the process for the given time. One shell sends both signals, because starting a second command
    /// from this JVM would lengthen the pause.
    void pause(int seconds) throws IOException, InterruptedException {
        sendSignals("kill -STOP %1$d && sleep %2$d && kill -CONT %1$d".formatted(process.pid(), seconds));
    }

    void freeze() throws IOException, InterruptedException {
        sendSignals("kill -STOP " + process.pid());
    }

    void resume() throws IOException, InterruptedException {
        sendSignals("kill -CONT " + process.pid());
    }

    private void sendSignals(String script) throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-c", script).start().waitFor() != 0)
            throw new IOException("no process " + process.pid());
    }

    void kill() {
        process.destroyForcibly();
    }

    long pid() {
        return process.pid();
    }

    /// Shuts the member down gracefully.
    void stop() throws InterruptedException {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!process.waitFor(20, TimeUnit.SECONDS)) throw new AssertionError(name + " doesn't stop");
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
            reader.join(1000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
