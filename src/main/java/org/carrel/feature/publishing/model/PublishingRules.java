package org.carrel.feature.publishing.model;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// The settings for published apps.
/// @param publishers the users who may publish, in addition to administrators
/// @param visitors the visitor limit of each public app, or empty if owners may not make apps public
/// @param sizeBytes the maximum size of a bundle, packed or unpacked, and of each installed package
/// @param contentKeys whether published content gets an API key
public record PublishingRules(
        Audience publishers,
        Optional<Visitors> visitors,
        Sessions sessions,
        long sizeBytes,
        Builds builds,
        ApiRules apis,
        boolean contentKeys) {
    /// @param demand the resources to reserve for each session
    /// @param guaranteesMemory whether the administrator set the memory of `demand` explicitly
    /// @param memoryLimit the memory limit of a session; see `Launching`
    /// @param maxMemory the highest memory limit that an owner can set; see [SessionMemory]
    /// @param startTimeout the start timeout of a session, which also applies to the test start of a new version
    public record Sessions(
            Resources demand,
            boolean guaranteesMemory,
            Optional<Long> memoryLimit,
            Optional<Long> maxMemory,
            Duration startTimeout) {}

    /// @param timeout the time limit for a deployment, and separately for its wait
    /// @param memoryBytes the memory limit for each build step
    /// @param cran an R repository to use instead of the repositories that bundles name
    /// @param pypi a Python package index to use instead of the indexes that bundles name
    public record Builds(Duration timeout, long memoryBytes, Optional<String> cran, Optional<String> pypi) {}

    /// The highest allowed value of `sizeBytes`.
    public static final long MAX_SIZE_BYTES = 64L << 30;

    public static final PublishingRules DEFAULT = new PublishingRules(
            new Audience(Set.of(), Set.of("publishers")),
            Optional.empty(),
            new Sessions(
                    new Resources(50, 1L << 30), false, Optional.empty(), Optional.empty(), App.DEFAULT_START_TIMEOUT),
            2L << 30,
            new Builds(Duration.ofHours(1), 4L << 30, Optional.empty(), Optional.empty()),
            ApiRules.DEFAULT,
            true);

    public PublishingRules withPublisher(UserId user) {
        Set<UserId> users = new HashSet<>(publishers.users());
        users.add(user);
        return new PublishingRules(
                new Audience(users, publishers.groups()), visitors, sessions, sizeBytes, builds, apis, contentKeys);
    }

    public boolean mayPublish(Principal principal) {
        return principal.user() instanceof UserId
                && (principal.groups().contains(Audience.ADMINISTRATORS) || publishers.names(principal));
    }
}
