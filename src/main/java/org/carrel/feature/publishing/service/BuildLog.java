package org.carrel.feature.publishing.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.carrel.domain.app.SecretValue;

/// What a build says, for its publisher to read while it runs. The app's secrets are never in it. Of what programs
/// print it keeps `CHARACTERS_MOST`; Carrel's own lines go on for as many again.
public final class BuildLog {
    private static final int CHARACTERS_MOST = 1 << 20;
    private static final int LINE_MOST = 1000;
    /// in one answer
    private static final int LINES_MOST = 2000;
    /// shorter ones are in every line, and no secret
    private static final int SECRET_LEAST = 4;
    /// by so many characters a long one is known where its line was cut
    private static final int BEGINNING = 32;

    private static final Pattern CONTROL = Pattern.compile("\u001b\\[[0-9;?]*[A-Za-z]|[\\p{Cc}&&[^\t]]");
    /// as `ReleaseFiles` names directories
    private static final Pattern PLACE = Pattern.compile("/[^\\s'\"‘’]*/(trees|releases|passing)/[0-9a-f-]{36,64}");

    private final List<String> secrets;
    private final List<String> lines = new ArrayList<>();
    private int characters;
    private boolean isClosed;

    public BuildLog(Collection<SecretValue> secrets) {
        this.secrets = secrets.stream()
                .flatMap(secret -> secret.value().lines())
                .filter(line -> line.length() >= SECRET_LEAST)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /// In Carrel's own words.
    public synchronized void say(String text) {
        if (characters < 2 * CHARACTERS_MOST) text.lines().forEach(this::add);
    }

    /// A line that a program printed.
    public synchronized void output(String line) {
        if (characters >= CHARACTERS_MOST) return;
        add(line);
        if (characters >= CHARACTERS_MOST) say("(The build log is too long. Further program output is omitted.)");
    }

    private void add(String line) {
        String shown = shown(line);
        lines.add(shown.length() > LINE_MOST ? shown.substring(0, LINE_MOST) + "…" : shown);
        characters += lines.getLast().length() + 1;
        notifyAll();
    }

    /// One line, as it may be shown.
    String shown(String line) {
        String shown = line;
        for (String secret : secrets) {
            shown = shown.replace(secret, "***");
            int begins = secret.length() > BEGINNING ? shown.indexOf(secret.substring(0, BEGINNING)) : -1;
            if (begins >= 0) shown = shown.substring(0, begins) + "***";
        }
        shown = shown.substring(0, Math.min(shown.length(), 2 * LINE_MOST));
        return CONTROL.matcher(PLACE.matcher(shown).replaceAll("…")).replaceAll("");
    }

    public synchronized List<String> all() {
        return List.copyOf(lines);
    }

    /// Waits for this line, or the end.
    synchronized List<String> from(int first, Duration wait) throws InterruptedException {
        long until = System.nanoTime() + wait.toNanos();
        for (long left = wait.toNanos();
                left > 0 && !isClosed && lines.size() <= first;
                left = until - System.nanoTime()) TimeUnit.NANOSECONDS.timedWait(this, left);
        return lines.stream().skip(first).limit(LINES_MOST).toList();
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
