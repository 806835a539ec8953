package org.carrel.session.agent.monitor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.file.FileTimeouts;
import org.carrel.launch.UserHomes;
import org.carrel.session.agent.state.AgentContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports an alert for each path on an unresponsive file system. Only the user and app paths that sessions have needed
/// are covered. This class keeps no state, so an alert clears as soon as the file system responds.
///
/// A homes directory that is not this node's storage has the same effect on users, and is reported here too.
public record HungFileAlerts(AgentContext agentContext) implements AlertSource {
    private static final AlertType HUNG = AlertType.error(
                    "files.not-responding",
                    "the disk or file server for {path} is not responding",
                    "check the disk or file server. Apps that need these files cannot start"
                            + " until it responds; other apps are not affected")
            .per("path")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(HungFileAlerts.class);

    @Override
    public List<Alert> activeAlerts() {
        Set<String> paths = new TreeSet<>();
        Set<Alert> problems = new LinkedHashSet<>();
        for (Path path : agentContext.appFiles().hungPaths(FileTimeouts.HANG_THRESHOLD)) paths.add(path.toString());
        for (UserHomes homes : agentContext.capabilities(UserHomes.class))
            try {
                paths.addAll(homes.hungFiles());
                homes.storageProblem().ifPresent(problems::add);
            } catch (IOException e) {
                log.warn("could not check for unresponsive file systems cause={}", e.toString());
            }
        Stream<Alert> hung = paths.stream().map(path -> HUNG.with("path", path));
        return Stream.concat(problems.stream(), hung).limit(MAX_ALERTS).toList();
    }
}
