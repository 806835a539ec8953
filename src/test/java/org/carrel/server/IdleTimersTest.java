package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.Gateway;
import org.carrel.main.Features;
import org.carrel.support.Await;
import org.carrel.support.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lists the timers of an idle node with all features, so that nobody adds a polling loop by accident (ADR 81).
@Tag("slow")
class IdleTimersTest {
    /// The threads that may wait with a timeout. A new thread should wait for an event instead. If it must poll, it
    /// should use `Loop.every` with a multiple of five seconds.
    private static final Set<String> ALLOWED = Set.of(
            // These threads wake together, every five or ten seconds.
            "agent observer",
            "agent parents",
            "agent services",
            "agent warm",
            "legacy-metadata",
            // These threads watch files.
            "catalogue",
            "users-file",
            // These timeouts are 30 seconds or longer.
            "agent children",
            "agent logs",
            "agent mailbox",
            "cleanup-archives",
            "cleanup-gateway-settings",
            "cleanup-revisions",
            "ended-logs-sweeper",
            "homes",
            "load-history",
            "published-changes",
            "session-ledger");

    /// Threads in these classes wait for events, with a timeout of an hour.
    private static final List<String> EVENT_WAITS = List.of("ViewFollower.follow");

    private static final Pattern TIMED_WAIT =
            Pattern.compile("#\\d+ \"(.*)\" (?:virtual )?TIMED_WAITING.*((?:\\n .*)+)");

    @Test
    void an_idle_node_has_only_the_known_timers(@TempDir Path directory) throws Exception {
        Process child = ChildJvm.start(IdleNode.class, Map.of("PATH", "/usr/bin:/bin"), directory.toString());
        try {
            String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(child.waitFor()).as(output).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    /// Runs in its own JVM, where no other test has threads.
    static final class IdleNode {
        public static void main(String[] arguments) {
            try {
                check(Path.of(arguments[0]));
                System.exit(0);
            } catch (Exception | AssertionError failed) {
                failed.printStackTrace(System.out);
                System.exit(1);
            }
        }

        private static void check(Path directory) throws Exception {
            SettingsFixture file = new SettingsFixture(directory)
                    .file("listen: 127.0.0.1:0\nrun-directory: run\nnode: {docker: {socket: none.sock}}")
                    .file(
                            directory.resolve("users"),
                            UsersFileContent.line(new UserId("ada"), PasswordHash.of("a test password"), Set.of()));
            Settings settings = file.settings();
            try (PrivilegedStartup startup = PrivilegedStartup.ofOneUid(settings);
                    Server server = new Server(
                            Features.ALL,
                            settings,
                            file.configuration(),
                            Features.ALL.kinds(false),
                            startup,
                            Optional.empty(),
                            List.of())) {
                server.gateway().accept();
                try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
                    Await.until("a connection starts the gateway's timer", () -> hasTimer(server.gateway()));
                }
                Await.until("the gateway's timer stops", () -> !hasTimer(server.gateway()));
                try {
                    Await.until("only the known threads have timers", () -> {
                        Set<String> threads = threadsWithTimers(directory);
                        return threads.contains("agent observer") && ALLOWED.containsAll(threads);
                    });
                } catch (AssertionError timeout) {
                    assertThat(threadsWithTimers(directory)).isSubsetOf(ALLOWED);
                    throw timeout;
                }
            }
        }

        /// Without any task, the delay is -1, and Netty wakes every second.
        private static boolean hasTimer(Gateway gateway) throws Exception {
            Field group = Gateway.class.getDeclaredField("group");
            Method nextDelay = AbstractScheduledEventExecutor.class.getDeclaredMethod("nextScheduledTaskNano");
            group.setAccessible(true);
            nextDelay.setAccessible(true);
            for (EventExecutor loop : (EventLoopGroup) group.get(gateway))
                if (loop.submit(() -> (long) nextDelay.invoke(loop) < TimeUnit.MINUTES.toNanos(1))
                        .get()) return true;
            return false;
        }

        /// Only this kind of thread dump includes virtual threads.
        private static Set<String> threadsWithTimers(Path directory) throws IOException {
            Path dump = directory.resolve("run/threads");
            Files.deleteIfExists(dump);
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
            return TIMED_WAIT
                    .matcher(Files.readString(dump))
                    .results()
                    .filter(thread -> isTimer(thread.group(2)))
                    .map(thread -> thread.group(1))
                    .collect(Collectors.toSet());
        }

        private static boolean isTimer(String stack) {
            return (stack.contains("org.carrel.") || stack.contains("ScheduledThreadPoolExecutor"))
                    && EVENT_WAITS.stream().noneMatch(stack::contains);
        }
    }
}
