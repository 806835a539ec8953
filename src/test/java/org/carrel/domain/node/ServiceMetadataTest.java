package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.Test;

class ServiceMetadataTest {
    private static final AppId SITE = new AppId("site");

    @Test
    void reads_the_enabled_services_from_the_metadata() {
        Metadata metadata =
                new Metadata(Map.of("service.site", "on", "service.other", "off", "service.-", "on", "services", "on"));
        assertThat(ServiceMetadata.enabledApps(metadata)).containsExactly(SITE);
    }

    @Test
    void enabled_and_installed_are_independent() {
        Metadata wanted = Metadata.NONE.with(ServiceMetadata.enable(SITE)).with(ServiceMetadata.installed(SITE, "abc"));
        assertThat(ServiceMetadata.enabledApps(wanted)).containsExactly(SITE);
        assertThat(ServiceMetadata.installed(wanted, SITE)).contains("abc");
        Metadata off = wanted.with(ServiceMetadata.unset(SITE));
        assertThat(ServiceMetadata.enabledApps(off)).isEmpty();
        assertThat(ServiceMetadata.installed(off, SITE)).contains("abc");
    }

    @Test
    void replicas_on_different_nodes_have_different_keys_even_with_long_names() {
        String longName = "a".repeat(62);
        Set<String> names = Set.of(
                ServiceKeys.of(SITE, new NodeName("n1")).name(),
                ServiceKeys.of(SITE, new NodeName("n2")).name(),
                ServiceKeys.of(SITE, new NodeName(longName + "b")).name(),
                ServiceKeys.of(SITE, new NodeName(longName + "c")).name());
        assertThat(names).hasSize(4);
        assertThat(ServiceKeys.of(new AppId("a".repeat(40)), new NodeName("n1"))
                        .owner()
                        .is(Role.SERVICE))
                .isTrue();
    }
}
