package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.carrel.launch.LocalProcesses.Listener;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.processes.SessionProcesses;

/// Determines who is listening on a loopback port. According to proc(5), each line of `/proc/net/tcp` contains the
/// address and port in hexadecimal, the state (`0A` means listening), the uid and the socket's inode.
final class LoopbackPorts {
    private static final String LISTEN_STATE = "0A";

    private LoopbackPorts() {}

    /// Returns `WORKLOAD` only if every listener on the port belongs to this session.
    static Listener listener(SessionLeader leader, String boot, int port) throws IOException {
        List<Entry> entries = listening(port);
        if (entries.isEmpty()) return Listener.NOBODY;
        return belongToSession(leader, boot, entries) ? Listener.WORKLOAD : Listener.STRANGER;
    }

    /// Checks whether a system service is listening on the port.
    /// @param self a uid that may listen, in addition to the uids reserved for the operating system
    /// @return `WORKLOAD` only if every listener runs under `self` or a reserved uid
    static Listener ofSystem(int self, int port) throws IOException {
        List<Entry> entries = listening(port);
        if (entries.isEmpty()) return Listener.NOBODY;
        boolean system = entries.stream()
                .allMatch(entry -> entry.uid() == self
                        || SystemAccounts.of(entry.uid())
                                .filter(account -> account.uid() < SystemAccounts.MIN_UID)
                                .isPresent());
        return system ? Listener.WORKLOAD : Listener.STRANGER;
    }

    private static List<Entry> listening(int port) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6"))
            if (Files.exists(Path.of(table))) entries.addAll(parse(Files.readAllLines(Path.of(table)), port));
        return entries;
    }

    private static boolean belongToSession(SessionLeader leader, String boot, List<Entry> entries) throws IOException {
        if (!Proc.isAlive(leader, boot)) return false;
        if (entries.stream().anyMatch(entry -> entry.uid() != leader.uid())) return false;
        Set<String> own = new HashSet<>();
        boolean readable = true;
        for (ProcStat member : SessionProcesses.of(leader, boot)) readable &= sockets(member.pid(), own);
        // The file descriptors of another uid are not readable. A matching uid is then sufficient, because each uid
        // belongs to one user.
        if (own.isEmpty() && !readable)
            return leader.uid() != SessionDirectory.FileOwner.self().uid();
        return entries.stream().allMatch(entry -> own.contains("socket:[" + entry.inode() + "]"));
    }

    static List<Entry> parse(List<String> table, int port) {
        String wanted = String.format("%04X", port);
        List<Entry> entries = new ArrayList<>();
        for (String line : table) {
            String[] fields = line.strip().split("\\s+");
            if (fields.length < 10 || !fields[3].equals(LISTEN_STATE)) continue;
            if (!fields[1].endsWith(":" + wanted)) continue;
            entries.add(new Entry(Integer.parseInt(fields[7]), fields[9]));
        }
        return entries;
    }

    /// Collects the targets of the process's file descriptors. Returns false if they cannot be read.
    private static boolean sockets(long pid, Set<String> into) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path descriptor : open)
                try {
                    into.add(Files.readSymbolicLink(descriptor).toString());
                } catch (IOException e) {
                    // The descriptor was closed in the meantime.
                }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    record Entry(int uid, String inode) {}
}
