package org.carrel.launch.process;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchException;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.RSession;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.launch.protocol.UserFiles;
import org.carrel.launch.root.processes.RSessions;
import org.carrel.launch.storage.FolderCheck;

/// Implements `ProcessControl` by sending requests to the privileged starter. If the starter is not running, every
/// request fails with a message that says how to recover. Running sessions are not affected.
public final class StarterClient implements ProcessControl {
    private final StarterConnection starter;
    private final SharedStarterConnection measurements;
    private final StarterUserFiles userFiles;
    private final CgroupWriter cgroupWriter;

    public StarterClient(Path socket) {
        this(socket, StarterState.alwaysAwake());
    }

    public StarterClient(Path socket, StarterState state) {
        this.starter = new StarterConnection(socket, state);
        this.measurements = new SharedStarterConnection(starter, Duration.ofSeconds(1));
        this.userFiles = new StarterUserFiles(starter);
        this.cgroupWriter = new StarterCgroupWriter(starter);
    }

    @Override
    public SessionLeader start(ProcessSpec spec) throws LaunchException, InterruptedException {
        return starter.launchStep(
                        new Request.Start(spec), Response.Started.class, "could not start the session's process")
                .identity();
    }

    @Override
    public void findFormerAccountsWith(Function<UserId, Optional<AccountId>> lookup) {
        starter.findFormerAccountsWith(lookup);
    }

    @Override
    public void expectStart() {
        starter.state().recordUse();
        starter.state().wake();
    }

    @Override
    public ContainerHost.RunAs createDirectories(SessionId id, HomeRequest home, Map<String, String> files)
            throws LaunchException, InterruptedException {
        Request request = new Request.CreateDirectories(id, home, files);
        return starter.launchStep(
                        request, Response.DirectoriesCreated.class, "could not create the session's directories")
                .runAs();
    }

    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        starter.run(new Request.ReplaceFile(id, name, text));
    }

    @Override
    public void deleteAllButLog(SessionId id) throws IOException {
        starter.run(new Request.DeleteAllButLog(id));
    }

    /// Connects to the container engine through the privileged starter, which filters the request with
    /// `ContainerEngineProxy`.
    @Override
    public SocketChannel engine() throws IOException {
        starter.state().recordUse();
        SocketChannel channel = starter.connect();
        try {
            StarterWire.writeRequest(channel, new Request.Engine());
            return channel;
        } catch (IOException | RuntimeException gone) {
            channel.close();
            throw gone;
        }
    }

    @Override
    public void signal(SessionLeader identity, Signal signal) throws IOException {
        starter.run(new Request.SendSignal(signal, identity));
    }

    @Override
    public void onReady(SessionLeader identity) throws IOException {
        starter.run(new Request.MarkReady(identity));
    }

    @Override
    public Usage usage(SessionLeader identity) throws IOException {
        Response response = measurements.exchange(new Request.Measure(identity));
        return StarterConnection.expect(response, Response.Measured.class).usage();
    }

    @Override
    public List<SessionLeader> scan() throws IOException {
        return starter.ask(new Request.Scan(), Response.Found.class).all();
    }

    @Override
    public void clean(SessionLeader identity) throws IOException {
        starter.run(new Request.Clean(identity));
    }

    @Override
    public void forget(SessionId id) throws IOException {
        starter.run(new Request.Forget(id));
    }

    @Override
    public List<RSession> rsessions() throws IOException {
        if (starter.state().isAsleep() && !RSessions.mayExist()) return List.of();
        return starter.ask(new Request.RSessions(), Response.FoundRSessions.class)
                .all();
    }

    @Override
    public List<RSession.Location> rsessionLocations() throws IOException {
        return starter.ask(new Request.LocateRSessions(), Response.FoundLocations.class)
                .all();
    }

    @Override
    public RSession.Use use(RSession session) throws IOException {
        return starter.ask(new Request.MeasureRSession(session), Response.MeasuredRSession.class)
                .use();
    }

    @Override
    public void signal(RSession session, Signal signal) throws IOException {
        starter.run(new Request.SignalRSession(signal, session));
    }

    @Override
    public String runWorkspaceScript(int uid, WorkspaceScript.Action action) throws IOException {
        return starter.ask(new Request.RunWorkspaceScript(uid, action), Response.WorkspaceReport.class)
                .text();
    }

    @Override
    public List<ForkingServers.Child> children(SessionLeader identity) throws IOException {
        return starter.ask(new Request.Children(identity), Response.FoundChildren.class)
                .all();
    }

    @Override
    public void end(SessionLeader identity, long connection) throws IOException {
        starter.run(new Request.EndChild(identity, connection));
    }

    @Override
    public List<String> changedOriginals(SessionLeader identity) throws IOException {
        return starter.ask(new Request.CompareCopy(identity), Response.FoundChanges.class)
                .paths();
    }

    @Override
    public void sweep(SessionLeader identity, String directories) throws IOException {
        starter.run(new Request.Sweep(identity, directories));
    }

    @Override
    public SlurmRunner.Output runSlurm(UserId user, SlurmCommand command)
            throws IOException, LaunchException, InterruptedException {
        Response response = starter.exchange(new Request.Slurm(user, command));
        if (response instanceof Response.Refused(var message)) throw new LaunchException(message, null);
        return StarterConnection.expect(response, Response.Slurm.class).output();
    }

    @Override
    public Path prepareFolder(GroupFolder folder) throws IOException {
        return Path.of(starter.ask(new Request.PrepareFolder(folder), Response.PreparedFolder.class)
                .path());
    }

    @Override
    public FolderCheck.Result checkFolder(FolderCheck check) throws IOException {
        return starter.ask(new Request.CheckFolder(check), Response.CheckedFolder.class)
                .result();
    }

    @Override
    public long measureTemporaryFiles(SessionId id) throws IOException {
        return starter.ask(new Request.MeasureTemporaryFiles(id), Response.MeasuredFolder.class)
                .bytes();
    }

    @Override
    public Map<Integer, Long> measureFolderByUid(GroupFolder folder) throws IOException {
        return bytesByUid(new Request.MeasureFolderByUid(folder));
    }

    @Override
    public Map<Integer, Long> measureTmpByUid(SharedTmp tmp) throws IOException {
        return bytesByUid(new Request.MeasureTmpByUid(tmp));
    }

    @Override
    public Map<Integer, Long> measureDeletedFilesByUid(long device) throws IOException {
        return bytesByUid(new Request.MeasureDeletedFiles(device));
    }

    @Override
    public Map<Integer, Long> writtenBytesByUid() throws IOException {
        return bytesByUid(new Request.CountWrittenBytes());
    }

    private Map<Integer, Long> bytesByUid(Request request) throws IOException {
        return starter.ask(request, Response.BytesByUid.class).all();
    }

    @Override
    public long measureFolder(GroupFolder folder) throws IOException {
        return starter.ask(new Request.MeasureFolder(folder), Response.MeasuredFolder.class)
                .bytes();
    }

    @Override
    public CgroupWriter cgroupWriter() {
        return cgroupWriter;
    }

    @Override
    public UserFiles userFiles() {
        return userFiles;
    }

    @Override
    public boolean hasSeparateUids() {
        return true;
    }

    @Override
    public void close() {
        // No connection stays open between requests.
    }
}
