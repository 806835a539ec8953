package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.api.NodeCheck;
import org.carrel.config.Settings;
import org.junit.jupiter.api.Test;

class JoinedServiceTest {
    @Test
    void the_portal_opens_to_the_network_only_with_https() {
        assertThat(listen("127.0.0.1:8080", "acme")).hasToString("[0.0.0.0:443, 0.0.0.0:80]");
        assertThat(listen("127.0.0.1:8080", "files")).hasToString("[0.0.0.0:443]");
        assertThat(listen("127.0.0.1:8080", "none")).hasToString("[127.0.0.1:8080]");
    }

    @Test
    void an_address_that_the_administrator_chose_is_kept() {
        assertThat(listen("127.0.0.1:9000", "acme")).hasToString("[127.0.0.1:9000]");
    }

    private static List<Settings.Listen> listen(String current, String certificate) {
        return JoinedService.defaultListen(
                List.of(Settings.Listen.of(current)), new NodeCheck(certificate, List.of(), List.of()));
    }
}
