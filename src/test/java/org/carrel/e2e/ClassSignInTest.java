package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Measures a class that signs in at once from one address, on a node that has just started. The parameter
/// `students` is the size of the class.
@Needs(Needs.Thing.ROOT)
@LongScenario("growth")
class ClassSignInTest {
    private static final int STUDENTS = Integer.getInteger("carrel.students", 300);
    /// Release 0.17.0 checks this many simultaneous guesses for one name, and from one address.
    private static final int MAX_GUESSES_FOR_NAME = 5;

    private static final int MAX_GUESSES_FROM_ADDRESS = 20;
    private static final int SIGNED_IN = 303;
    private static final int WRONG = 401;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration PAGE_INTERVAL = Duration.ofMillis(250);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private RunningCarrel carrel;

    @BeforeEach
    void start() throws Exception {
        carrel = RunningCarrel.prepared("", "--end-sessions");
        String hash = PasswordHash.of(RunningCarrel.PASSWORD).text();
        List<String> lines = IntStream.range(0, STUDENTS)
                .mapToObj(n -> "student" + n + ":" + hash + ":")
                .toList();
        Files.write(carrel.state().resolve("users"), lines, StandardOpenOption.APPEND);
        carrel.program = InstalledRelease.current();
        carrel.startAgain(InstalledRelease.FIRST_START_TIMEOUT);
    }

    @AfterEach
    void stop() throws Exception {
        client.shutdownNow();
        carrel.close();
    }

    @Test
    void no_right_password_is_refused() throws Exception {
        List<Long> idle = new ArrayList<>();
        for (int n = 0; n < 5; n++) idle.add(pageMillis());
        Duration cpuBefore = cpu();
        long start = System.nanoTime();
        List<CompletableFuture<Integer>> attempts = signInAtOnce(n -> "student" + n, RunningCarrel.PASSWORD);
        List<Long> busy = new ArrayList<>();
        do {
            busy.add(pageMillis());
            Thread.sleep(PAGE_INTERVAL);
        } while (!attempts.stream().allMatch(CompletableFuture::isDone));
        long signedIn = count(attempts, SIGNED_IN);
        System.out.printf(
                Locale.ROOT,
                "| right passwords refused | %d of %d |%n| time for the class, s | %.1f |%n"
                        + "| CPU for each sign-in, ms | %d |%n"
                        + "| a page, ms: median before, median and maximum meanwhile | %d, %d, %d |%n",
                STUDENTS - signedIn,
                STUDENTS,
                (System.nanoTime() - start) / 1e9,
                cpu().minus(cpuBefore).toMillis() / Math.max(1, signedIn),
                median(idle),
                median(busy),
                Collections.max(busy));
        assertThat(STUDENTS - signedIn).isZero();
    }

    @Test
    void few_guesses_for_one_name_are_checked() {
        long checked = count(signInAtOnce(_ -> "student0", "a-guess"), WRONG);
        System.out.println("| guesses checked, one name | " + checked + " of " + STUDENTS + " |");
        assertThat(checked).isBetween(1L, (long) MAX_GUESSES_FOR_NAME);
    }

    @Test
    void few_guesses_from_one_address_are_checked() {
        long checked = count(signInAtOnce(n -> "student" + n, "a-guess"), WRONG);
        System.out.println("| guesses checked, many names | " + checked + " of " + STUDENTS + " |");
        assertThat(checked).isBetween(1L, (long) MAX_GUESSES_FROM_ADDRESS);
    }

    /// Returns the status of each response.
    private List<CompletableFuture<Integer>> signInAtOnce(IntFunction<String> name, String password) {
        List<CompletableFuture<Integer>> statuses = new ArrayList<>();
        for (int n = 0; n < STUDENTS; n++) {
            HttpRequest request = signInPage()
                    .header("Origin", carrel.portal())
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(BodyPublishers.ofString("next=/&user=" + name.apply(n) + "&password=" + password))
                    .build();
            statuses.add(client.sendAsync(request, BodyHandlers.discarding()).thenApply(it -> it.statusCode()));
        }
        return statuses;
    }

    private long pageMillis() throws Exception {
        long start = System.nanoTime();
        int status =
                client.send(signInPage().build(), BodyHandlers.discarding()).statusCode();
        assertThat(status).isEqualTo(200);
        return Duration.ofNanos(System.nanoTime() - start).toMillis();
    }

    private HttpRequest.Builder signInPage() {
        return HttpRequest.newBuilder(URI.create(carrel.portal() + "/sign-in")).timeout(TIMEOUT);
    }

    private Duration cpu() {
        return ProcessHandle.of(carrel.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }

    private static long count(List<CompletableFuture<Integer>> statuses, int wanted) {
        return statuses.stream().filter(status -> status.join() == wanted).count();
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
