package org.carrel.feature.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.carrel.config.SettingsFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NotifySettingsTest {
    @TempDir
    Path directory;

    @Test
    void the_webhook_of_an_upgraded_installation_gets_alerts_only_on_request() throws Exception {
        assertThat(getsAlerts("0.10", "")).isFalse();
        assertThat(getsAlerts("0.10", ", webhook-alerts: true")).isTrue();
        assertThat(getsAlerts("0.11", "")).isTrue();
        assertThat(getsAlerts("0.11", ", webhook-alerts: false")).isFalse();
    }

    private boolean getsAlerts(String defaults, String more) throws Exception {
        return new SettingsFixture(directory)
                .file("defaults: %s\nnotify: {webhook: 'https://chat.lab.example'%s}".formatted(defaults, more))
                .settings()
                .of(NotifySettings.SECTION)
                .webhookAlerts();
    }
}
