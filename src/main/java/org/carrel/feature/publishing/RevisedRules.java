package org.carrel.feature.publishing;

import java.util.Optional;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.PublishingReader;
import org.carrel.server.NodeContext;

/// Applies the rights that a revision takes away, although the section `publishing` otherwise needs a restart.
record RevisedRules(NodeContext node) {
    boolean mayStillPublish(Principal who) {
        if (isOutdated("users") || isOutdated("groups")) return Audience.UNDECIDED.includes(who);
        return applied().map(rules -> rules.mayPublish(who)).orElse(true);
    }

    boolean stillAllowsVisitors() {
        return !isOutdated("visitors")
                && applied().map(rules -> rules.visitors().isPresent()).orElse(true);
    }

    private boolean isOutdated(String key) {
        return node.apps.configured.outdated().covers("publishing." + key);
    }

    private Optional<PublishingRules> applied() {
        return node.revisions.appliedSinceStart().map(it -> it.of(PublishingReader.SECTION));
    }
}
