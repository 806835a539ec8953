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

/// The programs that people have ask real Rserves through a front: the clients for Java, R and Perl, unchanged.
@Needs(Thing.RSERVE)
@Timeout(300)
class FrontClientsTest {
    /// Numbers of 8 bytes to a client; it sends three quarters of them back. The long form has 40 million, 320 MB. From
    /// 16 MB on QAP writes lengths in another way.
    private static final int RECEIVED = Integer.getInteger("carrel.doubles", 4_000_000);

    private static final int SENT = RECEIVED / 4 * 3;

    /// the long form has 10,000
    private static final int BRIEF = Integer.getInteger("carrel.connections", 300);

    private static final int AT_ONCE = 200;

    @TempDir
    Path state;

    /// A program of its own, as users' are: such vectors don't fit beside all other tests.
    static final class JavaClient {
        public static void main(String[] words) throws Exception {
            RConnection r = new RConnection("127.0.0.1", Integer.parseInt(words[0]));
            double[] received = r.eval("as.double(1:" + words[1] + ")").asDoubles();
            System.out.printf("%d %.0f%n", received.length, received[received.length - 1]);
            double[] sent = new double[Integer.parseInt(words[2])];
            Arrays.fill(sent, 2);
            r.assign("x", new REXPDouble(sent));
            System.out.printf("%.0f%n", r.eval("sum(x)").asDouble());
            r.close();
        }
    }

    @Test
    void the_java_client_receives_and_sends_large_vectors() throws Exception {
        try (RserveBench bench = new RserveBench(state, 1, RserveBench.rules())) {
            Process client = ChildJvm.start(JavaClient.class, Map.of(), port(bench), "" + RECEIVED, "" + SENT);
            assertThat(said(client)).containsExactly(RECEIVED + " " + RECEIVED, "" + 2 * SENT);
            carried(bench.counts());
        }
    }

    @Test
    @Needs(Thing.RSCLIENT)
    void the_client_of_r_itself_receives_and_sends_large_vectors() throws Exception {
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
        try (RserveBench bench = new RserveBench(state, 1, RserveBench.rules())) {
            assertThat(said(run("Rscript", "client.R", program, port(bench), "" + RECEIVED, "" + SENT)))
                    .contains("" + RECEIVED, "" + RECEIVED, "TRUE")
                    .doesNotContain("FALSE");
            carried(bench.counts());
        }
    }

    private static void carried(FrontCounts counts) {
        assertThat(counts.toClients()).isGreaterThan(8L * RECEIVED);
        assertThat(counts.fromClients()).isGreaterThan(8L * SENT);
    }

    /// That of WeBWorK, which asks for values and fetches the files that R has drawn.
    @Test
    @Needs(Thing.PERL_RSERVE)
    void the_client_of_perl_gets_values_and_files() throws Exception {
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
        try (RserveBench bench = new RserveBench(state, 1, RserveBench.rules())) {
            assertThat(said(run("perl", "client.pl", program, port(bench)))).containsExactly("42", "1000", "300000");
        }
    }

    private Process run(String interpreter, String name, String program, String... words) throws IOException {
        Path file = Files.writeString(state.resolve(name), program);
        List<String> command = new ArrayList<>(List.of(interpreter, file.toString()));
        command.addAll(List.of(words));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static List<String> said(Process client) throws Exception {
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

    private static String port(RserveBench bench) {
        return Integer.toString(bench.address().getPort());
    }

    @Test
    void connections_that_come_and_go_all_get_their_answer() throws Exception {
        try (RserveBench bench = new RserveBench(state, 2, RserveBench.rules());
                ExecutorService clients = Executors.newFixedThreadPool(8)) {
            List<Future<Integer>> all = new ArrayList<>();
            for (int i = 0; i < BRIEF; i++) {
                int number = i;
                all.add(clients.submit(() -> {
                    RConnection r = new RConnection("127.0.0.1", bench.address().getPort());
                    int answer = r.eval(number + " + 1").asInteger();
                    r.close();
                    return answer;
                }));
            }
            for (int i = 0; i < BRIEF; i++) assertThat(all.get(i).get()).isEqualTo(i + 1);
            Await.until("all are closed", () -> bench.counts().open() == 0);
            assertThat(bench.counts().of(Ended.CLIENT)).isEqualTo(BRIEF);
        }
    }

    /// Why there is a gate: Rserve takes its clients one by one, from a backlog of 16.
    @Test
    void of_200_at_once_a_bare_rserve_forgets_some_and_the_front_none() throws Exception {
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
            crowd.comes();
            Await.until("it greets who comes later", () -> crowd.greeted() > 0 && crowd.isGreetedNow());
            assertThat(crowd.greeted()).as("greeted by the bare one").isLessThan(AT_ONCE);
        } finally {
            bare.destroyForcibly().waitFor();
        }
        FrontRules usual = RserveBench.rules();
        FrontRules wide =
                new FrontRules(usual.port(), List.of(), AT_ONCE, 10, usual.patience(), usual.idle(), usual.maxLife());
        try (RserveBench bench = new RserveBench(state, 1, wide);
                Crowd crowd = new Crowd(bench.address())) {
            crowd.comes();
            Await.until("all are greeted", Duration.ofMinutes(2), () -> crowd.greeted() == AT_ONCE);
            assertThat(bench.counts().served()).as("greeted by R").isEqualTo(AT_ONCE);
        }
    }

    /// Clients that come at the same moment, and stay.
    private static final class Crowd implements AutoCloseable {
        private final InetSocketAddress address;
        private final List<Socket> sockets = new ArrayList<>();
        private final AtomicInteger greeted = new AtomicInteger();
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

        Crowd(InetSocketAddress address) {
            this.address = address;
        }

        void comes() {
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

        private boolean isGreeted(Socket socket, int patienceMillis) throws IOException {
            socket.setSoTimeout(patienceMillis);
            socket.connect(address, patienceMillis);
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
