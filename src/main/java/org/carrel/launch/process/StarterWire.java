package org.carrel.launch.process;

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
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Boxes;
import org.carrel.launch.Forks.Child;
import org.carrel.launch.Launcher.Activity;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.Launcher.Usage;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Setting;
import org.carrel.launch.process.StarterWords.Told;

/// How the starter and its parent talk: one connection for each question, one message each way. Those that
/// carry files talk on in frames: see `ChunkedBytes`. Written out by hand, because it is read as root, and waited for
/// at every start:
/// a mapper of objects does by reflection whatever the bytes name, and takes a tenth of a second of each side to
/// begin with.
///
/// | what | bytes |
/// |---|---|
/// | message | length in 4, then so many: what it is in 1, then its members one behind the other |
/// | number | 4 or 8, the highest first |
/// | text | its length in 4, then UTF-8 |
/// | list, map | how many in 4, then each, of a map key and value |
/// | yes or no | 1 or 0 in 1 |
///
/// Both ends are the same program, so there are no versions. Everything that reads throws `IOException` for what isn't
/// well-formed to its last byte, and `IllegalArgumentException` for members that can't be.
final class StarterWire {
    static final int MOST_ASKED = 1024 * 1024;
    static final int MOST_TOLD = 16 * 1024 * 1024;
    private static final int MOST_SET = 2 * 1024 * 1024;

    private StarterWire() {}

    private enum Verb {
        START,
        SEND,
        SETTLE,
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
        WHEREABOUTS,
        MEASURE_R,
        SEND_R,
        CHILDREN,
        END_CHILD,
        SWEEP,
        FURNISH,
        REPLACE_FILE,
        EMPTY,
        ENGINE,
        AWAIT_HOME,
        HUNG_FILES,
        HOMES
    }

    private enum Answer {
        DONE,
        BEGAN,
        USED,
        FOUND,
        FOUND_R,
        FOUND_AT,
        USED_R,
        FOUND_CHILDREN,
        FURNISHED,
        HUNG_FILES,
        FOUND_COPIES,
        CHANGED,
        FOLDER,
        REFUSED,
        FAILED,
        FOUND_HOMES,
        PACKED
    }

    // ---- messages

    static void ask(SocketChannel channel, Ask ask) throws IOException {
        send(channel, framed(asking(ask), MOST_ASKED));
    }

    static Ask asked(SocketChannel channel) throws IOException {
        return asked(received(channel, MOST_ASKED));
    }

    static void tell(SocketChannel channel, Told told) throws IOException {
        send(channel, framed(telling(told), MOST_TOLD));
    }

    static Told told(SocketChannel channel) throws IOException {
        return told(received(channel, MOST_TOLD));
    }

    static void set(OutputStream to, Setting setting) throws IOException {
        to.write(framed(setting(setting), MOST_SET).array());
        to.flush();
    }

    /// @return empty when it ended before anything was said
    static Optional<Setting> set(InputStream from) throws IOException {
        byte[] length = from.readNBytes(4);
        if (length.length == 0) return Optional.empty();
        if (length.length < 4) throw new EOFException("incomplete privileged starter message");
        byte[] bytes = from.readNBytes(checked(ByteBuffer.wrap(length).getInt(), MOST_SET));
        return Optional.of(whole(ByteBuffer.wrap(bytes), StarterWire::setting));
    }

    // ---- their bytes, without the length

    static byte[] asking(Ask ask) throws IOException {
        return bytes(out -> {
            switch (ask) {
                case Ask.Start(var job) -> write(begin(out, Verb.START), job);
                case Ask.Send(var signal, var to) -> write(begin(begin(out, Verb.SEND), signal), to);
                case Ask.Settle(var identity) -> write(begin(out, Verb.SETTLE), identity);
                case Ask.Measure(var identity) -> write(begin(out, Verb.MEASURE), identity);
                case Ask.Scan() -> begin(out, Verb.SCAN);
                case Ask.Clean(var identity) -> write(begin(out, Verb.CLEAN), identity);
                case Ask.Forget(var id) -> write(begin(out, Verb.FORGET), id.value());
                case Ask.Pack(var user, var inUse) -> {
                    write(begin(out, Verb.PACK), user.value());
                    out.writeBoolean(inUse);
                }
                case Ask.Homes() -> begin(out, Verb.HOMES);
                case Ask.Unpack(var user) -> write(begin(out, Verb.UNPACK), user.value());
                case Ask.SetAside(var user) -> write(begin(out, Verb.SET_ASIDE), user.value());
                case Ask.ServeCopy(var copy, var user) -> {
                    write(begin(out, Verb.SERVE_COPY), copy);
                    write(out, user.value());
                }
                case Ask.ReceiveReplica(var user, var label, var bytesPerSecond) -> {
                    write(begin(out, Verb.RECEIVE_REPLICA), user.value());
                    write(out, label.text());
                    out.writeLong(bytesPerSecond);
                }
                case Ask.ReceiveBeside(var user, var folder, var bytesPerSecond) -> {
                    write(begin(out, Verb.RECEIVE_BESIDE), user.value());
                    write(out, folder);
                    out.writeLong(bytesPerSecond);
                }
                case Ask.RestoreReplica(var user) -> write(begin(out, Verb.RESTORE_REPLICA), user.value());
                case Ask.PruneReplica(var user, var isObsolete, var now) -> {
                    write(begin(out, Verb.PRUNE_REPLICA), user.value());
                    out.writeBoolean(isObsolete);
                    out.writeLong(now.toEpochMilli());
                }
                case Ask.Copies() -> begin(out, Verb.COPIES);
                case Ask.FindCopy(var user, var kind) -> {
                    write(begin(out, Verb.FIND_COPY), user.value());
                    begin(out, kind);
                }
                case Ask.Relabel(var copy, var label) -> {
                    write(begin(out, Verb.RELABEL), copy);
                    write(out, label.text());
                }
                case Ask.Hold(var copy, var isAccountGone) -> {
                    write(begin(out, Verb.HOLD), copy);
                    out.writeBoolean(isAccountGone);
                }
                case Ask.BringBack(var held, var user, var account, var folder) -> {
                    write(begin(out, Verb.BRING_BACK), held);
                    for (String text : List.of(user.value(), account.value(), folder)) write(out, text);
                }
                case Ask.RSessions() -> begin(out, Verb.RSESSIONS);
                case Ask.Whereabouts() -> begin(out, Verb.WHEREABOUTS);
                case Ask.MeasureR(var session) -> write(begin(out, Verb.MEASURE_R), session);
                case Ask.SendR(var signal, var to) -> write(begin(begin(out, Verb.SEND_R), signal), to);
                case Ask.Children(var identity) -> write(begin(out, Verb.CHILDREN), identity);
                case Ask.EndChild(var identity, var connection) -> {
                    write(begin(out, Verb.END_CHILD), identity);
                    out.writeLong(connection);
                }
                case Ask.Sweep(var identity, var directories) -> {
                    write(begin(out, Verb.SWEEP), identity);
                    write(out, directories);
                }
                case Ask.Furnish(var id, var home, var files) -> {
                    write(begin(out, Verb.FURNISH), id.value());
                    write(out, home);
                    write(out, files);
                }
                case Ask.ReplaceFile(var id, var name, var text) -> {
                    write(begin(out, Verb.REPLACE_FILE), id.value());
                    write(out, name);
                    write(out, text);
                }
                case Ask.Empty(var id) -> write(begin(out, Verb.EMPTY), id.value());
                case Ask.Engine() -> begin(out, Verb.ENGINE);
                case Ask.AwaitHome(var home) -> write(begin(out, Verb.AWAIT_HOME), home);
                case Ask.HungFiles() -> begin(out, Verb.HUNG_FILES);
            }
        });
    }

    static Ask asked(ByteBuffer bytes) throws IOException {
        return whole(bytes, in -> switch (oneOf(in, Verb.values())) {
            case START -> new Ask.Start(job(in));
            case SEND -> new Ask.Send(oneOf(in, Signal.values()), identity(in));
            case SETTLE -> new Ask.Settle(identity(in));
            case MEASURE -> new Ask.Measure(identity(in));
            case SCAN -> new Ask.Scan();
            case CLEAN -> new Ask.Clean(identity(in));
            case FORGET -> new Ask.Forget(new SessionId(text(in)));
            case PACK -> new Ask.Pack(Owner.parse(text(in)), yes(in));
            case HOMES -> new Ask.Homes();
            case UNPACK -> new Ask.Unpack(Owner.parse(text(in)));
            case SET_ASIDE -> new Ask.SetAside(Owner.parse(text(in)));
            case SERVE_COPY -> new Ask.ServeCopy(copy(in), Owner.parse(text(in)));
            case RECEIVE_REPLICA ->
                new Ask.ReceiveReplica(Owner.parse(text(in)), HomeLabel.parse(text(in)), in.getLong());
            case RECEIVE_BESIDE -> new Ask.ReceiveBeside(Owner.parse(text(in)), text(in), in.getLong());
            case RESTORE_REPLICA -> new Ask.RestoreReplica(Owner.parse(text(in)));
            case PRUNE_REPLICA ->
                new Ask.PruneReplica(Owner.parse(text(in)), yes(in), Instant.ofEpochMilli(in.getLong()));
            case COPIES -> new Ask.Copies();
            case FIND_COPY -> new Ask.FindCopy(Owner.parse(text(in)), oneOf(in, StoredCopy.Kind.values()));
            case RELABEL -> new Ask.Relabel(copy(in), HomeLabel.parse(text(in)));
            case HOLD -> new Ask.Hold(copy(in), yes(in));
            case BRING_BACK -> new Ask.BringBack(copy(in), Owner.parse(text(in)), new AccountId(text(in)), text(in));
            case RSESSIONS -> new Ask.RSessions();
            case WHEREABOUTS -> new Ask.Whereabouts();
            case MEASURE_R -> new Ask.MeasureR(rsession(in));
            case SEND_R -> new Ask.SendR(oneOf(in, Signal.values()), rsession(in));
            case CHILDREN -> new Ask.Children(identity(in));
            case END_CHILD -> new Ask.EndChild(identity(in), in.getLong());
            case SWEEP -> new Ask.Sweep(identity(in), text(in));
            case FURNISH -> new Ask.Furnish(new SessionId(text(in)), homeRequest(in), map(in));
            case REPLACE_FILE -> new Ask.ReplaceFile(new SessionId(text(in)), text(in), text(in));
            case EMPTY -> new Ask.Empty(new SessionId(text(in)));
            case ENGINE -> new Ask.Engine();
            case AWAIT_HOME -> new Ask.AwaitHome(homeRequest(in));
            case HUNG_FILES -> new Ask.HungFiles();
        });
    }

    static byte[] telling(Told told) throws IOException {
        return bytes(out -> {
            switch (told) {
                case Told.Done() -> begin(out, Answer.DONE);
                case Told.Began(var identity) -> write(begin(out, Answer.BEGAN), identity);
                case Told.Used(var usage) -> write(begin(out, Answer.USED), usage);
                case Told.Found(var all) -> {
                    begin(out, Answer.FOUND).writeInt(all.size());
                    for (Identity identity : all) write(out, identity);
                }
                case Told.FoundR(var all) -> {
                    begin(out, Answer.FOUND_R).writeInt(all.size());
                    for (RSession session : all) write(out, session);
                }
                case Told.FoundHomes(var all) -> {
                    begin(out, Answer.FOUND_HOMES).writeInt(all.size());
                    for (Owner owner : all) write(out, owner.value());
                }
                case Told.FoundAt(var all) -> {
                    begin(out, Answer.FOUND_AT).writeInt(all.size());
                    for (RSession.At at : all) write(out, at);
                }
                case Told.UsedR(var use) -> {
                    write(begin(out, Answer.USED_R), use.usage());
                    out.writeBoolean(use.activity().isPresent());
                    if (use.activity().isPresent()) write(out, use.activity().get());
                }
                case Told.FoundChildren(var all) -> {
                    begin(out, Answer.FOUND_CHILDREN).writeInt(all.size());
                    for (Child child : all) write(out, child);
                }
                case Told.Furnished(var box) -> {
                    begin(out, Answer.FURNISHED).writeInt(box.uid());
                    out.writeInt(box.gid());
                    out.writeInt(box.groups().size());
                    for (int group : box.groups()) out.writeInt(group);
                    out.writeByte(box.isPersons() ? 1 : 0);
                    write(out, box.name());
                    write(out, box.home());
                }
                case Told.HungFiles(var all) -> {
                    begin(out, Answer.HUNG_FILES).writeInt(all.size());
                    for (String path : all) write(out, path);
                }
                case Told.Packed(var unreadable) -> {
                    begin(out, Answer.PACKED).writeInt(unreadable.size());
                    for (String message : unreadable) write(out, message);
                }
                case Told.FoundCopies(var all) -> {
                    begin(out, Answer.FOUND_COPIES).writeInt(all.size());
                    for (StoredCopy copy : all) write(out, copy);
                }
                case Told.Changed(var isChanged) -> begin(out, Answer.CHANGED).writeBoolean(isChanged);
                case Told.Folder(var name) -> write(begin(out, Answer.FOLDER), name.orElse(""));
                case Told.Refused(var sentence) -> write(begin(out, Answer.REFUSED), sentence);
                case Told.Failed(var sentence) -> write(begin(out, Answer.FAILED), sentence);
            }
        });
    }

    static Told told(ByteBuffer bytes) throws IOException {
        return whole(bytes, in -> switch (oneOf(in, Answer.values())) {
            case DONE -> new Told.Done();
            case BEGAN -> new Told.Began(identity(in));
            case USED -> new Told.Used(usage(in));
            case FOUND -> new Told.Found(list(in, StarterWire::identity));
            case FOUND_R -> new Told.FoundR(list(in, StarterWire::rsession));
            case FOUND_HOMES -> new Told.FoundHomes(list(in, owner -> Owner.parse(text(owner))));
            case FOUND_AT -> new Told.FoundAt(list(in, StarterWire::at));
            case USED_R ->
                new Told.UsedR(new RSession.Use(usage(in), yes(in) ? Optional.of(activity(in)) : Optional.empty()));
            case FOUND_CHILDREN -> new Told.FoundChildren(list(in, StarterWire::child));
            case FURNISHED ->
                new Told.Furnished(new Boxes.Box(
                        in.getInt(), in.getInt(), list(in, ByteBuffer::getInt), yes(in), text(in), text(in)));
            case HUNG_FILES -> new Told.HungFiles(list(in, StarterWire::text));
            case PACKED -> new Told.Packed(list(in, StarterWire::text));
            case FOUND_COPIES -> new Told.FoundCopies(list(in, StarterWire::copy));
            case CHANGED -> new Told.Changed(yes(in));
            case FOLDER -> new Told.Folder(optionalText(in));
            case REFUSED -> new Told.Refused(text(in));
            case FAILED -> new Told.Failed(text(in));
        });
    }

    // ---- their members: writing

    private static byte[] setting(Setting setting) throws IOException {
        return bytes(out -> {
            for (String text : List.of(
                    setting.boxes(),
                    setting.homes(),
                    setting.run(),
                    setting.uids(),
                    setting.socket(),
                    setting.engine())) write(out, text);
            write(out, setting.accounts());
            write(out, setting.pamService());
            out.writeInt(setting.rservers().size());
            for (String server : setting.rservers()) write(out, server);
            out.writeInt(setting.gateway().uid());
            out.writeInt(setting.gateway().gid());
        });
    }

    private static void write(DataOutputStream out, Job job) throws IOException {
        write(out, job.id().value());
        write(out, job.user().value());
        out.writeInt(job.argv().size());
        for (String word : job.argv()) write(out, word);
        write(out, job.environment());
        write(out, job.directory());
        write(out, job.files());
        out.writeInt(job.limits().cpuShare());
        out.writeInt(job.limits().cpuMillis());
        out.writeLong(job.limits().memoryBytes());
        out.writeBoolean(job.ownNetwork());
        out.writeBoolean(job.keepsFiles());
        write(out, job.account().map(AccountId::value).orElse(""));
    }

    private static void write(DataOutputStream out, HomeRequest home) throws IOException {
        write(out, home.user().value());
        write(out, home.account().map(AccountId::value).orElse(""));
        out.writeBoolean(home.keepsFiles());
    }

    private static void write(DataOutputStream out, StoredCopy copy) throws IOException {
        write(out, copy.user().value());
        write(begin(out, copy.kind()), copy.time());
        write(begin(out, copy.content()), copy.label().text());
    }

    private static void write(DataOutputStream out, Identity identity) throws IOException {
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

    private static void write(DataOutputStream out, RSession.At at) throws IOException {
        write(out, at.session());
        write(out, at.directory());
        write(out, at.program());
    }

    private static void write(DataOutputStream out, Child child) throws IOException {
        out.writeLong(child.connection());
        out.writeLong(child.other());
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
    }

    private static void write(DataOutputStream out, Map<String, String> map) throws IOException {
        out.writeInt(map.size());
        for (var entry : map.entrySet()) {
            write(out, entry.getKey());
            write(out, entry.getValue());
        }
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static DataOutputStream begin(DataOutputStream out, Enum<?> what) throws IOException {
        out.writeByte(what.ordinal());
        return out;
    }

    // ---- their members: reading

    private static Setting setting(ByteBuffer in) throws IOException {
        return new Setting(
                text(in),
                text(in),
                text(in),
                text(in),
                text(in),
                text(in),
                map(in),
                text(in),
                list(in, StarterWire::text),
                new FileOwner(in.getInt(), in.getInt()));
    }

    private static HomeRequest homeRequest(ByteBuffer in) throws IOException {
        return new HomeRequest(Owner.parse(text(in)), optionalText(in).map(AccountId::new), yes(in));
    }

    private static StoredCopy copy(ByteBuffer in) throws IOException {
        return new StoredCopy(
                Owner.parse(text(in)),
                oneOf(in, StoredCopy.Kind.values()),
                text(in),
                oneOf(in, StoredCopy.Content.values()),
                HomeLabel.parse(text(in)));
    }

    private static Optional<String> optionalText(ByteBuffer in) throws IOException {
        return Optional.of(text(in)).filter(text -> !text.isEmpty());
    }

    private static Job job(ByteBuffer in) throws IOException {
        return new Job(
                new SessionId(text(in)),
                Owner.parse(text(in)),
                list(in, StarterWire::text),
                map(in),
                text(in),
                map(in),
                new ResourceLimits(in.getInt(), in.getInt(), in.getLong()),
                yes(in),
                yes(in),
                optionalText(in).map(AccountId::new));
    }

    private static Identity identity(ByteBuffer in) throws IOException {
        return new Identity(new SessionId(text(in)), in.getLong(), in.getLong(), text(in), in.getInt());
    }

    private static RSession rsession(ByteBuffer in) throws IOException {
        return new RSession(in.getLong(), in.getLong(), text(in), in.getInt());
    }

    private static RSession.At at(ByteBuffer in) throws IOException {
        return new RSession.At(rsession(in), text(in), text(in));
    }

    private static Child child(ByteBuffer in) {
        return new Child(in.getLong(), in.getLong(), in.getLong(), Duration.ofMillis(in.getLong()), usage(in));
    }

    private static Usage usage(ByteBuffer in) {
        return new Usage(in.getLong(), in.getLong(), in.getInt());
    }

    private static Activity activity(ByteBuffer in) throws IOException {
        return new Activity(
                yes(in),
                yes(in),
                Optional.of(Instant.ofEpochMilli(in.getLong())).filter(it -> it.toEpochMilli() > 0),
                Optional.of(text(in)).filter(it -> !it.isEmpty()));
    }

    private static Map<String, String> map(ByteBuffer in) throws IOException {
        Map<String, String> map = new HashMap<>();
        for (int left = count(in); left > 0; left--)
            if (map.put(text(in), text(in)) != null)
                throw new IOException("invalid privileged starter message: duplicate key");
        return map;
    }

    private static <T> List<T> list(ByteBuffer in, Reading<T> one) throws IOException {
        List<T> list = new ArrayList<>();
        for (int left = count(in); left > 0; left--) list.add(one.of(in));
        return list;
    }

    /// Each takes four bytes at least, so nobody is promised more than came.
    private static int count(ByteBuffer in) throws IOException {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / 4)
            throw new IOException("invalid privileged starter message: bad list length " + count);
        return count;
    }

    /// @throws java.nio.charset.CharacterCodingException when it is no UTF-8
    private static String text(ByteBuffer in) throws IOException {
        int length = in.getInt();
        if (length < 0 || length > in.remaining())
            throw new IOException("invalid privileged starter message: bad string length " + length);
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    }

    private static boolean yes(ByteBuffer in) throws IOException {
        byte b = in.get();
        if (b != 0 && b != 1) throw new IOException("invalid privileged starter message: a boolean must be 0 or 1");
        return b == 1;
    }

    private static <T> T oneOf(ByteBuffer in, T[] all) throws IOException {
        int which = in.get();
        if (which < 0 || which >= all.length)
            throw new IOException("invalid privileged starter message: unknown enum value " + which);
        return all[which];
    }

    // ---- bytes

    private interface Reading<T> {
        T of(ByteBuffer in) throws IOException;
    }

    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    private static byte[] bytes(Writing writing) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writing.to(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static <T> T whole(ByteBuffer bytes, Reading<T> reading) throws IOException {
        try {
            T read = reading.of(bytes);
            if (bytes.hasRemaining())
                throw new IOException(
                        "invalid privileged starter message: " + bytes.remaining() + " extra bytes at the end");
            return read;
        } catch (BufferUnderflowException early) {
            throw new IOException("invalid privileged starter message: unexpected end of data", early);
        }
    }

    private static ByteBuffer framed(byte[] bytes, int most) throws IOException {
        return ByteBuffer.allocate(4 + bytes.length)
                .putInt(checked(bytes.length, most))
                .put(bytes)
                .flip();
    }

    private static int checked(int length, int most) throws IOException {
        if (length < 0 || length > most)
            throw new IOException("privileged starter message is larger than " + most + " bytes");
        return length;
    }

    private static void send(SocketChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) channel.write(bytes);
    }

    private static ByteBuffer received(SocketChannel channel, int most) throws IOException {
        return exactly(channel, checked(exactly(channel, 4).getInt(), most));
    }

    private static ByteBuffer exactly(SocketChannel channel, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining())
            if (channel.read(bytes) < 0) throw new EOFException("incomplete privileged starter message");
        return bytes.flip();
    }
}
