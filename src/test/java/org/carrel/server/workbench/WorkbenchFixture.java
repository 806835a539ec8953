package org.carrel.server.workbench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.server.host.SystemPackages;
import org.carrel.support.FakeApt;

/// A machine in a temporary directory. Its `PATH` is the directory `path`, and its user's home is `home`.
final class WorkbenchFixture {
    final Path root;
    final Workbench workbench;
    final Map<String, String> environment = new HashMap<>();
    final List<String> messages = new CopyOnWriteArrayList<>();
    FakeApt apt = new FakeApt(false);

    WorkbenchFixture(Path root) throws IOException {
        this.root = PrivateDirectory.makeReadable(root);
        workbench = Workbench.ofMachine(root);
        environment.put("PATH", root.resolve("path").toString());
        environment.put("HOME", Files.createDirectory(root.resolve("home")).toString());
    }

    InstallHost host() {
        return new InstallHost(root, environment, new SystemPackages(apt, messages::add), messages::add);
    }

    WorkbenchInstaller installer(WorkbenchSource... sources) {
        return new WorkbenchInstaller(host(), workbench, List.of(sources));
    }

    Path script(String file, String commands) throws IOException {
        Path path = root.resolve(file);
        Files.deleteIfExists(path);
        AdministratorFiles.write(path, ("#!/bin/sh\nPATH=/usr/bin:/bin\n" + commands).getBytes(UTF_8), "rwxr-xr-x");
        return path;
    }

    /// Returns the numbers of the installations and drafts.
    List<String> installations() throws IOException {
        return PrivateDirectory.list(workbench.directory()).stream()
                .map(it -> it.getFileName().toString())
                .filter(name -> name.matches("[0-9]+"))
                .sorted()
                .toList();
    }
}
