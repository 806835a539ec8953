package org.carrel.launch.protocol;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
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

/// The wire format between the privileged starter and its parent Carrel process. A connection normally carries one
/// request and one response. File transfers add frames; see `ChunkedBytes`. Both processes run the same build, so the
/// format has no version.
///
/// | Element | Encoding |
/// |---|---|
/// | message | 4-byte length, 1-byte type, then the fields in order |
/// | number | 4 or 8 bytes, big-endian |
/// | string | 4-byte length, then UTF-8 |
/// | list, map | 4-byte count, then the elements or key-value pairs |
/// | boolean | 1 byte, 0 or 1 |
///
/// The codec is handwritten for two reasons. An object mapper would apply reflection to untrusted input as root. It
/// would also add a tenth of a second to the startup of each process.
///
/// Readers throw `IOException` for a malformed message and `IllegalArgumentException` for an invalid field value.
public final class StarterWire {
    public static final int MAX_REQUEST_BYTES = 1024 * 1024;
    static final int MAX_RESPONSE_BYTES = 16 * 1024 * 1024;
    private static final int MAX_CONFIGURATION_BYTES = 2 * 1024 * 1024;

    private StarterWire() {}

    private enum RequestType {
        START,
        SEND_SIGNAL,
        MARK_READY,
        MEASURE,
        SCAN,
        CLEAN,
        FORGET,
        PACK,
        UNPACK,
        SET_ASIDE,
        SERVE_COPY,
        RECEIVE_REPLICA,
        RESTORE_REPLICA,
        RECEIVE_BESIDE,
        PRUNE_REPLICA,
        COPIES,
        FIND_COPY,
        RELABEL,
        HOLD,
        BRING_BACK,
        RSESSIONS,
        LOCATE_RSESSIONS,
        MEASURE_RSESSION,
        SIGNAL_RSESSION,
        CHILDREN,
        END_CHILD,
        SWEEP,
        COMPARE_COPY,
        CREATE_DIRECTORIES,
        REPLACE_FILE,
        DELETE_ALL_BUT_LOG,
        ENGINE,
        AWAIT_HOME,
        HUNG_FILES,
        STORAGE_PROBLEM,
        HOMES,
        SLURM,
        RUN_WORKER,
        PREPARE_FOLDER,
        FORMER_COPIES,
        ERASE,
        PREPARE_SLEEP,
        SLEEP,
        RUN_WORKSPACE_SCRIPT,
        CHECK_FOLDER,
        MEASURE_FOLDER,
        MEASURE_TEMPORARY_FILES,
        MEASURE_FOLDER_BY_UID,
        MEASURE_TMP_BY_UID,
        COUNT_WRITTEN_BYTES,
        FIND_CAP,
        PREPARE_CAP,
        CHANGE_CGROUP,
        FLUSH_HOME,
        REUSED_NAME,
        MEASURE_DELETED_FILES,
        FINGERPRINT_HOME,
        LIMIT_SNAPSHOTS,
        INSPECT_HOME,
        RECEIVE_HOME,
        DEMOTE_HOME,
        UNSHARE_SNAPSHOTS
    }

    private enum ResponseType {
        DONE,
        STARTED,
        MEASURED,
        FOUND,
        FOUND_RSESSIONS,
        FOUND_LOCATIONS,
        MEASURED_RSESSION,
        FOUND_CHILDREN,
        FOUND_CHANGES,
        DIRECTORIES_CREATED,
        HUNG_FILES,
        STORAGE_PROBLEM,
        FOUND_COPIES,
        CHANGED,
        FOLDER,
        REFUSED,
        FAILED,
        FOUND_HOMES,
        PACKED,
        SLURM,
        PREPARED_FOLDER,
        WORKSPACE_REPORT,
        CHECKED_FOLDER,
        MEASURED_FOLDER,
        BYTES_BY_UID,
        FOUND_CAP,
        CHANGED_CGROUP,
        FINGERPRINT,
        INSPECTED
    }

    // ---- Messages

    public static void writeRequest(SocketChannel channel, Request request) throws IOException {
        send(channel, framed(encodeRequest(request), MAX_REQUEST_BYTES));
    }

    public static Request readRequest(SocketChannel channel) throws IOException {
        return readRequest(receive(channel, MAX_REQUEST_BYTES));
    }

    public static void writeResponse(SocketChannel channel, Response response) throws IOException {
        send(channel, framed(encodeResponse(response), MAX_RESPONSE_BYTES));
    }

    public static Response readResponse(SocketChannel channel) throws IOException {
        return readResponse(receive(channel, MAX_RESPONSE_BYTES));
    }

    public static void set(OutputStream to, Configuration configuration) throws IOException {
        to.write(framed(configuration(configuration), MAX_CONFIGURATION_BYTES).array());
        to.flush();
    }

    /// Reads the starter's settings. Returns empty if the stream ends before any data.
    public static Optional<Configuration> set(InputStream from) throws IOException {
        byte[] length = from.readNBytes(4);
        if (length.length == 0) return Optional.empty();
        if (length.length < 4) throw new EOFException("incomplete privileged starter message");
        byte[] bytes = from.readNBytes(checkLength(ByteBuffer.wrap(length).getInt(), MAX_CONFIGURATION_BYTES));
        return Optional.of(decodeFully(ByteBuffer.wrap(bytes), StarterWire::configuration));
    }

    // ---- Message bodies, without the length prefix

    public static byte[] encodeRequest(Request request) throws IOException {
        return bytes(out -> {
            switch (request) {
                case Request.Start(var spec) -> write(writeEnum(out, RequestType.START), spec);
                case Request.PrepareFolder(var folder) ->
                    writeFolder(writeEnum(out, RequestType.PREPARE_FOLDER), folder);
                case Request.CheckFolder(var check) -> {
                    writeFolder(writeEnum(out, RequestType.CHECK_FOLDER), check.folder());
                    out.writeBoolean(check.isExpected());
                    write(out, check.protectAs().map(AccountId::value).orElse(""));
                }
                case Request.MeasureFolder(var folder) ->
                    writeFolder(writeEnum(out, RequestType.MEASURE_FOLDER), folder);
                case Request.MeasureTemporaryFiles(var id) ->
                    write(writeEnum(out, RequestType.MEASURE_TEMPORARY_FILES), id.value());
                case Request.MeasureFolderByUid(var folder) ->
                    writeFolder(writeEnum(out, RequestType.MEASURE_FOLDER_BY_UID), folder);
                case Request.MeasureTmpByUid(var tmp) -> writeEnum(writeEnum(out, RequestType.MEASURE_TMP_BY_UID), tmp);
                case Request.MeasureDeletedFiles(var device) ->
                    writeEnum(out, RequestType.MEASURE_DELETED_FILES).writeLong(device);
                case Request.CountWrittenBytes() -> writeEnum(out, RequestType.COUNT_WRITTEN_BYTES);
                case Request.SendSignal(var signal, var to) ->
                    write(writeEnum(writeEnum(out, RequestType.SEND_SIGNAL), signal), to);
                case Request.MarkReady(var identity) -> write(writeEnum(out, RequestType.MARK_READY), identity);
                case Request.Measure(var identity) -> write(writeEnum(out, RequestType.MEASURE), identity);
                case Request.FindCap(var isForContainers) ->
                    writeEnum(out, RequestType.FIND_CAP).writeBoolean(isForContainers);
                case Request.PrepareCap(var id, var capBytes) -> {
                    write(writeEnum(out, RequestType.PREPARE_CAP), id.value());
                    out.writeLong(capBytes);
                }
                case Request.ChangeCgroup(var step, var id, var cgroup) -> {
                    write(writeEnum(writeEnum(out, RequestType.CHANGE_CGROUP), step), id.value());
                    write(out, cgroup);
                }
                case Request.Scan() -> writeEnum(out, RequestType.SCAN);
                case Request.Clean(var identity) -> write(writeEnum(out, RequestType.CLEAN), identity);
                case Request.Forget(var id) -> write(writeEnum(out, RequestType.FORGET), id.value());
                case Request.Pack(var user, var inUse) -> {
                    write(writeEnum(out, RequestType.PACK), user.value());
                    out.writeBoolean(inUse);
                }
                case Request.Homes() -> writeEnum(out, RequestType.HOMES);
                case Request.Unpack(var user) -> write(writeEnum(out, RequestType.UNPACK), user.value());
                case Request.ReusedName(var name, var former) -> {
                    write(writeEnum(out, RequestType.REUSED_NAME), name.value());
                    write(out, former.value());
                }
                case Request.SetAside(var user, var isRedundant) -> {
                    write(writeEnum(out, RequestType.SET_ASIDE), user.value());
                    out.writeBoolean(isRedundant);
                }
                case Request.ServeCopy(var copy, var user) -> {
                    write(writeEnum(out, RequestType.SERVE_COPY), copy);
                    write(out, user.value());
                }
                case Request.ReceiveReplica(var user, var label, var bytesPerSecond) -> {
                    write(writeEnum(out, RequestType.RECEIVE_REPLICA), user.value());
                    write(out, label.text());
                    out.writeLong(bytesPerSecond);
                }
                case Request.RunWorker(var spec) -> {
                    write(writeEnum(out, RequestType.RUN_WORKER), spec.user().value());
                    write(out, spec.account().value());
                    writeEnum(out, spec.access()).writeLong(spec.version().toEpochMilli());
                    out.writeBoolean(spec.folder().isPresent());
                    if (spec.folder().isPresent())
                        writeFolder(out, spec.folder().get());
                }
                case Request.ReceiveBeside(var user, var folder, var isHandOver, var bytesPerSecond) -> {
                    write(writeEnum(out, RequestType.RECEIVE_BESIDE), user.value());
                    write(out, folder);
                    out.writeBoolean(isHandOver);
                    out.writeLong(bytesPerSecond);
                }
                case Request.FlushHome(var user) -> write(writeEnum(out, RequestType.FLUSH_HOME), user.value());
                case Request.FingerprintHome(var user, var minAge) -> {
                    write(writeEnum(out, RequestType.FINGERPRINT_HOME), user.value());
                    out.writeLong(minAge.toMillis());
                }
                case Request.InspectHome(var user) -> write(writeEnum(out, RequestType.INSPECT_HOME), user.value());
                case Request.ReceiveHome(var user, var label) -> {
                    write(writeEnum(out, RequestType.RECEIVE_HOME), user.value());
                    write(out, label.text());
                }
                case Request.DemoteHome(var user, var label) -> {
                    write(writeEnum(out, RequestType.DEMOTE_HOME), user.value());
                    write(out, label.text());
                }
                case Request.RestoreReplica(var user) ->
                    write(writeEnum(out, RequestType.RESTORE_REPLICA), user.value());
                case Request.PruneReplica(var user, var isObsolete, var now) -> {
                    write(writeEnum(out, RequestType.PRUNE_REPLICA), user.value());
                    out.writeBoolean(isObsolete);
                    out.writeLong(now.toEpochMilli());
                }
                case Request.LimitSnapshots(var user, var maxBytes, var now) -> {
                    write(writeEnum(out, RequestType.LIMIT_SNAPSHOTS), user.value());
                    out.writeLong(maxBytes);
                    out.writeLong(now.toEpochMilli());
                }
                case Request.UnshareSnapshots(var user) ->
                    write(writeEnum(out, RequestType.UNSHARE_SNAPSHOTS), user.value());
                case Request.FormerCopies() -> writeEnum(out, RequestType.FORMER_COPIES);
                case Request.Erase(var former) -> write(writeEnum(out, RequestType.ERASE), former);
                case Request.Copies() -> writeEnum(out, RequestType.COPIES);
                case Request.FindCopy(var user, var kind) -> {
                    write(writeEnum(out, RequestType.FIND_COPY), user.value());
                    writeEnum(out, kind);
                }
                case Request.Relabel(var copy, var label) -> {
                    write(writeEnum(out, RequestType.RELABEL), copy);
                    write(out, label.text());
                }
                case Request.Hold(var copy, var isAccountGone) -> {
                    write(writeEnum(out, RequestType.HOLD), copy);
                    out.writeBoolean(isAccountGone);
                }
                case Request.BringBack(var held, var user, var account, var folder) -> {
                    write(writeEnum(out, RequestType.BRING_BACK), held);
                    for (String text : List.of(user.value(), account.value(), folder)) write(out, text);
                }
                case Request.RSessions() -> writeEnum(out, RequestType.RSESSIONS);
                case Request.LocateRSessions() -> writeEnum(out, RequestType.LOCATE_RSESSIONS);
                case Request.MeasureRSession(var session) ->
                    write(writeEnum(out, RequestType.MEASURE_RSESSION), session);
                case Request.SignalRSession(var signal, var to) ->
                    write(writeEnum(writeEnum(out, RequestType.SIGNAL_RSESSION), signal), to);
                case Request.RunWorkspaceScript(var uid, var action) -> {
                    writeEnum(out, RequestType.RUN_WORKSPACE_SCRIPT).writeInt(uid);
                    writeEnum(out, action);
                }
                case Request.Children(var identity) -> write(writeEnum(out, RequestType.CHILDREN), identity);
                case Request.EndChild(var identity, var connection) -> {
                    write(writeEnum(out, RequestType.END_CHILD), identity);
                    out.writeLong(connection);
                }
                case Request.CompareCopy(var identity) -> write(writeEnum(out, RequestType.COMPARE_COPY), identity);
                case Request.Sweep(var identity, var directories) -> {
                    write(writeEnum(out, RequestType.SWEEP), identity);
                    write(out, directories);
                }
                case Request.CreateDirectories(var id, var home, var files) -> {
                    write(writeEnum(out, RequestType.CREATE_DIRECTORIES), id.value());
                    write(out, home);
                    write(out, files);
                }
                case Request.ReplaceFile(var id, var name, var text) -> {
                    write(writeEnum(out, RequestType.REPLACE_FILE), id.value());
                    write(out, name);
                    write(out, text);
                }
                case Request.DeleteAllButLog(var id) ->
                    write(writeEnum(out, RequestType.DELETE_ALL_BUT_LOG), id.value());
                case Request.Engine() -> writeEnum(out, RequestType.ENGINE);
                case Request.AwaitHome(var home) -> write(writeEnum(out, RequestType.AWAIT_HOME), home);
                case Request.Slurm(var user, var command) -> {
                    write(writeEnum(out, RequestType.SLURM), user.value());
                    SlurmWire.encode(out, command);
                }
                case Request.PrepareSleep() -> writeEnum(out, RequestType.PREPARE_SLEEP);
                case Request.Sleep() -> writeEnum(out, RequestType.SLEEP);
                case Request.StorageProblem() -> writeEnum(out, RequestType.STORAGE_PROBLEM);
                case Request.HungFiles() -> writeEnum(out, RequestType.HUNG_FILES);
            }
        });
    }

    public static Request readRequest(ByteBuffer bytes) throws IOException {
        return decodeFully(bytes, in -> switch (readEnum(in, RequestType.values())) {
            case PREPARE_FOLDER -> new Request.PrepareFolder(groupFolder(in));
            case CHECK_FOLDER ->
                new Request.CheckFolder(new FolderCheck(
                        groupFolder(in),
                        readBoolean(in),
                        Optional.of(text(in)).filter(it -> !it.isEmpty()).map(AccountId::new)));
            case MEASURE_FOLDER -> new Request.MeasureFolder(groupFolder(in));
            case MEASURE_TEMPORARY_FILES -> new Request.MeasureTemporaryFiles(new SessionId(text(in)));
            case MEASURE_FOLDER_BY_UID -> new Request.MeasureFolderByUid(groupFolder(in));
            case MEASURE_TMP_BY_UID -> new Request.MeasureTmpByUid(readEnum(in, SharedTmp.values()));
            case MEASURE_DELETED_FILES -> new Request.MeasureDeletedFiles(in.getLong());
            case COUNT_WRITTEN_BYTES -> new Request.CountWrittenBytes();
            case START -> new Request.Start(processSpec(in));
            case SEND_SIGNAL -> new Request.SendSignal(readEnum(in, Signal.values()), identity(in));
            case MARK_READY -> new Request.MarkReady(identity(in));
            case MEASURE -> new Request.Measure(identity(in));
            case FIND_CAP -> new Request.FindCap(readBoolean(in));
            case PREPARE_CAP -> new Request.PrepareCap(new SessionId(text(in)), in.getLong());
            case CHANGE_CGROUP ->
                new Request.ChangeCgroup(readEnum(in, CgroupWriter.Step.values()), new SessionId(text(in)), text(in));
            case SCAN -> new Request.Scan();
            case CLEAN -> new Request.Clean(identity(in));
            case FORGET -> new Request.Forget(new SessionId(text(in)));
            case PACK -> new Request.Pack(Owner.parse(text(in)), readBoolean(in));
            case HOMES -> new Request.Homes();
            case UNPACK -> new Request.Unpack(Owner.parse(text(in)));
            case REUSED_NAME -> new Request.ReusedName(new UserId(text(in)), new AccountId(text(in)));
            case SET_ASIDE -> new Request.SetAside(Owner.parse(text(in)), readBoolean(in));
            case SERVE_COPY -> new Request.ServeCopy(copy(in), Owner.parse(text(in)));
            case RECEIVE_REPLICA ->
                new Request.ReceiveReplica(Owner.parse(text(in)), HomeLabel.parse(text(in)), in.getLong());
            case RUN_WORKER ->
                new Request.RunWorker(new FileWorkers.Spec(
                        Owner.parse(text(in)),
                        new AccountId(text(in)),
                        readEnum(in, FileWorkers.Access.values()),
                        Instant.ofEpochMilli(in.getLong()),
                        readBoolean(in) ? Optional.of(groupFolder(in)) : Optional.empty()));
            case RECEIVE_BESIDE ->
                new Request.ReceiveBeside(Owner.parse(text(in)), text(in), readBoolean(in), in.getLong());
            case FLUSH_HOME -> new Request.FlushHome(Owner.parse(text(in)));
            case FINGERPRINT_HOME ->
                new Request.FingerprintHome(Owner.parse(text(in)), Duration.ofMillis(in.getLong()));
            case INSPECT_HOME -> new Request.InspectHome(Owner.parse(text(in)));
            case RECEIVE_HOME -> new Request.ReceiveHome(Owner.parse(text(in)), HomeLabel.parse(text(in)));
            case DEMOTE_HOME -> new Request.DemoteHome(Owner.parse(text(in)), HomeLabel.parse(text(in)));
            case RESTORE_REPLICA -> new Request.RestoreReplica(Owner.parse(text(in)));
            case PRUNE_REPLICA ->
                new Request.PruneReplica(Owner.parse(text(in)), readBoolean(in), Instant.ofEpochMilli(in.getLong()));
            case LIMIT_SNAPSHOTS ->
                new Request.LimitSnapshots(Owner.parse(text(in)), in.getLong(), Instant.ofEpochMilli(in.getLong()));
            case UNSHARE_SNAPSHOTS -> new Request.UnshareSnapshots(Owner.parse(text(in)));
            case FORMER_COPIES -> new Request.FormerCopies();
            case ERASE -> new Request.Erase(copy(in));
            case COPIES -> new Request.Copies();
            case FIND_COPY -> new Request.FindCopy(Owner.parse(text(in)), readEnum(in, StoredCopy.Kind.values()));
            case RELABEL -> new Request.Relabel(copy(in), HomeLabel.parse(text(in)));
            case HOLD -> new Request.Hold(copy(in), readBoolean(in));
            case BRING_BACK ->
                new Request.BringBack(copy(in), Owner.parse(text(in)), new AccountId(text(in)), text(in));
            case RSESSIONS -> new Request.RSessions();
            case LOCATE_RSESSIONS -> new Request.LocateRSessions();
            case MEASURE_RSESSION -> new Request.MeasureRSession(rsession(in));
            case SIGNAL_RSESSION -> new Request.SignalRSession(readEnum(in, Signal.values()), rsession(in));
            case RUN_WORKSPACE_SCRIPT ->
                new Request.RunWorkspaceScript(in.getInt(), readEnum(in, WorkspaceScript.Action.values()));
            case CHILDREN -> new Request.Children(identity(in));
            case END_CHILD -> new Request.EndChild(identity(in), in.getLong());
            case COMPARE_COPY -> new Request.CompareCopy(identity(in));
            case SWEEP -> new Request.Sweep(identity(in), text(in));
            case CREATE_DIRECTORIES -> new Request.CreateDirectories(new SessionId(text(in)), homeRequest(in), map(in));
            case REPLACE_FILE -> new Request.ReplaceFile(new SessionId(text(in)), text(in), text(in));
            case DELETE_ALL_BUT_LOG -> new Request.DeleteAllButLog(new SessionId(text(in)));
            case ENGINE -> new Request.Engine();
            case AWAIT_HOME -> new Request.AwaitHome(homeRequest(in));
            case SLURM -> new Request.Slurm(new UserId(text(in)), SlurmWire.decode(in));
            case PREPARE_SLEEP -> new Request.PrepareSleep();
            case SLEEP -> new Request.Sleep();
            case STORAGE_PROBLEM -> new Request.StorageProblem();
            case HUNG_FILES -> new Request.HungFiles();
        });
    }

    static byte[] encodeResponse(Response response) throws IOException {
        return bytes(out -> {
            switch (response) {
                case Response.Done() -> writeEnum(out, ResponseType.DONE);
                case Response.FoundCap(var path) -> write(writeEnum(out, ResponseType.FOUND_CAP), path);
                case Response.ChangedCgroup(var isFinished) ->
                    writeEnum(out, ResponseType.CHANGED_CGROUP).writeBoolean(isFinished);
                case Response.PreparedFolder(var path) -> write(writeEnum(out, ResponseType.PREPARED_FOLDER), path);
                case Response.CheckedFolder(var result) ->
                    writeEnum(writeEnum(out, ResponseType.CHECKED_FOLDER), result);
                case Response.MeasuredFolder(var size) ->
                    writeEnum(out, ResponseType.MEASURED_FOLDER).writeLong(size);
                case Response.BytesByUid(var all) -> {
                    writeEnum(out, ResponseType.BYTES_BY_UID).writeInt(all.size());
                    for (var entry : all.entrySet()) {
                        out.writeInt(entry.getKey());
                        out.writeLong(entry.getValue());
                    }
                }
                case Response.Started(var identity) -> write(writeEnum(out, ResponseType.STARTED), identity);
                case Response.Measured(var usage) -> write(writeEnum(out, ResponseType.MEASURED), usage);
                case Response.Found(var all) -> writeList(writeEnum(out, ResponseType.FOUND), all, StarterWire::write);
                case Response.FoundRSessions(var all) ->
                    writeList(writeEnum(out, ResponseType.FOUND_RSESSIONS), all, StarterWire::write);
                case Response.FoundHomes(var all) ->
                    writeList(writeEnum(out, ResponseType.FOUND_HOMES), all, (to, owner) -> write(to, owner.value()));
                case Response.FoundLocations(var all) ->
                    writeList(writeEnum(out, ResponseType.FOUND_LOCATIONS), all, StarterWire::write);
                case Response.MeasuredRSession(var use) -> {
                    write(writeEnum(out, ResponseType.MEASURED_RSESSION), use.usage());
                    out.writeBoolean(use.activity().isPresent());
                    if (use.activity().isPresent()) write(out, use.activity().get());
                }
                case Response.WorkspaceReport(var text) -> write(writeEnum(out, ResponseType.WORKSPACE_REPORT), text);
                case Response.FoundChanges(var paths) ->
                    writeList(writeEnum(out, ResponseType.FOUND_CHANGES), paths, StarterWire::write);
                case Response.FoundChildren(var all) ->
                    writeList(writeEnum(out, ResponseType.FOUND_CHILDREN), all, StarterWire::write);
                case Response.DirectoriesCreated(var runAs) -> {
                    writeEnum(out, ResponseType.DIRECTORIES_CREATED).writeInt(runAs.uid());
                    out.writeInt(runAs.gid());
                    writeList(out, runAs.groups(), DataOutputStream::writeInt);
                    out.writeByte(runAs.isPersonalAccount() ? 1 : 0);
                    write(out, runAs.name());
                    write(out, runAs.home());
                }
                case Response.StorageProblem(var problem) ->
                    writeList(
                            writeEnum(out, ResponseType.STORAGE_PROBLEM),
                            problem.stream().toList(),
                            StarterWire::writeAlert);
                case Response.HungFiles(var all) ->
                    writeList(writeEnum(out, ResponseType.HUNG_FILES), all, StarterWire::write);
                case Response.Packed(var unreadable) ->
                    writeList(writeEnum(out, ResponseType.PACKED), unreadable, StarterWire::write);
                case Response.FoundCopies(var all) ->
                    writeList(writeEnum(out, ResponseType.FOUND_COPIES), all, StarterWire::write);
                case Response.Changed(var isChanged) ->
                    writeEnum(out, ResponseType.CHANGED).writeBoolean(isChanged);
                case Response.Folder(var name) -> write(writeEnum(out, ResponseType.FOLDER), name.orElse(""));
                case Response.Fingerprint(var text) -> write(writeEnum(out, ResponseType.FINGERPRINT), text);
                case Response.Inspected(var contents) -> {
                    writeEnum(out, ResponseType.INSPECTED).writeLong(contents.bytes());
                    out.writeLong(contents.entries());
                    write(out, contents.obstacle());
                }
                case Response.Slurm(var output) -> {
                    writeEnum(out, ResponseType.SLURM).writeInt(output.status());
                    write(out, output.text());
                    write(out, output.errors());
                }
                case Response.Refused(var message) -> writeMessage(writeEnum(out, ResponseType.REFUSED), message);
                case Response.Failed(var message) -> write(writeEnum(out, ResponseType.FAILED), message);
            }
        });
    }

    public static Response readResponse(ByteBuffer bytes) throws IOException {
        return decodeFully(bytes, in -> switch (readEnum(in, ResponseType.values())) {
            case DONE -> new Response.Done();
            case FOUND_CAP -> new Response.FoundCap(text(in));
            case CHANGED_CGROUP -> new Response.ChangedCgroup(readBoolean(in));
            case PREPARED_FOLDER -> new Response.PreparedFolder(text(in));
            case CHECKED_FOLDER -> new Response.CheckedFolder(readEnum(in, FolderCheck.Result.values()));
            case MEASURED_FOLDER -> new Response.MeasuredFolder(in.getLong());
            case BYTES_BY_UID -> new Response.BytesByUid(bytesByUid(in));
            case STARTED -> new Response.Started(identity(in));
            case MEASURED -> new Response.Measured(usage(in));
            case FOUND -> new Response.Found(list(in, StarterWire::identity));
            case FOUND_RSESSIONS -> new Response.FoundRSessions(list(in, StarterWire::rsession));
            case FOUND_HOMES -> new Response.FoundHomes(list(in, owner -> Owner.parse(text(owner))));
            case FOUND_LOCATIONS -> new Response.FoundLocations(list(in, StarterWire::location));
            case MEASURED_RSESSION ->
                new Response.MeasuredRSession(
                        new RSession.Use(usage(in), readBoolean(in) ? Optional.of(activity(in)) : Optional.empty()));
            case WORKSPACE_REPORT -> new Response.WorkspaceReport(text(in));
            case FOUND_CHANGES -> new Response.FoundChanges(list(in, StarterWire::text));
            case FOUND_CHILDREN -> new Response.FoundChildren(list(in, StarterWire::child));
            case DIRECTORIES_CREATED ->
                new Response.DirectoriesCreated(new ContainerHost.RunAs(
                        in.getInt(), in.getInt(), list(in, ByteBuffer::getInt), readBoolean(in), text(in), text(in)));
            case STORAGE_PROBLEM ->
                new Response.StorageProblem(
                        list(in, StarterWire::alert).stream().findFirst());
            case HUNG_FILES -> new Response.HungFiles(list(in, StarterWire::text));
            case PACKED -> new Response.Packed(list(in, StarterWire::text));
            case FOUND_COPIES -> new Response.FoundCopies(list(in, StarterWire::copy));
            case CHANGED -> new Response.Changed(readBoolean(in));
            case FOLDER -> new Response.Folder(optionalText(in));
            case INSPECTED -> new Response.Inspected(new HomeContents(in.getLong(), in.getLong(), text(in)));
            case FINGERPRINT -> new Response.Fingerprint(text(in));
            case SLURM -> new Response.Slurm(new SlurmRunner.Output(in.getInt(), text(in), text(in)));
            case REFUSED -> new Response.Refused(message(in));
            case FAILED -> new Response.Failed(text(in));
        });
    }

    // ---- Writing fields

    private static byte[] configuration(Configuration configuration) throws IOException {
        return bytes(out -> {
            for (String text : List.of(
                    configuration.sessions(),
                    configuration.homes(),
                    configuration.run(),
                    configuration.uids(),
                    configuration.socket(),
                    configuration.engine())) write(out, text);
            write(out, configuration.accounts());
            write(out, configuration.pamService());
            writeList(out, configuration.rservers(), StarterWire::write);
            out.writeBoolean(configuration.usesSlurm());
            out.writeBoolean(configuration.hasPrivatePorts());
            out.writeBoolean(configuration.hasPrivateTmp());
            write(out, configuration.extraUids());
            out.writeInt(configuration.uid());
            out.writeInt(configuration.gid());
        });
    }

    private static void write(DataOutputStream out, ProcessSpec spec) throws IOException {
        write(out, spec.id().value());
        write(out, spec.user().value());
        writeList(out, spec.argv(), StarterWire::write);
        write(out, spec.environment());
        write(out, spec.directory());
        write(out, spec.files());
        out.writeInt(spec.limits().cpuShare());
        out.writeInt(spec.limits().cpuMillis());
        out.writeLong(spec.limits().memoryBytes());
        out.writeLong(spec.limits().capBytes());
        out.writeLong(spec.limits().guaranteedBytes());
        out.writeBoolean(spec.ownNetwork());
        out.writeBoolean(spec.keepsFiles());
        write(out, spec.account().map(AccountId::value).orElse(""));
        writeList(out, spec.folders(), StarterWire::writeFolder);
    }

    /// The starter's messages have no parts.
    private static void writeMessage(DataOutputStream out, Message message) throws IOException {
        write(out, message.key());
        write(out, message.values());
        write(out, message.text());
    }

    private static void writeAlert(DataOutputStream out, Alert alert) throws IOException {
        writeMessage(out, alert.message());
        write(out, alert.next());
        write(writeEnum(out, alert.severity()), alert.subject());
        out.writeBoolean(alert.isClusterWide());
    }

    private static void writeFolder(DataOutputStream out, GroupFolder folder) throws IOException {
        write(out, folder.name());
        out.writeBoolean(folder.writable());
    }

    private static void write(DataOutputStream out, HomeRequest home) throws IOException {
        write(out, home.user().value());
        write(out, home.account().map(AccountId::value).orElse(""));
        out.writeBoolean(home.keepsFiles());
    }

    private static void write(DataOutputStream out, StoredCopy copy) throws IOException {
        write(out, copy.user().value());
        write(writeEnum(out, copy.kind()), copy.time());
        write(writeEnum(out, copy.content()), copy.label().text());
    }

    private static void write(DataOutputStream out, SessionLeader identity) throws IOException {
        write(out, identity.id().value());
        out.writeLong(identity.pid());
        out.writeLong(identity.start());
        write(out, identity.boot());
        out.writeInt(identity.uid());
    }

    private static void write(DataOutputStream out, RSession session) throws IOException {
        out.writeLong(session.pid());
        out.writeLong(session.start());
        write(out, session.boot());
        out.writeInt(session.uid());
    }

    private static void write(DataOutputStream out, RSession.Location location) throws IOException {
        write(out, location.session());
        write(out, location.directory());
        write(out, location.program());
    }

    private static void write(DataOutputStream out, Child child) throws IOException {
        out.writeLong(child.connection());
        out.writeLong(child.peerInode());
        out.writeLong(child.pid());
        out.writeLong(child.age().toMillis());
        write(out, child.usage());
    }

    private static void write(DataOutputStream out, Activity activity) throws IOException {
        out.writeBoolean(activity.working());
        out.writeBoolean(activity.saving());
        out.writeLong(activity.lastUse().map(Instant::toEpochMilli).orElse(0L));
        write(out, activity.project().orElse(""));
    }

    private static void write(DataOutputStream out, Usage usage) throws IOException {
        out.writeLong(usage.cpuNanos());
        out.writeLong(usage.pssBytes());
        out.writeInt(usage.processes());
        out.writeBoolean(usage.runsTerminalCommand());
    }

    private static void write(DataOutputStream out, Map<String, String> map) throws IOException {
        out.writeInt(map.size());
        for (var entry : map.entrySet()) {
            write(out, entry.getKey());
            write(out, entry.getValue());
        }
    }

    static void write(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private interface ItemWriter<T> {
        void write(DataOutputStream out, T item) throws IOException;
    }

    private static <T> void writeList(DataOutputStream out, List<T> items, ItemWriter<T> writer) throws IOException {
        out.writeInt(items.size());
        for (T item : items) writer.write(out, item);
    }

    static DataOutputStream writeEnum(DataOutputStream out, Enum<?> constant) throws IOException {
        out.writeByte(constant.ordinal());
        return out;
    }

    // ---- Reading fields

    private static Configuration configuration(ByteBuffer in) throws IOException {
        return new Configuration(
                text(in),
                text(in),
                text(in),
                text(in),
                text(in),
                text(in),
                map(in),
                text(in),
                list(in, StarterWire::text),
                readBoolean(in),
                readBoolean(in),
                readBoolean(in),
                text(in),
                in.getInt(),
                in.getInt());
    }

    private static HomeRequest homeRequest(ByteBuffer in) throws IOException {
        return new HomeRequest(Owner.parse(text(in)), optionalText(in).map(AccountId::new), readBoolean(in));
    }

    private static StoredCopy copy(ByteBuffer in) throws IOException {
        return new StoredCopy(
                Owner.parse(text(in)),
                readEnum(in, StoredCopy.Kind.values()),
                text(in),
                readEnum(in, StoredCopy.Content.values()),
                HomeLabel.parse(text(in)));
    }

    private static Optional<String> optionalText(ByteBuffer in) throws IOException {
        return Optional.of(text(in)).filter(text -> !text.isEmpty());
    }

    private static ProcessSpec processSpec(ByteBuffer in) throws IOException {
        return new ProcessSpec(
                new SessionId(text(in)),
                Owner.parse(text(in)),
                list(in, StarterWire::text),
                map(in),
                text(in),
                map(in),
                new ResourceLimits(in.getInt(), in.getInt(), in.getLong(), in.getLong(), in.getLong()),
                readBoolean(in),
                readBoolean(in),
                optionalText(in).map(AccountId::new),
                list(in, StarterWire::groupFolder));
    }

    private static Message message(ByteBuffer in) throws IOException {
        return new Message(text(in), map(in), Map.of(), text(in));
    }

    private static Alert alert(ByteBuffer in) throws IOException {
        return new Alert(message(in), text(in), readEnum(in, Alert.Severity.values()), text(in), readBoolean(in));
    }

    private static GroupFolder groupFolder(ByteBuffer in) throws IOException {
        return new GroupFolder(text(in), readBoolean(in));
    }

    private static SessionLeader identity(ByteBuffer in) throws IOException {
        return new SessionLeader(new SessionId(text(in)), in.getLong(), in.getLong(), text(in), in.getInt());
    }

    private static RSession rsession(ByteBuffer in) throws IOException {
        return new RSession(in.getLong(), in.getLong(), text(in), in.getInt());
    }

    private static RSession.Location location(ByteBuffer in) throws IOException {
        return new RSession.Location(rsession(in), text(in), text(in));
    }

    private static Child child(ByteBuffer in) throws IOException {
        return new Child(in.getLong(), in.getLong(), in.getLong(), Duration.ofMillis(in.getLong()), usage(in));
    }

    private static Usage usage(ByteBuffer in) throws IOException {
        return new Usage(in.getLong(), in.getLong(), in.getInt(), readBoolean(in));
    }

    private static Activity activity(ByteBuffer in) throws IOException {
        return new Activity(
                readBoolean(in),
                readBoolean(in),
                Optional.of(Instant.ofEpochMilli(in.getLong())).filter(it -> it.toEpochMilli() > 0),
                optionalText(in));
    }

    private static Map<Integer, Long> bytesByUid(ByteBuffer in) throws IOException {
        Map<Integer, Long> all = new HashMap<>();
        for (int left = count(in); left > 0; left--) all.put(in.getInt(), in.getLong());
        return all;
    }

    private static Map<String, String> map(ByteBuffer in) throws IOException {
        Map<String, String> map = new HashMap<>();
        for (int left = count(in); left > 0; left--)
            if (map.put(text(in), text(in)) != null)
                throw new IOException("invalid privileged starter message: duplicate key");
        return map;
    }

    private static <T> List<T> list(ByteBuffer in, Decoder<T> one) throws IOException {
        List<T> list = new ArrayList<>();
        for (int left = count(in); left > 0; left--) list.add(one.decode(in));
        return list;
    }

    /// Reads the number of elements in a list or map. Rejects a count that cannot fit into the remaining data,
    /// given that each element takes at least four bytes.
    private static int count(ByteBuffer in) throws IOException {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / 4)
            throw new IOException("invalid privileged starter message: bad list length " + count);
        return count;
    }

    /// @throws java.nio.charset.CharacterCodingException if the bytes are not valid UTF-8
    static String text(ByteBuffer in) throws IOException {
        int length = in.getInt();
        if (length < 0 || length > in.remaining())
            throw new IOException("invalid privileged starter message: bad string length " + length);
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    }

    static boolean readBoolean(ByteBuffer in) throws IOException {
        byte b = in.get();
        if (b != 0 && b != 1) throw new IOException("invalid privileged starter message: a boolean must be 0 or 1");
        return b == 1;
    }

    static <T> T readEnum(ByteBuffer in, T[] all) throws IOException {
        int which = in.get();
        if (which < 0 || which >= all.length)
            throw new IOException("invalid privileged starter message: unknown enum value " + which);
        return all[which];
    }

    // ---- Framing

    private interface Decoder<T> {
        T decode(ByteBuffer in) throws IOException;
    }

    private interface Encoder {
        void encode(DataOutputStream out) throws IOException;
    }

    private static byte[] bytes(Encoder encoder) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        encoder.encode(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static <T> T decodeFully(ByteBuffer bytes, Decoder<T> decoder) throws IOException {
        try {
            T read = decoder.decode(bytes);
            if (bytes.hasRemaining())
                throw new IOException(
                        "invalid privileged starter message: " + bytes.remaining() + " extra bytes at the end");
            return read;
        } catch (BufferUnderflowException early) {
            throw new IOException("invalid privileged starter message: unexpected end of data", early);
        }
    }

    private static ByteBuffer framed(byte[] bytes, int maxBytes) throws IOException {
        return ByteBuffer.allocate(4 + bytes.length)
                .putInt(checkLength(bytes.length, maxBytes))
                .put(bytes)
                .flip();
    }

    private static int checkLength(int length, int maxBytes) throws IOException {
        if (length < 0 || length > maxBytes)
            throw new IOException("privileged starter message is larger than " + maxBytes + " bytes");
        return length;
    }

    private static void send(SocketChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) channel.write(bytes);
    }

    private static ByteBuffer receive(SocketChannel channel, int maxBytes) throws IOException {
        return readFully(channel, checkLength(readFully(channel, 4).getInt(), maxBytes));
    }

    private static ByteBuffer readFully(SocketChannel channel, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining())
            if (channel.read(bytes) < 0) throw new EOFException("incomplete privileged starter message");
        return bytes.flip();
    }
}
