package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.trust.CertificateReview;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.config.ClusterSettings;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.config.SettingsEdit;
import org.carrel.server.host.ServiceAccount;

/// The changes that a set of answers requires on this machine.
/// @param settings the settings as they will be after the edit
/// @param progress receives the details of a running step
record SetupPlan(
        SetupAnswers answers, SettingsEdit edit, Settings settings, List<String> warnings, Consumer<String> progress) {
    /// One change, which must be safe to repeat.
    record Step(String title, Action action) {}

    /// The work of a step.
    @FunctionalInterface
    interface Action {
        void run() throws IOException, InterruptedException;
    }

    /// Validates the settings that the answers lead to, without saving them.
    static SetupPlan of(SetupAnswers answers, Configuration configuration, Consumer<String> progress)
            throws IOException {
        SettingsEdit edit = SettingsEdit.of(configuration.path(), answers.settings());
        Loaded loaded = edit.preview(configuration);
        if (!(loaded instanceof Loaded.Usable(var settings, var report)))
            throw new IOException(loaded.report().pretty() + "The settings would be invalid, so nothing was changed.");
        List<String> warnings = new ArrayList<>(
                report.findings().stream().map(SettingsReport.Finding::message).toList());
        if (answers.https() instanceof SetupAnswers.OwnFiles files) {
            var review = new CertificateReview(files.pair(), settings.http().certificateNames(), Instant.now());
            requireReplaceable(review, edit.file(), answers.host().stream().toList());
            warnings.addAll(review.warnings());
        }
        Path key = settings.cluster().key();
        if (Files.exists(key)) {
            requireFirstServer(key);
            if (!answers.cluster())
                throw new IOException("this machine already has a cluster key in " + key + "; use --cluster");
            warnings.add(SetupMessages.APPLY_WARNING);
            if (!edit.difference().isEmpty())
                warnings.add("afterwards, run `systemctl reload carrel` on each of the other nodes");
        }
        return new SetupPlan(answers, edit, settings, warnings, progress);
    }

    /// The server would keep its certificate, and setup would have overwritten the only files that have it.
    private static void requireReplaceable(CertificateReview review, Path settingsFile, List<String> hosts)
            throws IOException {
        ServerKey installed;
        try {
            installed = ServerKey.read(settingsFile.resolveSibling("tls.crt"), settingsFile.resolveSibling("tls.key"));
        } catch (ServerKey.UnusableException none) {
            return;
        }
        if (!review.mayReplace(installed, hosts))
            throw new IOException("the installed certificate is valid, and the new one is not, so nothing was changed: "
                    + String.join("; ", review.warnings()));
    }

    private static void requireFirstServer(Path key) throws IOException {
        if (!ClusterKey.open(key).canSign())
            throw new IOException("this machine has joined a cluster; change the settings on the first server");
    }

    List<Step> steps(LocalServer server) {
        List<Step> steps = new ArrayList<>();
        if (answers.https() instanceof SetupAnswers.OwnFiles files)
            steps.add(new Step(
                    "Copy the certificate and its key to " + edit.file().getParent(), () -> copy(files)));
        Path users = settings.signIn().usersFile();
        if (!Files.exists(users))
            steps.add(new Step("Create " + users, () -> AdministratorFiles.write(users, new byte[0], "rw-r-----")));
        if (!edit.difference().isEmpty())
            steps.add(new Step("Save the settings, and keep a copy of the previous file", () -> report(edit.save())));
        ClusterSettings cluster = settings.cluster();
        if (answers.cluster() && !Files.exists(cluster.key()))
            steps.add(new Step(
                    "Create the cluster key in " + cluster.key(),
                    () -> ClusterKey.create(
                            cluster.key(), new ClusterName(cluster.name()), settings.defaults(), Instant.now())));
        steps.add(new Step("Start Carrel with these settings", server::reload));
        if (answers.cluster()) steps.add(new Step("Apply the settings and apps to the cluster", server::apply));
        if (answers.https() instanceof SetupAnswers.Automatic)
            steps.add(new Step("Wait for the certificate", server::awaitCertificate));
        return steps;
    }

    /// Carrel uses copies, because the originals may need a password or root privileges.
    private void copy(SetupAnswers.OwnFiles files) throws IOException {
        Path certificate = edit.file().resolveSibling("tls.crt");
        Path key = edit.file().resolveSibling("tls.key");
        report(AdministratorFiles.write(key, files.pair().keyPem(), "rw-------"));
        report(AdministratorFiles.write(certificate, files.pair().chainPem(), "rw-------"));
        for (Path file : List.of(certificate, key))
            ServiceAccount.ofThisMachine().grantReadAccess(file);
        progress.accept("To renew the certificate, replace " + certificate + " and " + key
                + (answers.cluster() ? ", and run `carrel apply`" : ""));
    }

    private void report(Optional<Path> copy) {
        copy.ifPresent(file -> progress.accept("The previous file is now " + file));
    }
}
