package org.carrel.config;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cluster.trust.Role;

/// The last step of `carrel check` on a node that has received a revision. The node's own files were checked before,
/// possibly as root. This step checks the effective settings as Carrel's user.
final class RevisionCheck {
    private final Configuration own;
    private final SettingsCheck.MachineChecks checks;
    private final SettingsReport earlier;
    private final SettingsReport.Collector findings = new SettingsReport.Collector();

    RevisionCheck(Configuration own, SettingsCheck.MachineChecks checks, SettingsReport earlier) {
        this.own = own.withStartupFile();
        this.checks = checks;
        this.earlier = earlier;
    }

    /// @return the summary of the effective settings, or empty if no revision is in use
    Optional<String> run(Settings ownSettings, List<String> trialSummary) {
        // Errors in the file's shared settings do not stop the server, but they would stop `carrel apply`.
        findings.addAll(
                own.load(false, new SettingsReport.Collector()).report().without(SettingsReader::isAboutPlainHttp));
        SourcePosition where = SourcePosition.of(own.name());
        try {
            checks.dropPrivileges();
            for (Alert alert : NodeRevisions.alerts(new RevisionFiles(ownSettings).read(), new SettingsDigests(own)))
                findings.warning(where, alert.what() + "; " + alert.next());
            Configuration effective = new RevisionStartup(own, ownSettings).current();
            return effective.revision().flatMap(revision -> check(effective, revision, trialSummary));
        } catch (IOException unreadable) {
            findings.warning(where, "could not read the revision in use, so only this file was checked: " + unreadable);
            return Optional.empty();
        }
    }

    /// Returns all findings. A problem that the file and the revision share is listed once.
    SettingsReport report() {
        Set<String> seen =
                earlier.findings().stream().map(SettingsReport.Finding::message).collect(Collectors.toSet());
        return earlier.plus(findings.report().without(finding -> seen.contains(finding.message())));
    }

    private Optional<String> check(Configuration effective, Revision revision, List<String> trialSummary) {
        Configuration.Loaded loaded = effective.loadWithStartupFile();
        findings.addAll(loaded.report());
        if (!(loaded instanceof Configuration.Loaded.Usable(var settings, var _))) return Optional.empty();
        SourcePosition where = SourcePosition.of(revision.toString());
        findings.addAll(SettingsCheck.checkFiles(settings, effective));
        for (ProviderSettings provider : settings.signIn().providers())
            // PAM providers are local, and agents lack the secrets of the other providers.
            if (settings.node().roles().contains(Role.GATEWAY) && !(provider.mechanism() instanceof PamSettings))
                SettingsCheck.checkProvider(provider, where, checks, findings);
        for (SettingsSection<?> section : own.schema().sections())
            section.warnings(settings, checks).forEach(warning -> findings.warning(where, warning));
        return Optional.of("  uses " + revision + " of the cluster's settings and apps\n"
                + SettingsCheck.summary(settings, own.schema(), SettingsCheck.apps(settings, effective), trialSummary));
    }
}
