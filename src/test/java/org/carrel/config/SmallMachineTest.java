package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SmallMachineTest {
    @ParameterizedTest
    @CsvSource({
        "0.11, 768M, title: A,   true",
        "0.11, 768M, memory: 1G, false",
        "0.11, 200M, title: A,   false",
        "0.10, 768M, title: A,   false"
    })
    void placement_and_the_check_agree_on_whether_an_app_fits(
            String defaults, String capacity, String setting, boolean fits, @TempDir Path directory) {
        SettingsFixture fixture = new SettingsFixture(directory).file("""
                defaults: "%s"
                node: {capacity: {memory: %s}}
                apps: {a: {kind: web, %s}}
                """.formatted(defaults, capacity, setting));
        Settings settings = fixture.settings();
        App app = settings.catalog().apps().getFirst();
        NodeLoad empty = new NodeLoad(settings.node().capacity(), Resources.NONE, 0, 0, 0);
        assertThat(empty.fitsWhenEmpty(app.demand(), app.guarantees())).isEqualTo(fits);
        assertThat(empty.fits(empty.charge(app))).isEqualTo(fits);
        assertThat(fixture.findings()).hasSize(fits ? 0 : 1);
    }

    @Test
    void only_a_new_installation_leaves_more_than_a_tenth_to_the_system() {
        MachineSize small = new MachineSize("pi", 1L << 30, 4);
        assertThat(small.defaultCapacityBytes(true) >> 20).isEqualTo(768);
        assertThat(small.defaultCapacityBytes(false) >> 20).isEqualTo(921);
    }
}
