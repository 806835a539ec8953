package org.carrel.feature.compat.maat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.launch.OsMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the API that Maât load balancers use; see the package documentation. Every request is first authorized by its
/// source IP address. This class is thread-safe.
public final class MaatApi implements Handler {
    /// The maximum number of requests per second from all clients combined. Further requests receive status 429.
    static final int MAX_REQUESTS_PER_SECOND = 500;
    /// The maximum length of a user name, which may come from a directory service.
    static final int MAX_NAME_LENGTH = 256;

    private static final Logger log = LoggerFactory.getLogger(MaatApi.class);
    private static final String VERSION = "v1";
    private static final Pattern NEW_REQUEST_PATH = Pattern.compile("/v1/new_requests/([^/]+)/(\\d+)(?:/(\\d+))?");
    private static final long LOG_EVERY_SECONDS = 60;

    /// The settings of the Maât API. When a load balancer sends a user to this node, a request is pending until
    /// that user starts a process.
    /// @param process the name of the processes to count
    /// @param processesPerUser the limit on one user's processes plus pending requests
    /// @param requestTimeout the maximum time that a request stays pending
    /// @param isAllowed tests whether a client address is allowed. Loopback addresses are always allowed
    public record Rules(
            String process, int processesPerUser, Duration requestTimeout, Predicate<InetAddress> isAllowed) {}

    private final Rules rules;
    private final InstantSource time;
    private final ProcessSnapshots processSnapshots;
    private final PendingUsers pendingUsers;
    private final Object pendingLock = new Object();
    private final Map<PendingUsers.Outcome, LongAdder> outcomeCounts = new EnumMap<>(PendingUsers.Outcome.class);
    private final LongAdder forbiddenCount = new LongAdder();
    private final LongAdder rateLimitedCount = new LongAdder();
    private final AtomicLong currentSecond = new AtomicLong();
    private final AtomicLong requestsInSecond = new AtomicLong();
    private final AtomicLong lastWarningAt = new AtomicLong(Long.MIN_VALUE);

    public MaatApi(Rules rules, OsMonitor watch, InstantSource time) {
        this.rules = rules;
        this.time = time;
        processSnapshots = new ProcessSnapshots(watch, rules.process(), time);
        pendingUsers = new PendingUsers(new PendingUsers.Rules(rules.processesPerUser(), rules.requestTimeout()));
        for (PendingUsers.Outcome answer : PendingUsers.Outcome.values()) outcomeCounts.put(answer, new LongAdder());
    }

    @Override
    public Answer answer(Request request) throws IOException {
        InetAddress from = request.head().remote();
        if (!from.isLoopbackAddress() && !rules.isAllowed().test(from)) {
            forbiddenCount.increment();
            warnThrottled(
                    "refused a Maât request because the client's IP"
                            + " address is not allowed from={} total_refused={}",
                    from.getHostAddress(),
                    forbiddenCount.sum());
            return Answer.text(403, "403: your IP address is not listed in the faces.maat.from setting\n");
        }
        if (isRateLimited()) {
            rateLimitedCount.increment();
            warnThrottled(
                    "refused a Maât request because the rate limit was exceeded from={} total_refused={}",
                    from.getHostAddress(),
                    rateLimitedCount.sum());
            return Answer.text(
                            429,
                            "429: rate limit exceeded; the limit is " + MAX_REQUESTS_PER_SECOND
                                    + " requests per second\n")
                    .with("Retry-After", "1");
        }
        String method = request.head().method();
        String path = request.head().path();
        boolean get = method.equals("GET");
        if (!get && !method.equals("HEAD")) return wrongMethod("GET, HEAD");
        return switch (path) {
            case "/ping", "/v1/ping" -> Answer.text(200, "OK");
            case "/info" -> Answer.json(200, Json.bytes(new Info(rules.process(), VERSION)));
            case "/v1/data" -> data();
            default -> {
                Matcher matcher = NEW_REQUEST_PATH.matcher(path);
                if (!matcher.matches()) yield Answer.text(404, "404: path not found; see docs/guide/maat.md\n");
                // Reject HEAD, because this endpoint registers a request as a side effect.
                if (!get) yield wrongMethod("GET");
                yield register(matcher.group(1), matcher.group(2), matcher.group(3) == null ? "0" : matcher.group(3));
            }
        };
    }

    /// The response of `/info`, with the field names of the original Maât agent.
    private record Info(String process_name, String version) {}

    private static Answer wrongMethod(String allowed) {
        return Answer.text(405, "405: method not allowed; use " + allowed + "\n")
                .with("Allow", allowed);
    }

    private Answer data() throws IOException {
        ProcessSnapshots.Snapshot snapshot = processSnapshots.snapshot();
        Instant now = time.instant();
        SortedMap<String, List<Instant>> pending;
        Instant changed;
        synchronized (pendingLock) {
            pendingUsers.removeFinished(snapshot.creationTimes(), now);
            pending = pendingUsers.pending();
            changed = pendingUsers.lastChanged();
        }
        return Answer.json(200, MaatDataJson.of(snapshot, pending, changed, rules.processesPerUser(), now))
                .with("Cache-Control", "no-store");
    }

    private Answer register(String encoded, String known, String force) throws IOException {
        String user;
        try {
            // In a URL path, a plus sign does not stand for a space.
            user = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return Answer.text(400, "400: the user name has invalid URL encoding\n");
        }
        if (user.length() > MAX_NAME_LENGTH || !user.codePoints().allMatch(MaatApi::isNameCharacter))
            return Answer.text(
                    400,
                    "400: the user name must be at most " + MAX_NAME_LENGTH
                            + " characters long and contain no control characters\n");
        boolean forced = number(force) > 0;
        ProcessSnapshots.Snapshot snapshot = processSnapshots.snapshot();
        PendingUsers.Outcome answer;
        synchronized (pendingLock) {
            answer = pendingUsers.register(user, number(known), forced, snapshot.creationTimes(), time.instant());
        }
        Objects.requireNonNull(outcomeCounts.get(answer)).increment();
        log.info("maat request handled user=\"{}\" known={} forced={} answer={}", user, number(known), forced, answer);
        return Answer.json(200, Json.bytes(answer == PendingUsers.Outcome.GRANTED))
                .with("Cache-Control", "no-store");
    }

    /// Returns whether a character is allowed in a user name. Control characters, line breaks and invisible
    /// characters are rejected, because they could distort log lines.
    private static boolean isNameCharacter(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> c != '"' && c != 0xfffd;
        };
    }

    /// Parses a number of any length. A number with more than 15 digits yields a fixed, very large value.
    /// @param digits a string that contains only digits
    private static long number(String digits) {
        return digits.length() > 15 ? Long.MAX_VALUE / 2 : Long.parseLong(digits);
    }

    private boolean isRateLimited() {
        long now = time.instant().getEpochSecond();
        if (currentSecond.getAndSet(now) != now) requestsInSecond.set(0);
        return requestsInSecond.incrementAndGet() > MAX_REQUESTS_PER_SECOND;
    }

    /// Logs a warning at most once a minute, so that a flood of requests cannot fill the disk.
    private void warnThrottled(String message, Object from, long count) {
        long now = time.instant().getEpochSecond();
        long before = lastWarningAt.get();
        if (before != Long.MIN_VALUE && now - before < LOG_EVERY_SECONDS || !lastWarningAt.compareAndSet(before, now))
            return;
        log.warn(message, from, count);
    }

    /// Returns the counters of `new_requests` calls, by outcome.
    public Map<String, LongAdder> outcomeCounts() {
        Map<String, LongAdder> counts = new TreeMap<>();
        outcomeCounts.forEach((answer, count) ->
                counts.put(answer.name().toLowerCase(Locale.ROOT).replace('_', '-'), count));
        return counts;
    }

    /// Returns the number of requests refused because of their source address.
    public long forbiddenCount() {
        return forbiddenCount.sum();
    }

    /// Returns the number of requests refused by the `MAX_REQUESTS_PER_SECOND` limit.
    public long rateLimitedCount() {
        return rateLimitedCount.sum();
    }

    /// Returns how many load balancer requests are still waiting for their user to start a process.
    public int pendingCount() {
        synchronized (pendingLock) {
            return pendingUsers.count();
        }
    }
}
