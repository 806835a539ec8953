package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.app.SecretValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log of a build, which the publisher can read while the build runs. The app's secrets are redacted.
///
/// Once the log reaches `MAX_CHARACTERS`, further program output is dropped. At twice that size, Carrel's own messages
/// are dropped too.
public final class BuildLog {
    private static final Logger log = LoggerFactory.getLogger(BuildLog.class);
    private static final int MAX_CHARACTERS = 1 << 20;
    private static final int MAX_LINE_LENGTH = 1000;
    /// The maximum number of lines in one response.
    private static final int MAX_LINES = 2000;
    /// The minimum length of a secret that is redacted. A shorter value would match almost every line and cannot be
    /// a real secret.
    private static final int MIN_SECRET_LENGTH = 4;
    /// The length of the prefix by which a long secret is recognized in a truncated line.
    private static final int SECRET_PREFIX_LENGTH = 32;

    private static final Pattern CONTROL = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]|[\\p{Cc}&&[^\t]]");
    /// Matches the private directory paths that `ReleaseFiles` creates.
    private static final Pattern PRIVATE_PATH =
            Pattern.compile("/[^\\s'\"‘’]*/(trees|releases|passing|runs)/[0-9a-f-]{36,64}");

    private final List<String> secrets;
    private final List<String> lines = new ArrayList<>();
    private int characters;
    private boolean isClosed;

    public BuildLog(Collection<SecretValue> secrets) {
        this.secrets = secrets.stream()
                .flatMap(secret -> secret.value().lines())
                .filter(line -> line.length() >= MIN_SECRET_LENGTH)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /// Adds a message from Carrel itself.
    public synchronized void info(String text) {
        if (characters < 2 * MAX_CHARACTERS) text.lines().forEach(this::add);
    }

    /// Adds a line that a program printed.
    public synchronized void output(String line) {
        if (characters >= MAX_CHARACTERS) return;
        add(line);
        if (characters >= MAX_CHARACTERS) info("(The log is too long. Further program output is omitted.)");
    }

    private void add(String line) {
        String shown = redact(line);
        lines.add(Excerpts.of(shown, MAX_LINE_LENGTH));
        characters += lines.getLast().length() + 1;
        notifyAll();
    }

    /// Removes secrets, private paths and control characters from a line.
    public String redact(String line) {
        String shown = ContentKey.redact(line);
        for (String secret : secrets) {
            shown = shown.replace(secret, "***");
            int start = secret.length() > SECRET_PREFIX_LENGTH
                    ? shown.indexOf(secret.substring(0, SECRET_PREFIX_LENGTH))
                    : -1;
            if (start >= 0) shown = shown.substring(0, start) + "***";
        }
        shown = shown.substring(0, Math.min(shown.length(), 2 * MAX_LINE_LENGTH));
        return CONTROL.matcher(PRIVATE_PATH.matcher(shown).replaceAll("…")).replaceAll("");
    }

    public synchronized List<String> all() {
        return List.copyOf(lines);
    }

    /// Returns the lines starting at `first`. Waits until that line exists, the log is closed or the timeout
    /// expires.
    synchronized List<String> from(int first, Duration wait) throws InterruptedException {
        long until = System.nanoTime() + wait.toNanos();
        for (long left = wait.toNanos();
                left > 0 && !isClosed && lines.size() <= first;
                left = until - System.nanoTime()) TimeUnit.NANOSECONDS.timedWait(this, left);
        return lines.stream().skip(first).limit(MAX_LINES).toList();
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    /// @return empty if the log could not be stored
    public Optional<Digest> storeIn(SharedContent archives) {
        try {
            return Optional.of(archives.put(String.join("\n", all()).getBytes(StandardCharsets.UTF_8)));
        } catch (IOException full) {
            log.warn("could not save the build log cause=\"{}\"", full.toString());
            return Optional.empty();
        }
    }

    /// Returns the lines of a stored log, which is downloaded first if necessary.
    public static List<String> read(Optional<Digest> stored, SharedContent archives) throws InterruptedException {
        if (stored.isEmpty()) return List.of();
        try {
            return Files.readString(archives.fetch(stored.get())).lines().toList();
        } catch (IOException gone) {
            return List.of("(The log is stored on a server that is not responding.)");
        }
    }
}
