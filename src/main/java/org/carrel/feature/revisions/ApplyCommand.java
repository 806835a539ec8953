package org.carrel.feature.revisions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiException;
import org.carrel.api.RevisionStatus;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.config.Configuration;
import org.carrel.config.SettingsExport;
import org.carrel.config.SettingsSplit;
import org.carrel.server.FeatureSet;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel apply`. The command reads the files itself, because only root may be able to read the secrets.
@Command(
        name = "apply",
        description = {
            "Distribute this machine's settings and apps to all nodes.",
            "The command checks the files, shows the changes, and creates a numbered revision."
                    + " Run it as root or as Carrel's user, on a gateway that has the cluster's private key."
        },
        footer = {"", "Example:", "  carrel apply --dry-run", "  carrel apply --yes", "  carrel apply --rollback"})
final class ApplyCommand extends ApiCommand {
    private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(1);
    private static final String PREVIOUS = "0";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Settings file (default: carrel.yaml in the standard location).")
    Optional<Path> file = Optional.empty();

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    boolean yes;

    @Option(names = "--dry-run", description = "Show the changes without applying them.")
    boolean dryRun;

    @Option(
            names = "--force",
            description = "Apply these files even though the current revision came from another node.")
    boolean force;

    @ArgGroup
    Action action = new Action();

    /// These options are mutually exclusive.
    static final class Action {
        @Option(
                names = "--rollback",
                arity = "0..1",
                fallbackValue = PREVIOUS,
                paramLabel = "NUMBER",
                description = "Return to the previous revision, or to the revision NUMBER.")
        Optional<Integer> rollback = Optional.empty();

        @Option(names = "--list", description = "List the revisions, and the status of each node.")
        boolean list;

        @Option(
                names = "--export",
                paramLabel = "DIR",
                description = "Write the current revision's files to a new directory.")
        Optional<Path> export = Optional.empty();

        @Option(names = "--detach", description = "Make every node use its own files again.")
        boolean detach;
    }

    private final FeatureSet features;

    ApplyCommand(FeatureSet features) {
        this.features = features;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, CommandException {
        RevisionClient client = new RevisionClient(server.localClient(environment(), "carrel apply"));
        RevisionOverview overview = client.overview();
        if (action.list) return list(overview).code();
        if (overview.obstacle() != null)
            throw new CommandException(
                    ExitCode.FAILED, "Could not run the command: " + Formatting.clean(overview.obstacle()) + ".");
        if (action.export.isPresent())
            return export(client, overview.history(), action.export.get()).code();
        if (action.rollback.isPresent())
            return rollBack(client, overview.history()).code();
        if (action.detach) return detach(client, overview.history()).code();
        return applyFiles(client, overview).code();
    }

    private ExitCode applyFiles(RevisionClient client, RevisionOverview overview)
            throws IOException, InterruptedException, CommandException {
        Configuration configuration = features.configuration(file);
        SettingsSplit split = SettingsSplit.of(configuration);
        split.report().lines().forEach(line -> printlnError(Formatting.clean(line)));
        if (split.report().hasErrors())
            throw new CommandException(ExitCode.FAILED, "Nothing was applied, because the files have errors.");
        Draft draft = Draft.read(split, this::warn);
        RevisionHistory history = overview.history();
        RevisionStatus self = overview.nodes().getFirst();
        Optional<Snapshot> current = currentSnapshot(client, history);
        boolean isUnchanged = current.equals(Optional.of(draft.snapshot()));
        if (isUnchanged && history.conflicts().isEmpty()) {
            say("Nothing has changed since revision "
                    + history.current().orElseThrow().number() + ".");
            return dryRun ? ExitCode.OK : await(client, history.current().orElseThrow());
        }
        showChanges(current, draft.snapshot());
        if (!isUnchanged && history.currentContent().isPresent())
            checkUpToDate(history.current().orElseThrow(), self.node(), configuration.path());
        if (!confirm()) return ExitCode.OK;
        AppIndex stored = current.filter(_ -> self.state().equals(RevisionStatus.ACTIVE))
                .orElse(Snapshot.EMPTY)
                .apps();
        return submit(client, new ApplyRequest(history.currentId(), draft.upload(client, stored), null));
    }

    /// Carrel never rewrites a node's own files, so they lack whatever was applied from another node.
    private void checkUpToDate(SignedManifest current, String node, Path settings)
            throws IOException, CommandException {
        String source = current.manifest().source();
        if (source.equals(node)
                || Files.exists(settings) && Files.readString(settings).contains(current.id())) return;
        warn("revision " + current.number() + " came from " + source
                + ", so this machine's files may be older, and applying them may undo changes."
                + " To get the current files, run: carrel apply --export DIR");
        if (!force && !dryRun)
            throw new CommandException(
                    ExitCode.FAILED, "Nothing was applied. To apply these files anyway, add --force.");
    }

    private ExitCode rollBack(RevisionClient client, RevisionHistory history)
            throws IOException, InterruptedException, CommandException {
        RevisionManifest target = history.rollbackTarget(
                        action.rollback.filter(it -> !it.toString().equals(PREVIOUS)))
                .orElseThrow(() -> new CommandException(
                        ExitCode.NOT_FOUND,
                        "The revision to return to was not found. To list the revisions, use --list."
                                + " To return to each node's own files, use --detach."))
                .manifest();
        say("Rolling back to revision " + target.number() + " (" + target.describe() + ").");
        if (target.content().isPresent())
            showChanges(currentSnapshot(client, history), client.snapshot(target.content()));
        return confirm() ? submit(client, new ApplyRequest(history.currentId(), null, target.number())) : ExitCode.OK;
    }

    private ExitCode detach(RevisionClient client, RevisionHistory history)
            throws IOException, InterruptedException, CommandException {
        say("Every node will use its own settings file and apps directory. Copy the current files to all nodes first.");
        return confirm() ? submit(client, new ApplyRequest(history.currentId(), null, null)) : ExitCode.OK;
    }

    private ExitCode export(RevisionClient client, RevisionHistory history, Path directory)
            throws IOException, CommandException {
        if (history.currentContent().isEmpty())
            throw new CommandException(
                    ExitCode.NOT_FOUND, "There is nothing to export, because the nodes use their own files.");
        if (dryRun) throw new CommandException(ExitCode.USAGE, "--export cannot be combined with --dry-run.");
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS))
            throw new CommandException(ExitCode.USAGE, directory + " already exists. Specify a new directory.");
        SignedManifest current = history.current().orElseThrow();
        Snapshot snapshot = client.snapshot(history.currentContent());
        Configuration configuration = features.configuration(file);
        SettingsExport.write(
                snapshot.settings(),
                configuration,
                "Based on revision " + current.number() + " (" + current.id() + "). `carrel apply` reads this line.",
                directory);
        client.exportApps(snapshot.apps(), directory.resolve("apps"));
        say("Exported revision " + current.number() + " to " + directory + ". Review the files, and then copy them to "
                + configuration.path().getParent() + ".");
        return ExitCode.OK;
    }

    private ExitCode list(RevisionOverview overview) {
        RevisionHistory history = overview.history();
        List<ListedRevision> revisions = history.revisions().stream()
                .map(it -> ListedRevision.of(it, history))
                .toList();
        if (server.json) printJson(Map.of("items", revisions, "nodes", overview.nodes()));
        else if (revisions.isEmpty()) say("No revision has been applied. Each node uses its own files.");
        else {
            printTable(
                    List.of("REVISION", "STATE", "APPLIED", "NODE", "CONTENT"),
                    revisions.stream().map(it -> it.row(now())).toList());
            say("");
            new Rollout(revisions.getFirst().number(), overview.nodes()).lines().forEach(this::say);
        }
        return ExitCode.OK;
    }

    /// If the only node with the current files is lost, it must still be possible to replace the revision.
    private Optional<Snapshot> currentSnapshot(RevisionClient client, RevisionHistory history) throws IOException {
        if (history.currentContent().isEmpty()) return Optional.empty();
        try {
            return Optional.of(client.snapshot(history.currentContent()));
        } catch (ApiException unavailable) {
            warn("could not compare with the current revision: " + unavailable.getMessage());
            return Optional.empty();
        }
    }

    private void showChanges(Optional<Snapshot> before, Snapshot after) {
        List<String> changes = after.differenceFrom(before.orElse(Snapshot.EMPTY));
        say(changes.isEmpty() ? "No setting or app has a new value." : "Changes:");
        changes.forEach(line -> say("  " + line));
        if (before.isEmpty()) say("All nodes will use these settings and apps instead of their own.");
        before.map(it -> after.settings().restartKeys(it.settings(), features.schema()))
                .filter(keys -> !keys.isEmpty())
                .ifPresent(keys -> say("These changes need a restart: " + String.join(", ", keys)));
    }

    /// @return false in a dry run
    private boolean confirm() throws CommandException {
        if (dryRun) {
            say("Nothing was applied, because this is a dry run.");
            return false;
        }
        if (yes || environment().confirm("Apply to all nodes? [y/N] ")) return true;
        throw new CommandException(ExitCode.FAILED, "Nothing was applied. To apply without confirmation, add --yes.");
    }

    private ExitCode submit(RevisionClient client, ApplyRequest request)
            throws IOException, InterruptedException, CommandException {
        SignedManifest revision = client.apply(request);
        say("Created revision " + revision.number() + ". Waiting for the nodes.");
        return await(client, revision);
    }

    private ExitCode await(RevisionClient client, SignedManifest revision)
            throws IOException, InterruptedException, CommandException {
        Rollout rollout = Rollout.await(revision, client::overview, WAIT_TIMEOUT);
        if (server.json) printJson(rollout);
        else rollout.lines().forEach(line -> say("  " + line));
        return rollout.exit();
    }

    private void say(String line) {
        (server.json ? environment().err() : environment().out()).println(Formatting.clean(line));
    }

    private void warn(String message) {
        printlnError("warning: " + Formatting.clean(message));
    }
}
