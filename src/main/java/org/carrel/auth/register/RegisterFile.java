package org.carrel.auth.register;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.carrel.api.Json;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.file.AtomicFile;
import org.carrel.file.StateFile;
import org.carrel.file.WriteFault;
import org.carrel.port.UserWords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The register on disk: a line of JSON for each change, of which a user's last one counts. Written anew when most of
/// its lines are old. Its one caller takes turns.
final class RegisterFile implements AutoCloseable {
    static final int FAULTS_MOST = 100;
    private static final Logger LOG = LoggerFactory.getLogger(RegisterFile.class);
    /// lines that may be old, beside as many as there are users
    private static final int SPARE = 1_000;

    private final Path file;
    private final List<String> faults = new ArrayList<>();
    private @Nullable FileChannel channel;
    private int lines;

    private RegisterFile(Path file) {
        this.file = file;
    }

    /// A damaged line is left out, and told again by the other nodes. A last one without its end wasn't answered.
    /// @param each gets what is written, oldest first
    /// @throws IOException when it can't be read
    static RegisterFile open(Path file, Consumer<RegisteredUser> each) throws IOException {
        RegisterFile opened = new RegisterFile(file);
        String text = Files.exists(file) ? new String(StateFile.read(file), StandardCharsets.UTF_8) : "";
        for (String line :
                (Iterable<String>) text.substring(0, text.lastIndexOf('\n') + 1).lines()::iterator)
            opened.read(line, each);
        // what was cut off would swallow the next line
        if (!text.isEmpty() && text.endsWith("\n")) opened.channel = opened.appending();
        return opened;
    }

    private void read(String line, Consumer<RegisteredUser> each) {
        lines++;
        try {
            each.accept(Json.readAnswer(line.getBytes(StandardCharsets.UTF_8), UserWords.class)
                    .registered());
        } catch (IOException | IllegalArgumentException damaged) {
            LOG.error("could not read user record file={} line={}", file, lines, damaged);
            if (faults.size() < FAULTS_MOST) faults.add(file + ":" + lines + " is damaged and was ignored");
        }
    }

    /// lines that don't count, by name
    List<String> faults() {
        return faults;
    }

    /// On a disk that takes nothing, what holds stays in memory, and is written with the next change.
    /// @param all     with the changed ones
    /// @param users   as many as those are
    /// @param lasting whether a power cut mustn't undo it
    void write(Collection<RegisteredUser> changed, Supplier<List<RegisteredUser>> all, int users, boolean lasting)
            throws IOException {
        FileChannel open = channel;
        channel = null; // until all is written
        try {
            if (open == null || lines + changed.size() > 2 * users + SPARE) {
                if (open != null) open.close();
                AtomicFile.replace(file, text(all.get()));
                lines = users;
                channel = appending();
                return;
            }
            ByteBuffer bytes = ByteBuffer.wrap(text(changed));
            while (bytes.hasRemaining()) open.write(bytes);
            if (lasting) open.force(false);
            lines += changed.size();
            channel = open;
        } catch (IOException failed) {
            if (!WriteFault.isOfDisk(failed)) throw failed;
            LOG.error(
                    "could not save users, so the change will be lost on restart"
                            + " file={} because=\"{}\" next=\"free up disk space\"",
                    file,
                    WriteFault.reason(failed));
        }
    }

    private FileChannel appending() throws IOException {
        return FileChannel.open(file, StandardOpenOption.APPEND);
    }

    private static byte[] text(Collection<RegisteredUser> users) {
        StringBuilder text = new StringBuilder();
        for (RegisteredUser user : users)
            text.append(Json.text(UserWords.of(user))).append('\n');
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        if (channel != null) channel.close();
    }
}
