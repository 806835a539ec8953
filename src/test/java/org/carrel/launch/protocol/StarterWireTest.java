package org.carrel.launch.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.carrel.base.AlertType;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.protocol.StarterMessages.Configuration;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.launch.storage.FolderCheck;
import org.junit.jupiter.api.Test;

class StarterWireTest {
    private static final SessionId ID = new SessionId("aaaaaaaaaaaaaaaa");
    private static final UserId ADA = new UserId("ada");
    private static final SessionLeader IDENTITY = new SessionLeader(ID, 4242, 987_654_321L, "a-boot-id", 70_000);
    private static final RSession R = new RSession(4243, 987_654_322L, "a-boot-id", 1001);
    private static final AccountId ACCOUNT = new AccountId("ada~0");
    private static final HomeLabel LABEL = HomeLabel.NONE
            .with(ACCOUNT)
            .with(Lineage.parse("5f2c,a1.1:7,b3.2:9"))
            .with(new HomeLabel.Transfer(new NodeName("n1"), Instant.ofEpochMilli(5), Instant.EPOCH, "one file"));
    private static final StoredCopy HELD =
            new StoredCopy(ADA, StoredCopy.Kind.HELD, "20260102-100000-000", StoredCopy.Content.FILES, LABEL);
    private static final ProcessSpec PROCESS = new ProcessSpec(
            ID,
            ADA,
            List.of("/usr/bin/R", "-e", "print(\"\u00e4\u20ac\ud83d\ude00\")", ""),
            Map.of("LANG", "C.UTF-8", "EMPTY", ""),
            "/srv/apps/hello",
            Map.of("app.R", "shiny::runApp()\n", "x", ""),
            new ResourceLimits(1500, 2500, 1L << 33),
            true,
            false,
            Optional.of(ACCOUNT));

    static final List<Request> REQUESTS = List.of(
            new Request.Start(PROCESS),
            new Request.SendSignal(Signal.KILL, IDENTITY),
            new Request.MarkReady(IDENTITY),
            new Request.Measure(IDENTITY),
            new Request.Scan(),
            new Request.PrepareFolder(new GroupFolder("lab", true)),
            new Request.CheckFolder(new FolderCheck(
                    new GroupFolder("lab", true), true, Optional.of(new AccountId("_data.folder.lab~0")))),
            new Request.FindCap(true),
            new Request.PrepareCap(new SessionId("k7m2p4q6r3s5t5v6"), 1L << 33),
            new Request.ChangeCgroup(
                    CgroupWriter.Step.ENFORCE_LIMIT, new SessionId("k7m2p4q6r3s5t5v6"), "/sys/fs/cgroup/a"),
            new Request.MeasureFolder(new GroupFolder("lab", true)),
            new Request.MeasureTemporaryFiles(ID),
            new Request.MeasureFolderByUid(new GroupFolder("lab", true)),
            new Request.MeasureTmpByUid(SharedTmp.VAR_TMP),
            new Request.CountWrittenBytes(),
            new Request.MeasureDeletedFiles(65_024),
            new Request.Clean(IDENTITY),
            new Request.Forget(ID),
            new Request.Pack(ADA, true),
            new Request.Homes(),
            new Request.Unpack(ADA),
            new Request.SetAside(ADA, true),
            new Request.ReusedName(ADA, ACCOUNT),
            new Request.ServeCopy(HELD, ADA),
            new Request.ReceiveReplica(ADA, LABEL, 1L << 40),
            new Request.ReceiveBeside(ADA, "from n3, 2026-12-23", true, 1L << 40),
            new Request.RestoreReplica(ADA),
            new Request.FlushHome(ADA),
            new Request.InspectHome(ADA),
            new Request.ReceiveHome(ADA, LABEL),
            new Request.DemoteHome(ADA, LABEL),
            new Request.FingerprintHome(ADA, Duration.ofSeconds(3)),
            new Request.PruneReplica(ADA, true, Instant.ofEpochMilli(1234)),
            new Request.UnshareSnapshots(ADA),
            new Request.LimitSnapshots(ADA, 1L << 33, Instant.ofEpochMilli(1234)),
            new Request.Copies(),
            new Request.FindCopy(ADA, StoredCopy.Kind.REPLICA),
            new Request.Relabel(HELD, HomeLabel.NONE),
            new Request.Hold(HELD, true),
            new Request.FormerCopies(),
            new Request.Erase(HELD),
            new Request.BringBack(HELD, ADA, ACCOUNT, "from n1"),
            new Request.RSessions(),
            new Request.RunWorkspaceScript(1001, WorkspaceScript.Action.DISCARD),
            new Request.LocateRSessions(),
            new Request.MeasureRSession(R),
            new Request.SignalRSession(Signal.USR2, R),
            new Request.Children(IDENTITY),
            new Request.EndChild(IDENTITY, 77),
            new Request.CompareCopy(IDENTITY),
            new Request.Sweep(IDENTITY, "rserve/conn"),
            new Request.CreateDirectories(ID, new HomeRequest(ADA, Optional.of(ACCOUNT), true), Map.of("note", "text")),
            new Request.ReplaceFile(ID, "note", "text"),
            new Request.DeleteAllButLog(ID),
            new Request.Engine(),
            new Request.RunWorker(new FileWorkers.Spec(
                    new UserId("ada"),
                    new AccountId("ada~0"),
                    FileWorkers.Access.CHANGE,
                    Instant.ofEpochMilli(7),
                    Optional.of(new GroupFolder("lab", true)))),
            new Request.AwaitHome(new HomeRequest(ADA, Optional.empty(), false)),
            new Request.Slurm(ADA, SlurmCommand.Query.QOS),
            new Request.HungFiles(),
            new Request.StorageProblem(),
            new Request.PrepareSleep(),
            new Request.Sleep());

    static final List<Response> RESPONSES = List.of(
            new Response.Done(),
            new Response.CheckedFolder(FolderCheck.Result.PROTECTED),
            new Response.FoundCap("/sys/fs/cgroup/a"),
            new Response.ChangedCgroup(true),
            new Response.MeasuredFolder(5),
            new Response.BytesByUid(Map.of(70_000, 5L)),
            new Response.PreparedFolder("/homes/.folders/lab"),
            new Response.Started(IDENTITY),
            new Response.Measured(new Usage(Long.MAX_VALUE, 1L << 40, 17, true)),
            new Response.Found(List.of()),
            new Response.Found(List.of(IDENTITY, IDENTITY)),
            new Response.FoundCopies(List.of(HELD)),
            new Response.Changed(true),
            new Response.Inspected(new HomeContents(1L << 40, 7, "a is unreadable")),
            new Response.Fingerprint("0123456789abcdef".repeat(2)),
            new Response.Folder(Optional.of("from n1")),
            new Response.Packed(List.of("locked: Cannot open: Permission denied")),
            new Response.FoundHomes(List.of(ADA)),
            new Response.FoundRSessions(List.of()),
            new Response.WorkspaceReport("saved"),
            new Response.FoundRSessions(List.of(R, R)),
            new Response.FoundLocations(
                    List.of(new RSession.Location(R, "/home/ada/w\u00f6rk", "/usr/lib/rstudio-server/bin/rsession"))),
            new Response.MeasuredRSession(new RSession.Use(new Usage(1, 2, 3), Optional.empty())),
            new Response.MeasuredRSession(new RSession.Use(
                    new Usage(0, 0, 1), Optional.of(new Activity(false, true, Optional.empty(), Optional.empty())))),
            new Response.MeasuredRSession(new RSession.Use(
                    new Usage(0, 0, 1),
                    Optional.of(
                            new Activity(true, false, Optional.of(Instant.ofEpochMilli(1)), Optional.of("~/wörk"))))),
            new Response.FoundChanges(List.of("data.csv")),
            new Response.FoundChildren(List.of()),
            new Response.FoundChildren(List.of(new Child(7, 0, 4244, Duration.ofMillis(12_345), new Usage(1, 2, 3)))),
            new Response.DirectoriesCreated(
                    new ContainerHost.RunAs(70_000, 70_001, List.of(5, 7), true, "lovelace", "/srv/homes/ada")),
            new Response.StorageProblem(
                    Optional.of(AlertType.error("files.unmounted", "{path} is not mounted", "mount it")
                            .per("path")
                            .with("path", "/home"))),
            new Response.HungFiles(List.of("/srv/homes/ada")),
            new Response.Slurm(new SlurmRunner.Output(1, "text", "errors")),
            new Response.Refused(Message.plain("no such program: R")),
            new Response.Failed(""));

    @Test
    void every_message_survives_a_round_trip() throws Exception {
        for (Request request : REQUESTS)
            assertThat(StarterWire.readRequest(ByteBuffer.wrap(StarterWire.encodeRequest(request))))
                    .isEqualTo(request);
        for (Response response : RESPONSES)
            assertThat(StarterWire.readResponse(ByteBuffer.wrap(StarterWire.encodeResponse(response))))
                    .isEqualTo(response);
        assertThat(REQUESTS)
                .extracting(Object::getClass)
                .doesNotHaveDuplicates()
                .hasSize(kinds(Request.class));
        assertThat(RESPONSES).extracting(Object::getClass).hasSizeGreaterThanOrEqualTo(kinds(Response.class));
    }

    private static int kinds(Class<?> sealed) {
        return sealed.getPermittedSubclasses().length;
    }

    @Test
    void reading_the_settings_consumes_no_further_bytes() throws Exception {
        Configuration setting = new Configuration(
                "/b",
                "/h",
                "/r",
                "/u",
                "/s",
                "/e",
                Map.of("ada", "lovelace"),
                "login",
                List.of("/v"),
                true,
                false,
                true,
                "700000000-700000009",
                69_999,
                69_998);
        ByteArrayOutputStream pipe = new ByteArrayOutputStream();
        StarterWire.set(pipe, setting);
        pipe.write(7);
        ByteArrayInputStream end = new ByteArrayInputStream(pipe.toByteArray());
        assertThat(StarterWire.set(end)).contains(setting);
        assertThat(end.read()).isEqualTo(7);
        assertThat(StarterWire.set(end)).isEqualTo(Optional.empty());
    }

    @Test
    void rejects_truncated_messages_and_trailing_bytes() throws Exception {
        for (byte[] message : messages()) {
            for (int length = 0; length < message.length; length++) {
                byte[] cut = Arrays.copyOf(message, length);
                assertThatThrownBy(() -> StarterWire.readRequest(ByteBuffer.wrap(cut)))
                        .isInstanceOf(IOException.class);
            }
            byte[] longer = Arrays.copyOf(message, message.length + 1);
            assertThatThrownBy(() -> StarterWire.readRequest(ByteBuffer.wrap(longer)))
                    .isInstanceOf(IOException.class);
        }
    }

    /// Invalid input must cause one of the exceptions that both processes expect, whatever content it declares.
    @Test
    void random_bytes_are_either_parsed_or_rejected() throws Exception {
        Random random = new Random(20_261_123);
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes;
            if (round % 2 == 0) {
                bytes = new byte[random.nextInt(200)];
                random.nextBytes(bytes);
            } else {
                bytes = messages().get(random.nextInt(REQUESTS.size())).clone();
                for (int changes = random.nextInt(4); changes >= 0; changes--)
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            try {
                Request request = StarterWire.readRequest(ByteBuffer.wrap(bytes));
                assertThat(StarterWire.readRequest(ByteBuffer.wrap(StarterWire.encodeRequest(request))))
                        .isEqualTo(request);
            } catch (IOException | IllegalArgumentException expected) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(10_000);
    }

    @Test
    void rejects_a_declared_length_that_exceeds_the_message() {
        byte[] found = {3, 0x7f, (byte) 0xff, (byte) 0xff, (byte) 0xff};
        assertThatThrownBy(() -> StarterWire.readResponse(ByteBuffer.wrap(found)))
                .hasMessageContaining("bad list length 2147483647");
        byte[] text = {6, 0x7f, (byte) 0xff, (byte) 0xff, (byte) 0xff};
        assertThatThrownBy(() -> StarterWire.readRequest(ByteBuffer.wrap(text)))
                .hasMessageContaining("bad string length 2147483647");
    }

    private static List<byte[]> messages() throws IOException {
        List<byte[]> all = new ArrayList<>();
        for (Request request : REQUESTS) all.add(StarterWire.encodeRequest(request));
        return all;
    }
}
