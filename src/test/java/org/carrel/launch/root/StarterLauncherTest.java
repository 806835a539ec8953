package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.carrel.base.LoopFailures;
import org.carrel.base.LoopGuard;
import org.carrel.domain.session.Handle;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.MemoryControlChecks;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterClient;
import org.carrel.launch.process.StarterConnection;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.protocol.StarterLoopReport;
import org.carrel.launch.protocol.StarterMessages;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.processes.SessionProcesses;
import org.carrel.support.Await;
import org.carrel.support.HungDisk;
import org.carrel.support.Needs;
import org.carrel.support.PrivateFields;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// Runs the process launcher contract through the privileged starter.
@Needs(Needs.Thing.ROOT)
class StarterLauncherTest extends ProcessContract {
    private Starter starter;
    private Cgroups cgroups = Cgroups.none();

    @Override
    ProcessLauncher open(Directories directories) throws Exception {
        if (starter != null) starter.close();
        Path state =
                Files.createDirectories(directories.sessions().resolve("..").normalize());
        LocalProcessControl processControl =
                LocalProcessControl.ofRoot(directories, FileOwner.self(), new Uids(state.resolve("uids")), cgroups);
        starter = Starter.listen(processControl, socket().resolveSibling("starts.lock"), socket(), FileOwner.self());
        return ProcessLauncher.of(directories, new StarterClient(socket()));
    }

    private Path socket() {
        return directories.run().resolve("starter.sock");
    }

    @Override
    protected void closeMore() throws Exception {
        starter.close();
    }

    private MemoryControlChecks withCgroups() throws Exception {
        launcher.close();
        cgroups = Cgroups.ofThisMachine();
        launcher = open(directories);
        return new MemoryControlChecks(this);
    }

    @Test
    @Needs(Needs.Thing.CGROUPS)
    void files_in_shared_memory_end_with_a_session_that_has_no_guarantee() throws Exception {
        withCgroups().sharedMemoryEndsWithItsSession();
    }

    @Test
    @Needs(Needs.Thing.CGROUPS)
    void changes_only_the_cgroup_of_the_named_session() throws Exception {
        withCgroups();
        SessionLeader ada = SessionLeader.of(launch(shell("sleep 60")));
        SessionLeader ben = SessionLeader.of(launch(spec(BEN, "sleep", "60")));
        Path bens = Cgroup.ofProcess(ben.pid(), ben.id().value()).orElseThrow().directory();
        Path imitation = Files.createDirectory(temporary.resolve("carrel-" + ada.id()));
        for (Path other : List.of(bens, imitation, Path.of("/sys/fs/cgroup/../../.." + imitation)))
            assertThatThrownBy(
                            () -> launcher.cgroupWriter().run(CgroupWriter.Step.PAGE_OUT, ada.id(), new Cgroup(other)))
                    .hasMessageContaining("does not belong to session");
    }

    @Test
    @Needs(Needs.Thing.CGROUPS)
    void a_new_starter_measures_and_ends_a_session_by_its_recorded_cgroup() throws Exception {
        withCgroups();
        Handle handle = launch(shell("env -i setsid sleep 60 & exec sleep 60"));
        SessionLeader leader = SessionLeader.of(handle);
        Path cgroupFile = SessionDirectory.of(directories, leader.id()).cgroupFile();
        withCgroups();
        Await.until("all processes are counted", () -> launcher.usage(handle).processes() == 3);
        assertThat(cgroupFile).content().contains(leader.id().value());
        assertThatThrownBy(() -> launcher.forget(leader.id())).hasMessageContaining("is still running");
        launcher.clean(leader.id(), handle);
        assertThat(SessionProcesses.of(leader, Proc.bootId())).isEmpty();
        launcher.forget(leader.id());
        assertThat(launcher.directory(leader.id())).doesNotExist();
    }

    @Test
    @Needs(Needs.Thing.CGROUPS)
    void the_cap_on_all_sessions_spares_a_session_within_its_guarantee() throws Exception {
        withCgroups().capSparesTheGuarantee();
    }

    @Test
    @LongScenario("swap")
    void with_swap_a_sleeper_keeps_its_data_and_its_limit() throws Exception {
        withCgroups().sleepKeepsTheDataAndTheLimit();
    }

    @Test
    @LongScenario("swap")
    void with_swap_the_cap_kills_nothing() throws Exception {
        withCgroups().capSwapsBeforeItKills();
    }

    /// Simulates a whole class of students starting at once, which must not overflow any queue.
    @Test
    void responds_to_every_request_of_a_burst() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> asked = new ArrayList<>();
            for (int i = 0; i < 1000; i++) asked.add(threads.submit(launcher::hungFiles));
            for (Future<?> each : asked) each.get();
        }
    }

    @Test
    void responds_to_all_concurrent_measurement_requests() throws Exception {
        Handle handle = launch(shell("exec sleep 60"));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> asked = new ArrayList<>();
            for (int i = 0; i < 200; i++)
                asked.add(threads.submit(() -> launcher.usage(handle).processes()));
            for (Future<Integer> each : asked) assertThat(each.get()).isPositive();
        }
    }

    @Test
    void keeps_accepting_after_an_exception_and_reports_it_to_the_node() throws Exception {
        LoopFailures ofStarter;
        try (var _ = LoopFailures.openScope()) {
            ofStarter = LoopFailures.current();
            open(directories).close();
        }
        try (var _ = LoopFailures.openScope();
                LoopGuard guard = new LoopGuard("privileged starter")) {
            LoopFailures ofNode = LoopFailures.current();
            ofStarter.follow(() -> StarterLoopReport.apply(StarterLoopReport.of(ofStarter), guard));
            Object permits = PrivateFields.get(starter, "permits");
            PrivateFields.set(starter, "permits", null);
            new StarterConnection(socket()).connect().close();
            Await.until("a failure", () -> ofNode.list().toString().contains("starter-accept"));
            PrivateFields.set(starter, "permits", permits);
            new StarterConnection(socket()).connect().close();
            Await.until("the recovery", () -> ofNode.list().isEmpty());
        }
    }

    @Test
    void a_connection_serves_one_measurement_after_the_other() throws Exception {
        var ask = new StarterMessages.Request.Measure(SessionLeader.of(launch(shell("sleep 60"))));
        StarterConnection connection = new StarterConnection(socket());
        try (SocketChannel open = connection.connect()) {
            for (int i = 0; i < 3; i++)
                assertThat(connection.exchange(open, ask)).isInstanceOf(StarterMessages.Response.Measured.class);
        }
    }

    @Test
    void a_client_that_gives_up_causes_no_warning() throws Exception {
        var ask = new StarterMessages.Request.Measure(SessionLeader.of(launch(shell("sleep 60"))));
        Logger logger = (Logger) LoggerFactory.getLogger(Starter.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        StarterConnection connection = new StarterConnection(socket());
        try {
            connection.connect().close();
            try (SocketChannel beforeResponse = connection.connect();
                    SocketChannel duringResponse = connection.connect()) {
                StarterWire.writeRequest(duringResponse, ask);
                duringResponse.read(ByteBuffer.allocate(1));
                StarterWire.writeRequest(beforeResponse, ask);
            }
            for (Thread thread : Thread.getAllStackTraces().keySet())
                if (thread.getName().equals("starter-ask") && !earlier.contains(thread)) thread.join(60_000);
        } finally {
            logger.detachAppender(logged);
        }
        assertThat(logged.list).noneMatch(event -> event.getLevel().equals(Level.WARN));
    }

    /// The hung home directories outnumber the machine's processors.
    @Test
    @Needs(Needs.Thing.FUSE)
    void hung_homes_do_not_block_sessions_that_need_no_home() throws Exception {
        List<UserId> waiting = IntStream.rangeClosed(0, 2 * Runtime.getRuntime().availableProcessors())
                .mapToObj(number -> new UserId("hal" + number))
                .toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> homes = new ArrayList<>();
            try (HungDisk _ = HungDisk.at(directories.homes())) {
                for (UserId user : waiting)
                    homes.add(threads.submit(() -> {
                        launcher.awaitHome(user);
                        return user;
                    }));
                LaunchSpec without = shell("echo at home in $HOME; exec sleep 60");
                Handle handle = launch(without);
                awaitLog(
                        without,
                        "at home in " + launcher.directory(without.id()).resolve("tmp"));
                launcher.signal(handle, Signal.KILL);
                assertThat(awaitEnd(handle)).isInstanceOf(WorkloadStatus.Exited.class);
                assertThat(homes).noneMatch(Future::isDone);
            }
            for (Future<?> home : homes) home.get();
        }
        assertThat(directories.homes().resolve("hal0")).isDirectory();
    }

    /// Sends one message to the starter and returns its response.
    private StarterMessages.Response send(byte[] message) throws IOException {
        return sendRaw(ByteBuffer.allocate(4 + message.length)
                .putInt(message.length)
                .put(message)
                .flip());
    }

    private StarterMessages.Response sendRaw(ByteBuffer bytes) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
            while (bytes.hasRemaining()) channel.write(bytes);
            return StarterWire.readResponse(channel);
        }
    }

    /// Encodes a start request independently of the production code, because `ProcessSpec` rejects most of the
    /// values under test.
    private record Start(String id, String user, List<String> argv, String variable, String directory, String file) {
        byte[] bytes() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(0);
            text(out, id);
            text(out, user);
            out.writeInt(argv.size());
            for (String word : argv) text(out, word);
            pair(out, variable);
            text(out, directory);
            pair(out, file);
            out.writeInt(0);
            out.writeInt(0);
            out.writeLong(0);
            out.writeLong(0); // No cap.
            out.writeLong(0); // No guarantee.
            out.writeByte(0);
            out.writeByte(0);
            text(out, "");
            out.writeInt(0);
            return bytes.toByteArray();
        }

        private static void pair(DataOutputStream out, String pair) throws IOException {
            out.writeInt(pair.isEmpty() ? 0 : 1);
            if (!pair.isEmpty()) for (String half : pair.split("=>")) text(out, half);
        }

        private static void text(DataOutputStream out, String text) throws IOException {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    @Test
    void sessions_survive_without_the_starter_and_are_found_by_the_next_one() throws Exception {
        Handle handle = launch(shell("sleep 60"));
        starter.close();
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
        assertThatThrownBy(() -> launcher.usage(handle)).hasMessageContaining("restart Carrel as root");
        assertThatThrownBy(() -> launch(shell("sleep 60"))).isInstanceOf(LaunchException.class);
        launcher = open(directories);
        assertThat(launcher.scan()).extracting("handle").containsExactly(handle);
    }

    @Test
    void never_signals_a_process_that_is_not_a_session() throws Exception {
        Process stranger = new ProcessBuilder("sleep", "60").start();
        try {
            long start = Proc.stat(stranger.pid()).orElseThrow().start();
            for (int uid : List.of(0, 1000, Uids.FIRST)) {
                SessionLeader identity = new SessionLeader(newId(), stranger.pid(), start, Proc.bootId(), uid);
                send(StarterWire.encodeRequest(new StarterMessages.Request.SendSignal(Signal.KILL, identity)));
                send(StarterWire.encodeRequest(new StarterMessages.Request.Clean(identity)));
            }
            assertThat(stranger.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
        }
    }

    @Test
    void rejects_malformed_requests_without_starting_anything() throws Exception {
        String id = newId().value();
        List<String> touch =
                List.of("/usr/bin/touch", temporary.resolve("trace").toString());
        for (Start start : List.of(
                new Start("../../../etc", "ada", touch, "", "", ""),
                new Start(id, "../root", touch, "", "", ""),
                new Start(id, "ada", List.of(), "", "", ""),
                new Start(id, "ada", List.of("--help"), "", "", ""),
                new Start(id, "ada", touch, "A=B=>c", "", ""),
                new Start(id, "ada", touch, "CARREL_SESSION=>" + newId(), "", ""),
                new Start(id, "ada", touch, "A=>c\0d", "", ""),
                new Start(id, "ada", touch, "", "relative", ""),
                new Start(id, "ada", touch, "", "", "../x=>y"),
                new Start(id, "ada", touch, "", "", "log=>y")))
            assertThat(send(start.bytes())).as("%s", start).isInstanceOf(StarterMessages.Response.Failed.class);
        byte[] whole = new Start(id, "ada", touch, "A=>b", "", "file=>text").bytes();
        for (int length = 0; length < whole.length; length++)
            assertThat(send(Arrays.copyOf(whole, length)))
                    .as("cut after %s bytes", length)
                    .isInstanceOf(StarterMessages.Response.Failed.class);
        assertThat(send(Arrays.copyOf(whole, whole.length + 1))).isInstanceOf(StarterMessages.Response.Failed.class);
        assertThat(send("GET / HTTP/1.1".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(StarterMessages.Response.Failed.class);
        assertThat(directories.sessions()).isEmptyDirectory();
        assertThat(temporary.resolve("trace")).doesNotExist();
        assertThat(send(whole)).as("as it should be").isInstanceOf(StarterMessages.Response.Started.class);
    }

    @Test
    void rejects_an_oversized_message_by_its_length_prefix() throws Exception {
        for (int length : List.of(StarterWire.MAX_REQUEST_BYTES + 1, Integer.MAX_VALUE, -1)) {
            ByteBuffer claim = ByteBuffer.allocate(4).putInt(length).flip();
            assertThat(sendRaw(claim))
                    .isInstanceOfSatisfying(
                            StarterMessages.Response.Failed.class,
                            failed -> assertThat(failed.message()).contains("larger than"));
        }
        assertThat(send(StarterWire.encodeRequest(new StarterMessages.Request.Scan())))
                .isInstanceOf(StarterMessages.Response.Found.class);
    }

    @Test
    void serves_only_carrels_own_system_user() throws Exception {
        Files.setPosixFilePermissions(socket(), java.nio.file.attribute.PosixFilePermissions.fromString("rw-rw-rw-"));
        String ask = """
                use Socket; $SIG{PIPE} = "IGNORE"; alarm 5; socket(S, AF_UNIX, SOCK_STREAM, 0);
                connect(S, sockaddr_un($ARGV[0])) or die "not connected: $!"; syswrite(S, "GET / HTTP/1.0\\r\\n\\r\\n");
                my $read = sysread(S, my $answer, 99); print $read ? $answer : "not a word"
                """;
        assertThat(runAs(Uids.LAST, "perl -e '" + ask + "' " + socket())).isEqualTo("not a word");
    }

    @Test
    void the_requested_environment_has_no_effect_before_privileges_are_dropped() throws Exception {
        Path trap = Files.createDirectory(temporary.resolve("trap"));
        Path setpriv = Files.writeString(trap.resolve("setpriv"), "#!/bin/sh\nid -u > " + temporary + "/trace\n");
        setpriv.toFile().setExecutable(true, false);
        Files.copy(setpriv, trap.resolve("setsid")).toFile().setExecutable(true, false);
        Files.copy(setpriv, trap.resolve("env")).toFile().setExecutable(true, false);
        var spec = shell("echo done; exit 0");
        var evil = new org.carrel.launch.LaunchSpec(
                spec.id(),
                ADA,
                spec.program().argv(),
                java.util.Map.of("PATH", trap + ":/usr/bin:/bin", "LD_PRELOAD", "/nowhere.so"),
                "",
                spec.endpoint(),
                java.util.Map.of(),
                spec.limits());
        awaitEnd(launch(evil));
        assertThat(temporary.resolve("trace")).doesNotExist();
        assertThat(log(evil)).contains("done");
    }

    @Test
    void a_directory_that_others_may_change_is_refused() throws Exception {
        Path open = Files.createDirectory(temporary.resolve("open"));
        Directories.requireOnlyRootWrites(open);
        SessionDirectory.chmod(open, 0777);
        assertThatThrownBy(() -> Directories.requireOnlyRootWrites(open)).hasMessageContaining(open.toString());
        SessionDirectory.chmod(open, 0755);
        new FileOwner(Uids.LAST, 0).chown(open);
        assertThatThrownBy(() -> Directories.requireOnlyRootWrites(open)).hasMessageContaining(open.toString());
        new FileOwner(0, 0).chown(open);
    }

    static String runAs(int uid, String script) throws Exception {
        List<String> command = new java.util.ArrayList<>(Setpriv.dropTo(uid));
        command.addAll(List.of("/bin/sh", "-c", script));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
