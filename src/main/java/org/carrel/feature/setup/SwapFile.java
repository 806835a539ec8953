package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.MachineMemory;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.server.host.SystemPackages;

/// The swap file that lets idle sessions sleep. It is outside the state directory, which is backed up and purged.
/// Sources: swapon(8), "Files with holes" and "Btrfs"; fstab(5).
/// @param root the root of the file system
record SwapFile(Path root, SystemPackages.Tools tools) {
    private static final String PATH = "/var/carrel.swap";
    private static final long MIN_BYTES = 64L << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    static final String QUESTION = """
            This machine has no swap on disk. With a swap file on an SSD, idle sessions sleep and keep their variables.
            The file will hold users' data from memory, which is encrypted only if the disk is.
            Two to four times the machine's memory is a good size.
            Size of %s, such as 16G, or none""".formatted(PATH);

    /// @return 0 for `none`
    static long parseSize(String text) {
        if (text.equals("none")) return 0;
        long bytes = Quantities.bytes(text);
        if (bytes < MIN_BYTES) throw new InvalidValueException("must be none, or a size of at least 64M", text);
        return bytes;
    }

    boolean machineHasSwap() {
        MachineMemory memory = new MachineMemory(root);
        return memory.meminfoBytes("SwapTotal").orElse(0) > 0 && !memory.swapsOnlyToZram();
    }

    /// @param bytes 0 for no swap file
    List<SetupPlan.Step> steps(long bytes) {
        String title = "Turn on the swap file %s of %s, which will hold users' data, and add it to /etc/fstab";
        return bytes == 0
                ? List.of()
                : List.of(new SetupPlan.Step(title.formatted(PATH, Quantities.format(bytes)), () -> turnOn(bytes)));
    }

    void turnOn(long bytes) throws IOException, InterruptedException {
        if (!Files.exists(file(), LinkOption.NOFOLLOW_LINKS)) create(bytes);
        else if (Files.size(file()) != bytes || !listsFile(read("proc/swaps")))
            throw new IOException(
                    PATH + " already exists, but is unused or has another size. To replace it, first run: swapoff "
                            + PATH + "; rm " + PATH);
        String fstab = read("etc/fstab");
        if (listsFile(fstab)) return;
        String added = fstab + (fstab.isEmpty() || fstab.endsWith("\n") ? "" : "\n") + PATH + " none swap nofail 0 0\n";
        AdministratorFiles.write(root.resolve("etc/fstab"), added.getBytes(StandardCharsets.ISO_8859_1), "rw-r--r--");
    }

    /// Returns why the disk cannot take a new swap file of this size, if it cannot.
    Optional<String> spaceProblem(long bytes) throws IOException {
        if (bytes == 0 || Files.exists(file(), LinkOption.NOFOLLOW_LINKS)) return Optional.empty();
        long room = disk().getUsableSpace() / 4 * 3 >> 20 << 20;
        return bytes <= room
                ? Optional.empty()
                : Optional.of("the swap file would fill the disk; choose at most " + Quantities.format(room));
    }

    private FileStore disk() throws IOException {
        return Files.getFileStore(root.resolve("var"));
    }

    private void create(long bytes) throws IOException, InterruptedException {
        Optional<String> problem = spaceProblem(bytes);
        if (problem.isPresent()) throw new IOException(problem.get());
        Files.createFile(file(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            if (disk().type().equals("btrfs")) run("chattr", "+C");
            run("fallocate", "--length=" + bytes);
            run("/sbin/mkswap");
            run("/sbin/swapon");
        } catch (IOException | InterruptedException e) {
            Files.delete(file());
            throw e;
        }
    }

    private void run(String... program) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program));
        command.add(file().toString());
        List<String> output = new ArrayList<>();
        if (tools.run(command, TIMEOUT, output::addAll) != 0)
            throw new IOException(program[0] + " failed: " + String.join(" ", output)
                    + ". Containers and some file systems do not support swap files");
    }

    private Path file() {
        return root.resolve(PATH.substring(1));
    }

    private String read(String name) throws IOException {
        return Files.exists(root.resolve(name))
                ? Files.readString(root.resolve(name), StandardCharsets.ISO_8859_1)
                : "";
    }

    private static boolean listsFile(String table) {
        return table.lines().anyMatch(line -> line.strip().split("\\s", 2)[0].equals(PATH));
    }
}
