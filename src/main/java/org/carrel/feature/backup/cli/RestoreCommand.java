package org.carrel.feature.backup.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.carrel.cli.CommandEnvironment;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.backup.service.BackupArchive.Checked;
import org.carrel.feature.backup.service.BackupArchive.NodeEntry;
import org.carrel.feature.backup.service.HomeRestore;
import org.carrel.feature.backup.service.NodeRestore;
import org.carrel.server.FeatureSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel restore`, which restores one node from a backup.
@Command(
        name = "restore",
        description = {
            "Restore a node on this machine from a file written by `carrel backup`.",
            "The whole backup is verified first. If the backup is damaged, nothing is changed. If an"
                    + " existing file differs from the backup, the existing file is kept under a new name."
        },
        footer = {"", "Example:", "  sudo carrel restore lab.age --list", "  sudo carrel restore lab.age --node n2"})
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "Backup file written by `carrel backup`.")
    private Path file = Path.of("");

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "Name of the backed-up node to restore on this machine.")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--also",
            paramLabel = "NAME",
            description = "Also restore another node's home directories and usage ledger onto this machine. Use"
                    + " this option if you do not plan to restore that node separately. Can be repeated.")
    private List<String> additionalNodes = List.of();

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Private key file from `age-keygen`. Required if the backup was made with --recipient.")
    private Optional<Path> key = Optional.empty();

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Read the passphrase from this file instead of prompting for it.")
    private Optional<Path> passphrase = Optional.empty();

    @Option(
            names = "--keep-settings",
            description = "Keep this machine's settings file instead of restoring the one in the backup. Use"
                    + " this option if you had to edit the settings to make them work on this machine."
                    + " Files on read-only mounts, such as those of the Helm chart, are kept too.")
    private boolean keepSettings;

    @Option(names = "--list", description = "Verify the backup and list its contents without changing anything.")
    private boolean list;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    private final FeatureSet features;

    public RestoreCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        CommandEnvironment environment = CommandEnvironment.ofThisProcess(List::of);
        try (BackupFile backup = BackupFile.open(file, key, passphrase, environment)) {
            return restore(backup, environment);
        }
    }

    private int restore(BackupFile backup, CommandEnvironment environment) throws IOException, InterruptedException {
        Checked archive = backup.verify();
        if (list) {
            BackupFile.describe(archive, environment.out());
            archive.end().missing().forEach(what -> environment.out().println("missing: " + what));
            return 0;
        }
        NodeEntry node = findNode(name, archive.manifest().nodes());
        Set<NodeName> also = new HashSet<>();
        for (String other : additionalNodes)
            also.add(new NodeName(
                    findNode(Optional.of(other), archive.manifest().nodes()).name()));
        NodeRestore.requireStopped(node);
        String question = "Restore node " + node.name() + " on this machine from the backup dated "
                + archive.manifest().made() + "? [y/N] ";
        if (!yes && !environment.confirm(question))
            throw new IOException("nothing was restored because the restore was not"
                    + " confirmed; use --yes to skip the confirmation");
        try (NodeRestore restore = new NodeRestore(archive, node, also, keepSettings, features)) {
            report(restore.run(backup::fromStart), node);
        }
        archive.end().missing().forEach(what -> System.out.println("Missing from the backup: " + what));
        return 0;
    }

    private static void report(NodeRestore.Result result, NodeEntry node) {
        HomeRestore.Result homes = result.homes();
        System.out.println("Restored node " + node.name() + " on this machine, with the files of " + homes.restored()
                + " users and services.");
        if (homes.kept() > 0)
            System.out.println(homes.kept() + " home directories were not restored, because they already exist on"
                    + " this machine and might be in use. To restore them, start Carrel, stop all sessions, stop Carrel,"
                    + " and restore again.");
        for (HomeRestore.SetAside directory : homes.setAside())
            System.out.println("Set aside as "
                    + result.homesDirectory().resolve(".aside." + directory.owner() + ".TIME") + ": "
                    + directory
                            .from()
                            .map(from -> "the directory from node " + from
                                    + ", which was not the user's active home directory.")
                            .orElse("the directory that was on this machine before the restore."));
        for (Path directory : result.formerState())
            System.out.println(
                    "Set aside as " + directory + ": the records that were on this machine before the restore.");
        if (result.files().replaced() > 0)
            System.out.println(result.files().replaced()
                    + " existing files were replaced. The old versions were kept with the suffix " + result.suffix()
                    + ".");
        for (Path link : result.files().refused())
            System.out.println("The files under " + link + " were not restored, because it is a symbolic link that"
                    + " belongs to another user. Remove the link, or make root its owner with `chown -h`, and"
                    + " restore again.");
        for (Path file : result.readOnlyFiles())
            System.out.println(file + " was not restored, because it is on a read-only mount.");
        if (result.hasOtherKey())
            System.out.println(
                    "Warning: this machine has a different cluster key than the backup, and the key was kept."
                            + " Before you start Carrel, replace it with the files in the backup's key.tar.");
        if (!result.name().value().equals(node.name()))
            System.out.println("Warning: this machine would start as node " + result.name() + ", not as " + node.name()
                    + ". Before you start Carrel, set `node: {name: " + node.name() + "}` in " + node.settings() + ".");
        System.out.println("Next: check the addresses in " + node.settings()
                + ", and install R and any other software that the apps need. Then start"
                + " Carrel with `systemctl start carrel` or with: carrel up --config " + node.settings());
    }

    private static NodeEntry findNode(Optional<String> name, List<NodeEntry> nodes) {
        String names = nodes.stream().map(NodeEntry::name).collect(Collectors.joining(", "));
        if (name.isEmpty() && nodes.size() == 1) return nodes.getFirst();
        if (name.isEmpty())
            throw new IllegalArgumentException(
                    "the backup contains several nodes; use --node to choose one of them: " + names);
        return nodes.stream()
                .filter(node -> node.name().equals(name.get()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the backup has no node named " + name.get() + "; it contains: " + names));
    }
}
