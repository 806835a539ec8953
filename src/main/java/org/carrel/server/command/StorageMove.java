package org.carrel.server.command;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.file.MountPoints;
import org.carrel.base.file.WriteFault;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.config.SettingsEdit;
import org.carrel.domain.machine.NodeName;
import org.carrel.launch.admin.SharedHomesCopy;
import org.carrel.launch.root.files.StorageTrial;
import org.carrel.server.FeatureSet;
import org.carrel.server.HomeNodes;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.lifecycle.StartupChecks;

/// Implements `carrel storage --move-to`, which copies the homes to shared storage and sets `homes.shared`.
/// @param file the settings file
record StorageMove(FeatureSet features, Path file, Settings settings, Path target) {
    /// @param isConfirmed whether to skip the question
    void run(boolean isConfirmed) throws IOException, InterruptedException {
        Optional<Path> other = settings.storage().sharedHomes().filter(it -> !it.equals(target));
        if (other.isPresent())
            throw new IOException(
                    "homes.shared is already " + other.get() + "; only the homes in the state directory can be moved");
        SharedHomesCopy copy = new SharedHomesCopy(PrivilegedStartup.directories(settings), target);
        if (Files.notExists(copy.source()))
            throw new IOException("this node has no home directories yet; just set homes.shared");
        // The lock also keeps Carrel from starting during the copy.
        try (FileChannel _ = StartupChecks.tryLock(StateDirectory.AGENT.in(settings))
                .orElseThrow(
                        () -> new IOException("Carrel is running; stop all sessions and then Carrel, and try again"))) {
            SettingsEdit edit = SettingsEdit.of(file, Map.of("homes.shared", Json.tree(target.toString())));
            if (edit.preview(features.configuration(Optional.of(file)))
                    instanceof Configuration.Loaded.Unusable unusable)
                throw new IOException("the settings would be invalid with homes.shared:\n"
                        + unusable.report().pretty());
            if (copy.isDone()) {
                save(edit);
                System.out.println(
                        "This node already uses " + target + ", so nothing was copied. homes.shared is set.");
                return;
            }
            copyFiles(copy, isConfirmed);
            save(edit);
        }
        System.out.println("Moved the home directories to " + target + ", and set homes.shared in " + file + ".");
        System.out.println("Start Carrel. The originals stay in " + copy.source() + " until you delete them.");
    }

    private void copyFiles(SharedHomesCopy copy, boolean isConfirmed) throws IOException, InterruptedException {
        copy.check();
        if (Privileges.isRoot()) tryTarget();
        printWarnings(copy.source());
        String question = "Move the home directories to " + target + "? [y/N] ";
        if (!isConfirmed && !CommandEnvironment.ofThisProcess(List::of).confirm(question))
            throw new IOException(
                    "nothing was moved because the move was not confirmed; use --yes to skip the confirmation");
        System.out.println("Copying and verifying the files...");
        if (!copy.run()) System.out.println("Warning: " + target + " did not accept all ACLs and extended attributes.");
    }

    private void tryTarget() throws IOException, InterruptedException {
        Optional<StorageTrial.Failure> failure = StorageTrial.run(target);
        if (failure.isEmpty()) return;
        if (!failure.get().affectsOnlyGroupFolders())
            throw new IOException(failure.get().message());
        System.out.println("Warning: " + failure.get().message() + ".");
    }

    private void printWarnings(Path source) throws IOException {
        Path mount = MountPoints.containing(target);
        if (mount.getParent() == null || mount.equals(MountPoints.containing(source)))
            System.out.println("Warning: " + target + " is on this machine's file system " + mount
                    + ". If it is a mount point, mount it first.");
        for (HomeNodes homes : features.implementing(HomeNodes.class))
            for (NodeName node : homes.otherHomeNodes(settings))
                System.out.println("Warning: users whose files are on " + node + " will get empty homes. To keep their"
                        + " files, first bring them to this node with `carrel home move`.");
    }

    private void save(SettingsEdit edit) throws IOException {
        try {
            if (!edit.difference().isEmpty()) edit.save();
        } catch (IOException failed) {
            throw new IOException(
                    "the home directories were moved, but the settings could not be saved ("
                            + WriteFault.describe(failed) + "); set homes.shared to " + target
                            + " before you start Carrel",
                    failed);
        }
    }
}
