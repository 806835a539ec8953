package org.carrel.feature.publishing;

import java.util.Optional;
import org.carrel.config.OutdatedSettings;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.PublishingReader;
import org.carrel.server.NodeContext;

/// Applies the rights that a revision takes away, although the section `publishing` otherwise needs a restart.
/// @param applied the rules of a revision that arrived after the start
record RevisedRules(OutdatedSettings outdated, Optional<PublishingRules> applied) {
    static RevisedRules of(NodeContext node) {
        return new RevisedRules(
                node.apps.configured.outdated(),
                node.revisions.appliedSinceStart().map(it -> it.of(PublishingReader.SECTION)));
    }

    boolean mayStillPublish(Principal who) {
        if (isOutdated("users") || isOutdated("groups")) return Audience.UNDECIDED.includes(who);
        return applied.map(rules -> rules.mayPublish(who)).orElse(true);
    }

    boolean stillAllowsVisitors() {
        return !isOutdated("visitors")
                && applied.map(rules -> rules.visitors().isPresent()).orElse(true);
    }

    boolean stillAllowsContentKeys() {
        return !isOutdated("content-keys")
                && applied.map(PublishingRules::contentKeys).orElse(true);
    }

    private boolean isOutdated(String key) {
        return outdated.covers("publishing." + key);
    }
}
