package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.base.Alert;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class ContentHostAlertsTest {
    @Test
    void the_content_host_is_suspended_until_the_last_gateway_is_upgraded() {
        FakeAgent views = FakeAgent.withApps();
        ContentHostAlerts alerts = new ContentHostAlerts(views, "r-editors.lab.example");

        views.putMember(TestMembers.withVersion(2, "0.17.0"));
        assertThat(alerts.isSuspended()).isTrue();
        assertThat(alerts.activeAlerts().stream().map(Alert::what).toList())
                .singleElement()
                .asString()
                .contains("path mode instead of the content host r-editors.lab.example");

        views.putMember(TestMembers.withVersion(2, "0.18.0"));
        assertThat(alerts.isSuspended()).isFalse();
        assertThat(alerts.activeAlerts()).isEmpty();
    }
}
