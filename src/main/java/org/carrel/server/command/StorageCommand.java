package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.base.Alert;
import org.carrel.cli.CommandEnvironment;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.launch.UserHomes;
import org.carrel.launch.root.homes.FolderStorage;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.root.homes.WrongOwners;
import org.carrel.launch.root.host.Directories;
import org.carrel.server.FeatureSet;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.Privileges;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel storage`, which checks the homes directory, moves it, accepts new storage and repairs owners.
@Command(
        name = "storage",
        description = {
            "Check that this node's homes and group folders are on the storage that it used before, and are owned by"
                    + " their users. The exit status is 1 if they are not, for example because a file system is not mounted.",
            "If you have replaced the storage on purpose, use --accept on each node. Carrel can keep running."
        },
        footer = {
            "",
            "Example:",
            "  sudo carrel storage",
            "  sudo carrel storage --accept",
            "  sudo carrel storage --move-to /srv/homes"
        })
public final class StorageCommand implements Callable<Integer> {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Settings file (default: carrel.yaml in the standard location).")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--accept", description = "Use the directory as it is now, after asking for confirmation.")
    private boolean accept;

    @Option(names = "--repair", description = "Give homes that belong to the wrong uid back to their users.")
    private boolean repair;

    @Option(
            names = "--move-to",
            paramLabel = "DIR",
            description = "Move the homes to shared storage, and set homes.shared. Carrel must be stopped.")
    private Optional<Path> target = Optional.empty();

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    private final FeatureSet features;

    public StorageCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (target.isPresent() && (accept || repair))
            throw new IOException("--move-to cannot be combined with --accept or --repair");
        Configuration configuration = features.configuration(file);
        if (!(configuration.load() instanceof Loaded.Usable usable))
            throw new IOException("the settings file has errors; run `carrel check` to list them");
        Directories directories = PrivilegedStartup.directories(usable.settings());
        requireOwnerOf(directories.sessions());
        if (target.isPresent()) {
            new StorageMove(
                            features,
                            configuration.path(),
                            usable.settings(),
                            target.get().toAbsolutePath().normalize())
                    .run(yes);
            return 0;
        }
        HomesStorage storage = new HomesStorage(directories);
        Optional<String> problem = storage.problem();
        if (problem.isPresent()) {
            if (!accept) throw new IOException(problem.get() + "; " + UserHomes.STORAGE_ADVICE);
            System.out.println("Warning: " + problem.get() + ".");
            String question = "Users whose files are not in this directory will get empty homes. Use it anyway? [y/N] ";
            if (!yes && !CommandEnvironment.ofThisProcess(List::of).confirm(question))
                throw new IOException("nothing was changed because the new storage was not"
                        + " confirmed; use --yes to skip the confirmation");
            storage.accept();
        }
        if (Privileges.isRoot()) checkOwners(new WrongOwners(directories, PrivilegedStartup.uids(usable.settings())));
        checkFolders(new FolderStorage(directories.homes()));
        System.out.println("This node uses the home directories in " + directories.homes() + ".");
        return 0;
    }

    private void checkFolders(FolderStorage folders) throws IOException, InterruptedException {
        List<String> refused = new ArrayList<>();
        for (var problem : folders.problems().entrySet()) {
            String question = problem.getValue() + ". Continue without the files that the group folder had? [y/N] ";
            if (accept && (yes || CommandEnvironment.ofThisProcess(List::of).confirm(question))) {
                folders.accept(problem.getKey());
                System.out.println(
                        "Accepted the group folder " + problem.getKey().name() + " as it is now.");
            } else refused.add(problem.getValue());
        }
        if (!refused.isEmpty())
            throw new IOException("some group folders are not available: " + String.join(", ", refused) + "; "
                    + (accept
                            ? "accepting them was not confirmed; use --yes to skip the confirmation"
                            : UserHomes.FOLDER_ADVICE));
    }

    private void checkOwners(WrongOwners owners) throws IOException, InterruptedException {
        if (repair)
            for (Path directory : owners.repair()) System.out.println("Corrected the owner of " + directory + ".");
        Optional<Alert> problem = owners.problem();
        if (problem.isPresent())
            throw new IOException(problem.get().what() + "; " + problem.get().next());
    }

    /// Another user could not read the identity, or would create files that Carrel cannot read.
    private static void requireOwnerOf(Path directory) throws IOException {
        if (Files.exists(directory) && (int) Files.getAttribute(directory, "unix:uid") != Privileges.uid())
            throw new IOException("run this command as " + Files.getOwner(directory) + ", the user that starts Carrel");
    }
}
