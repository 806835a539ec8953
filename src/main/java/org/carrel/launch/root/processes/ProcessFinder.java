package org.carrel.launch.root.processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionUids;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds a session's processes without reading those of the whole machine, if that is safe (docs/adr/0155).
/// This class only narrows the search, and `SessionProcesses` decides which processes belong to the session.
///
/// A session is *confined* if it has a cgroup that it cannot leave. The session's directory then has a file
/// with the path of that cgroup. Without the file, or in any doubt, the search covers all processes. This class
/// is thread-safe.
public record ProcessFinder(Directories directories, SessionUids sessionUids, String boot) {
    private static final Logger log = LoggerFactory.getLogger(ProcessFinder.class);

    /// Records the cgroup of a session that has just started, if it is confined. Only a uid that Carrel
    /// assigned qualifies. A system account can ask its own systemd for another cgroup, as tmux does.
    public void recordCgroup(SessionLeader leader) {
        if (!Uids.isInCarrelRange(leader.uid())) return;
        Optional<Cgroup> cgroup = Cgroup.ofProcess(leader.pid(), leader.id().value());
        try {
            if (cgroup.isPresent())
                SessionDirectory.createFile(
                        fileOf(leader.id()), 0400, cgroup.get().directory() + "\n");
        } catch (IOException e) {
            log.warn("could not record the session's cgroup session={} reason={}", leader.id(), e.toString());
        }
    }

    /// Makes all later searches for this session cover the whole machine.
    public void forgetCgroup(SessionId id) {
        try {
            Files.deleteIfExists(fileOf(id));
        } catch (IOException e) {
            log.warn("could not delete the record of the session's cgroup session={} reason={}", id, e.toString());
        }
    }

    /// Returns the same processes as `SessionProcesses.of`. A forked process starts in the cgroup of another
    /// session, so the search includes the cgroups of all sessions with the same uid.
    public List<ProcStat> members(SessionLeader leader) throws IOException {
        if (cgroupOf(leader.id()).isEmpty()) return SessionProcesses.of(leader, boot);
        // The session's own cgroup is read last, because a forked process may be moving into it.
        Optional<Set<Long>> others = pidsOfOtherSessions(leader);
        Optional<List<Long>> own = pidsInCgroup(leader);
        if (others.isEmpty() || own.isEmpty()) return SessionProcesses.of(leader, boot);
        Set<Long> pids = new TreeSet<>(others.get());
        pids.addAll(own.get());
        return SessionProcesses.among(pids, leader, boot);
    }

    /// Returns the pids in the session's cgroup, or empty if the session is not confined.
    Optional<List<Long>> pidsInCgroup(SessionLeader leader) {
        Optional<List<Long>> pids = pidsInCgroup(leader.id());
        if (pids.isEmpty() || pids.get().contains(leader.pid()) || !Proc.isAlive(leader, boot)) return pids;
        // Another program has moved the leader out of its cgroup, and may have moved the other processes too.
        forgetCgroup(leader.id());
        return Optional.empty();
    }

    /// Like the method for a leader, but cannot notice that the session was moved.
    public Optional<List<Long>> pidsInCgroup(SessionId id) {
        Optional<Path> cgroup = cgroupOf(id);
        if (cgroup.isEmpty()) return Optional.empty();
        try {
            return Optional.of(Files.readAllLines(cgroup.get().resolve("cgroup.procs")).stream()
                    .map(Long::valueOf)
                    .toList());
        } catch (NoSuchFileException _) {
            // The kernel removes a cgroup only if it is empty.
            return Optional.of(List.of());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns the pids of the other sessions with the leader's uid, or empty if one of them is not confined.
    private Optional<Set<Long>> pidsOfOtherSessions(SessionLeader leader) {
        Set<Long> all = new TreeSet<>();
        try {
            for (Map.Entry<SessionId, Integer> other : sessionUids.current().entrySet()) {
                if (other.getValue() != leader.uid() || other.getKey().equals(leader.id())) continue;
                Optional<List<Long>> pids = pidsInCgroup(other.getKey());
                if (pids.isEmpty()) return Optional.empty();
                all.addAll(pids.get());
            }
        } catch (IOException _) {
            return Optional.empty();
        }
        return Optional.of(all);
    }

    private Optional<Path> cgroupOf(SessionId id) {
        try {
            String line = Files.readString(fileOf(id));
            // A file without the line feed is still being written, or was cut off by a full disk.
            return line.endsWith("\n") ? Optional.of(Path.of(line.strip())) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Path fileOf(SessionId id) {
        return SessionDirectory.of(directories, id).cgroupFile();
    }
}
