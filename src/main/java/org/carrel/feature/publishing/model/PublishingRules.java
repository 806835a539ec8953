package org.carrel.feature.publishing.model;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// What the settings say of published apps.
/// @param publishers   who may publish, beside administrators
/// @param demand       what a session is counted with
/// @param memoryLimit  as in `Launching`
/// @param startTimeout of a session, and so of the trial of a new version
/// @param sizeBytes    of a bundle, packed and unpacked, and of each installed package
/// @param buildTimeout of one deployment, with its wait in line
/// @param buildMemoryBytes of each step of a build
/// @param cran         the repository that stands in the place of all that bundles name; empty: theirs
/// @param pypi         the same for Python
public record PublishingRules(
        Audience publishers,
        Resources demand,
        Optional<Long> memoryLimit,
        Duration startTimeout,
        long sizeBytes,
        Duration buildTimeout,
        long buildMemoryBytes,
        Optional<String> cran,
        Optional<String> pypi) {

    /// the highest `sizeBytes`
    public static final long SIZE_MOST = 64L << 30;

    public static final PublishingRules USUAL = new PublishingRules(
            new Audience(Set.of(), Set.of("publishers")),
            new Resources(50, 1L << 30),
            Optional.empty(),
            App.DEFAULT_START_TIMEOUT,
            2L << 30,
            Duration.ofHours(1),
            4L << 30,
            Optional.empty(),
            Optional.empty());

    public PublishingRules alsoFor(UserId user) {
        Set<UserId> users = new HashSet<>(publishers.users());
        users.add(user);
        return new PublishingRules(
                new Audience(users, publishers.groups()),
                demand,
                memoryLimit,
                startTimeout,
                sizeBytes,
                buildTimeout,
                buildMemoryBytes,
                cran,
                pypi);
    }

    public boolean mayPublish(Principal who) {
        return who.user() instanceof UserId
                && (who.groups().contains(Audience.ADMINISTRATORS) || publishers.names(who));
    }
}
