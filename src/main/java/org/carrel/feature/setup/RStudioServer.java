package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.server.host.SystemService;

/// The installation of RStudio Server on this machine, which may not exist yet.
/// @param root the root of the file system
/// @param searchPath the administrator's `PATH`
record RStudioServer(Path root, String searchPath) {
    private static final String SERVICE = "rstudio-server";
    private static final String PACKAGED_PROGRAM = "usr/lib/rstudio-server/bin/rserver";

    boolean isInstalled() {
        return isPackaged() || findOnPath("rserver").isPresent();
    }

    /// Returns the app setting that names the program, if one is needed. Carrel's service has another `PATH`.
    String commandSetting() {
        return findOnPath("rserver")
                .filter(_ -> !isPackaged())
                .map(program -> "command: [" + Json.tree(program.toString()) + "]\n")
                .orElse("");
    }

    boolean isServiceOn() throws IOException, InterruptedException {
        Optional<SystemService> service = SystemService.find(root, SERVICE);
        return service.isPresent()
                && (service.get().isRunning() || service.get().isEnabled());
    }

    void turnOffService(Consumer<String> progress) throws IOException, InterruptedException {
        Optional<SystemService> service = SystemService.find(root, SERVICE);
        if (service.isEmpty()) return;
        if (service.get().isRunning()) service.get().stop();
        if (!service.get().disable())
            progress.accept("To keep the service off after a reboot, run: update-rc.d " + SERVICE + " disable");
        // Each upgrade of Posit's package enables and starts the service.
        if (!service.get().mask()) progress.accept("Turn the service off again after each upgrade of RStudio Server.");
    }

    private boolean isPackaged() {
        return Files.isExecutable(root.resolve(PACKAGED_PROGRAM));
    }

    private Optional<Path> findOnPath(String program) {
        return Stream.of(searchPath.split(":", -1))
                .filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
