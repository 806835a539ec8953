package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.base.file.FileTimeouts;
import org.carrel.launch.Launcher;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Files of users and apps that a session needed and that don't answer. Nothing is remembered: it is over when they do.
record HungFiles(AgentParts agentParts) implements Troubles {
    private static final Logger log = LoggerFactory.getLogger(HungFiles.class);

    @Override
    public List<Trouble> present() {
        Set<String> paths = new TreeSet<>();
        for (Path path : agentParts.appFiles().hung(FileTimeouts.HANGS)) paths.add(path.toString());
        for (Launcher launcher : agentParts.launchers())
            try {
                paths.addAll(launcher.hungFiles());
            } catch (IOException e) {
                log.warn(
                        "could not check for unresponsive file systems launcher={} cause={}",
                        launcher.name(),
                        e.toString());
            }
        return paths.stream()
                .limit(MOST)
                .map(path -> new Trouble(
                        "files",
                        "the disk or file server for " + path + " is not responding",
                        "check the disk or file server. Apps that need these files"
                                + " cannot start until it responds; other apps are not affected"))
                .toList();
    }
}
