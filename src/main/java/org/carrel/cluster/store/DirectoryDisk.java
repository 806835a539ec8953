package org.carrel.cluster.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.OwnerOnlyFile;

/// Keeps each record type in a file `NAME.jsonl` that only Carrel's own user can read.
public record DirectoryDisk(Path directory) implements Disk {
    @Override
    public List<String> read(String type) throws IOException {
        if (Files.notExists(file(type))) return List.of();
        String text = new String(OwnerOnlyFile.read(file(type)), UTF_8);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    @Override
    public void append(String type, List<String> lines) throws IOException {
        if (Files.notExists(file(type))) {
            replace(type, lines);
            return;
        }
        try (FileChannel file = FileChannel.open(file(type), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.truncate(endOfLastLine(file));
            file.position(file.size());
            ByteBuffer rest = ByteBuffer.wrap(bytes(lines));
            while (rest.hasRemaining()) file.write(rest);
            file.force(false);
        }
    }

    /// Finds the end of the last complete line. A partial line left by a crash or a full disk would corrupt the
    /// next line.
    private static long endOfLastLine(FileChannel file) throws IOException {
        ByteBuffer one = ByteBuffer.allocate(1);
        long end = file.size();
        while (end > 0 && file.read(one.clear(), end - 1) == 1 && one.get(0) != '\n') end--;
        return end;
    }

    @Override
    public void replace(String type, List<String> lines) throws IOException {
        if (!Files.isDirectory(directory)) Files.createDirectories(directory, FileModes.PRIVATE_DIRECTORY);
        AtomicFile.replace(file(type), bytes(lines));
    }

    @Override
    public String locationOf(String type) {
        return file(type).toString();
    }

    private Path file(String type) {
        return directory.resolve(type + ".jsonl");
    }

    private static byte[] bytes(List<String> lines) {
        return lines.isEmpty() ? new byte[0] : (String.join("\n", lines) + "\n").getBytes(UTF_8);
    }
}
