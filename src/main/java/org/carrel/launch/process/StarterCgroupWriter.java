package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;

/// Changes memory cgroups through the privileged starter.
final class StarterCgroupWriter implements CgroupWriter {
    private final StarterConnection starter;
    /// The responses never change, and asking again would wake the starter.
    private final Map<Boolean, String> capGroups = new ConcurrentHashMap<>();

    StarterCgroupWriter(StarterConnection starter) {
        this.starter = starter;
    }

    @Override
    public Optional<Cgroup> capGroup(boolean isForContainers) throws IOException {
        String path = capGroups.get(isForContainers);
        if (path == null) {
            path = starter.ask(new Request.FindCap(isForContainers), Response.FoundCap.class)
                    .path();
            capGroups.put(isForContainers, path);
        }
        return path.isEmpty() ? Optional.empty() : Optional.of(new Cgroup(Path.of(path)));
    }

    @Override
    public void prepareCap(SessionId id, long capBytes) throws IOException {
        starter.run(new Request.PrepareCap(id, capBytes));
    }

    @Override
    public boolean run(Step step, SessionId id, Cgroup cgroup) throws IOException {
        return starter.ask(
                        new Request.ChangeCgroup(step, id, cgroup.directory().toString()), Response.ChangedCgroup.class)
                .isFinished();
    }
}
