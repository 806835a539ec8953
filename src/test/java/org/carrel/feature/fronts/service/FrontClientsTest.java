package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.app.FrontRules;
import org.carrel.support.Await;
import org.carrel.support.ChildJvm;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rosuda.REngine.REXPDouble;
import org.rosuda.REngine.Rserve.RConnection;

/// Tests the unmodified Java, R and Perl clients against real Rserve servers through a TCP front.
@Needs(Thing.RSERVE)
@Timeout(300)
class FrontClientsTest {
    /// The number of doubles that a client receives. It sends three quarters as many back. The long run uses 40
    /// million (320 MB). QAP uses a different length encoding for 16 MB and more.
    private static final int RECEIVED = Integer.getInteger("carrel.doubles", 4_000_000);

    private static final int SENT = RECEIVED / 4 * 3;

    /// The number of short-lived connections. The long run uses 10,000.
    private static final int SHORT_CONNECTIONS = Integer.getInteger("carrel.connections", 300);

    private static final int AT_ONCE = 200;

    @TempDir
    Path state;

    /// A client that runs in a separate JVM, because its vectors do not fit in the heap that all tests share.
    static final class JavaClient {
        public static void main(String[] arguments) throws Exception {
            RConnection r = new RConnection("127.0.0.1", Integer.parseInt(arguments[0]));
            double[] received = r.eval("as.double(1:" + arguments[1] + ")").asDoubles();
            System.out.printf("%d %.0f%n", received.length, received[received.length - 1]);
            double[] sent = new double[Integer.parseInt(arguments[2])];
            Arrays.fill(sent, 2);
            r.assign("x", new REXPDouble(sent));
            System.out.printf("%.0f%n", r.eval("sum(x)").asDouble());
            r.close();
        }
    }

    @Test
    void the_java_client_receives_and_sends_large_vectors() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, RserveFrontFixture.rules())) {
            Process client = ChildJvm.start(JavaClient.class, Map.of(), port(bench), "" + RECEIVED, "" + SENT);
            assertThat(outputLines(client)).containsExactly(RECEIVED + " " + RECEIVED, "" + 2 * SENT);
            assertBytesCounted(bench.counts());
        }
    }

    @Test
    @Needs(Thing.RSCLIENT)
    void the_r_client_receives_and_sends_large_vectors() throws Exception {
        String program = """
                library(RSclient)
                words <- as.integer(commandArgs(TRUE))
                rs <- RS.connect('127.0.0.1', words[1])
                RS.assign(rs, 'many', words[2])
                x <- RS.eval(rs, as.double(1:many) + 0) # a plain sequence would come as its two ends
                writeLines(format(c(length(x), x[length(x)]), scientific = FALSE))
                length(x) <- words[3]
                RS.assign(rs, 'x', x)
                writeLines(format(RS.eval(rs, sum(x)) == sum(x)))
                RS.close(rs)
                """;
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, RserveFrontFixture.rules())) {
            assertThat(outputLines(run("Rscript", "client.R", program, port(bench), "" + RECEIVED, "" + SENT)))
                    .contains("" + RECEIVED, "" + RECEIVED, "TRUE")
                    .doesNotContain("FALSE");
            assertBytesCounted(bench.counts());
        }
    }

    private static void assertBytesCounted(FrontCounts counts) {
        assertThat(counts.bytesToClients()).isGreaterThan(8L * RECEIVED);
        assertThat(counts.bytesFromClients()).isGreaterThan(8L * SENT);
    }

    /// WeBWorK uses this client to evaluate expressions and to fetch the plots that R has created.
    @Test
    @Needs(Thing.PERL_RSERVE)
    void the_perl_client_gets_values_and_files() throws Exception {
        String program = """
                use strict;
                use warnings;
                use Statistics::R::IO::Rserve;
                my $r = Statistics::R::IO::Rserve->new(server => '127.0.0.1', port => shift);
                print $r->eval('6 * 7')->to_pl->[0], "\\n";
                print scalar(@{$r->eval('as.double(1:1000)')->to_pl}), "\\n";
                $r->eval('writeBin(as.raw(rep(7, 300000)), "drawn")');
                print length($r->get_file('drawn')), "\\n";
                $r->close;
                """;
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, RserveFrontFixture.rules())) {
            assertThat(outputLines(run("perl", "client.pl", program, port(bench))))
                    .containsExactly("42", "1000", "300000");
        }
    }

    private Process run(String interpreter, String name, String program, String... arguments) throws IOException {
        Path file = Files.writeString(state.resolve(name), program);
        List<String> command = new ArrayList<>(List.of(interpreter, file.toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static List<String> outputLines(Process client) throws Exception {
        try {
            client.getOutputStream().close();
            List<String> lines = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            assertThat(client.waitFor()).as("status, after %s", lines).isZero();
            return lines;
        } finally {
            client.destroyForcibly();
        }
    }

    private static String port(RserveFrontFixture bench) {
        return Integer.toString(bench.address().getPort());
    }

    @Test
    void all_short_lived_connections_get_their_response() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 2, RserveFrontFixture.rules());
                ExecutorService clients = Executors.newFixedThreadPool(8)) {
            List<Future<Integer>> all = new ArrayList<>();
            for (int i = 0; i < SHORT_CONNECTIONS; i++) {
                int number = i;
                all.add(clients.submit(() -> {
                    RConnection r = new RConnection("127.0.0.1", bench.address().getPort());
                    int answer = r.eval(number + " + 1").asInteger();
                    r.close();
                    return answer;
                }));
            }
            for (int i = 0; i < SHORT_CONNECTIONS; i++)
                assertThat(all.get(i).get()).isEqualTo(i + 1);
            Await.until("all are closed", () -> bench.counts().open() == 0);
            assertThat(bench.counts().closedCount(FrontCloseReason.CLIENT)).isEqualTo(SHORT_CONNECTIONS);
        }
    }

    /// Shows why the front throttles new connections: Rserve accepts clients one at a time, with a backlog of 16.
    @Test
    void plain_rserve_drops_some_of_200_concurrent_connections_but_the_front_drops_none() throws Exception {
        int port = FreePort.next();
        Path configuration = Files.writeString(state.resolve("bare.conf"), """
                port %d
                workdir %s
                """.formatted(port, state.resolve("bare")));
        Process bare = new ProcessBuilder("Rscript", "-e", "Rserve::run.Rserve(config.file = '" + configuration + "')")
                .redirectErrorStream(true)
                .redirectOutput(state.resolve("bare.log").toFile())
                .start();
        try (Crowd crowd = new Crowd(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
            Await.until("it greets", crowd::isGreetedNow);
            crowd.connectAll();
            Await.until("it greets who comes later", () -> crowd.greeted() > 0 && crowd.isGreetedNow());
            assertThat(crowd.greeted()).as("greeted by the bare one").isLessThan(AT_ONCE);
        } finally {
            bare.destroyForcibly().waitFor();
        }
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules wide = new FrontRules(
                defaults.port(), List.of(), AT_ONCE, 10, defaults.queueTimeout(), defaults.idle(), defaults.maxLife());
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, wide);
                Crowd crowd = new Crowd(bench.address())) {
            crowd.connectAll();
            Await.until("all are greeted", Duration.ofMinutes(2), () -> crowd.greeted() == AT_ONCE);
            assertThat(bench.counts().served()).as("greeted by R").isEqualTo(AT_ONCE);
        }
    }

    /// A group of clients that connect simultaneously and stay connected.
    private static final class Crowd implements AutoCloseable {
        private final InetSocketAddress address;
        private final List<Socket> sockets = new ArrayList<>();
        private final AtomicInteger greeted = new AtomicInteger();
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

        Crowd(InetSocketAddress address) {
            this.address = address;
        }

        void connectAll() {
            CountDownLatch go = new CountDownLatch(1);
            for (int i = 0; i < AT_ONCE; i++) {
                Socket socket = new Socket();
                sockets.add(socket);
                threads.submit(() -> {
                    go.await();
                    if (isGreeted(socket, 0)) greeted.incrementAndGet();
                    return true;
                });
            }
            go.countDown();
        }

        int greeted() {
            return greeted.get();
        }

        boolean isGreetedNow() {
            try (Socket socket = new Socket()) {
                return isGreeted(socket, 500);
            } catch (IOException notYet) {
                return false;
            }
        }

        private boolean isGreeted(Socket socket, int timeoutMillis) throws IOException {
            socket.setSoTimeout(timeoutMillis);
            socket.connect(address, timeoutMillis);
            return socket.getInputStream().readNBytes(32).length == 32;
        }

        @Override
        public void close() throws Exception {
            for (Socket socket : sockets) socket.close();
            threads.shutdown();
            assertThat(threads.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
        }
    }
}
