package org.carrel.feature.publishing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.config.OutdatedSettings;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishingRules;
import org.junit.jupiter.api.Test;

class RevisedRulesTest {
    private static final Principal ADA = new Principal(new UserId("ada"), Set.of("lab"), Set.of());
    private static final Principal PUBLISHER = new Principal(new UserId("ben"), Set.of("publishers"), Set.of());
    private static final Principal ADMIN = new Principal(new UserId("root"), Set.of("admin"), Set.of());
    private static final List<Principal> ALL = List.of(ADA, PUBLISHER, ADMIN);

    @Test
    void an_applied_revision_takes_rights_away_without_a_restart() {
        RevisedRules rules = new RevisedRules(OutdatedSettings.NONE, Optional.of(PublishingRules.DEFAULT));
        assertThat(ALL).filteredOn(rules::mayStillPublish).containsExactly(PUBLISHER, ADMIN);
        assertThat(rules.stillAllowsVisitors()).isFalse();
    }

    @Test
    void a_missed_revision_suspends_only_the_rights_that_it_changes() {
        for (String key : List.of("publishing.users", "publishing.groups")) {
            assertThat(ALL).filteredOn(missing(key)::mayStillPublish).containsExactly(ADMIN);
            assertThat(missing(key).stillAllowsVisitors()).isTrue();
        }
        assertThat(ALL).allMatch(missing("publishing.visitors")::mayStillPublish);
        assertThat(missing("publishing.visitors").stillAllowsVisitors()).isFalse();
    }

    private static RevisedRules missing(String key) {
        return new RevisedRules(new OutdatedSettings(Set.of(key)), Optional.empty());
    }
}
