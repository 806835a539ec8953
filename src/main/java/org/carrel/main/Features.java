package org.carrel.main;

import org.carrel.server.FeatureSet;

/// The list of Carrel's optional features. To build Carrel without a feature, delete its folder and its line here.
public final class Features {
    /// Features open in this order. Each feature can use what the earlier features provide.
    public static final FeatureSet ALL = new FeatureSet(
            new org.carrel.feature.usage.UsageFeature(),
            new org.carrel.feature.load.LoadFeature(),
            new org.carrel.feature.users.UsersFeature(),
            new org.carrel.feature.publishing.PublishingFeature(),
            new org.carrel.feature.environments.EnvironmentsFeature(),
            new org.carrel.feature.courses.CoursesFeature(),
            new org.carrel.feature.homes.HomesFeature(),
            new org.carrel.feature.files.FilesFeature(),
            new org.carrel.feature.secrets.SecretsFeature(),
            new org.carrel.feature.jobs.JobsFeature(),
            new org.carrel.feature.notices.NoticesFeature(),
            new org.carrel.feature.folders.FoldersFeature(),
            new org.carrel.feature.quotas.QuotasFeature(),
            new org.carrel.feature.revisions.RevisionsFeature(),
            new org.carrel.feature.branches.BranchesFeature(),
            new org.carrel.feature.backup.BackupFeature(),
            new org.carrel.feature.acme.AcmeFeature(),
            new org.carrel.feature.fronts.FrontsFeature(),
            new org.carrel.feature.pools.PoolsFeature(),
            new org.carrel.feature.slurm.SlurmFeature(),
            new org.carrel.feature.kubernetes.KubernetesFeature(),
            new org.carrel.feature.setup.SetupFeature(),
            new org.carrel.feature.compat.CompatibilityFeature(),
            new org.carrel.feature.alerts.AlertsFeature());

    private Features() {}
}
