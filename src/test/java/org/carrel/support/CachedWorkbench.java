package org.carrel.support;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.Workbench;
import org.carrel.server.workbench.WorkbenchInstaller;

/// The real JupyterLab of the long scenarios, in the directory that the parameter `workbench` names.
public final class CachedWorkbench {
    private CachedWorkbench() {}

    /// Runs setup's installer, and returns the directory that contains `bin`. Later runs reuse the result.
    public static Path install() throws Exception {
        Path root = Files.createDirectories(Path.of(System.getProperty("carrel.workbench")));
        Workbench workbench = Workbench.ofMachine(root);
        var packages = new SystemPackages(new FakeApt(true), System.out::println);
        // Another scenario may be installing at the same time.
        try (FileChannel lock = FileChannel.open(root.resolve("lock"), CREATE, WRITE);
                FileLock _ = lock.lock()) {
            new WorkbenchInstaller(new InstallHost(root, System.getenv(), packages, System.out::println), workbench)
                    .installOrUpdate();
        }
        return workbench.directory().resolve("current").toRealPath();
    }
}
