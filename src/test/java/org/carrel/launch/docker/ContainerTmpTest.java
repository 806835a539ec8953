package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.ContainerSpec.Mount;
import org.carrel.launch.MemoryRules;
import org.junit.jupiter.api.Test;

class ContainerTmpTest {
    private static final String TEMPORARY = "/var/lib/carrel/boxes/k7m2p4q6r3s5t5v6/tmp";
    private static final Mount AT_OWN_PATH = new Mount(TEMPORARY, TEMPORARY, false);

    private final ObjectNode image = JsonNodeFactory.instance.objectNode();

    @Test
    void a_container_gets_the_counted_directory_as_a_writable_tmp() {
        ContainerSpec container = container("R", "/srv/app", "/tmp-data");
        assertThat(ContainerTmp.mount(container, image, TEMPORARY).mounts())
                .containsExactly(AT_OWN_PATH, new Mount(TEMPORARY, "/tmp", false));
    }

    @Test
    void a_container_that_names_a_path_in_tmp_keeps_the_tmp_of_its_image() {
        assertUnchanged(container("/tmp/start.sh", "", ""));
        assertUnchanged(container("R", "/tmp/app", ""));
        assertUnchanged(container("R", "", "/opt/data:/tmp/data"));
    }

    @Test
    void no_other_mount_is_hidden_or_nested_in_the_sessions_directory() {
        for (String target : List.of("/tmp", "/tmp/data"))
            assertUnchanged(container("R", "", "").withMounts(List.of(new Mount("/srv/data", target, true))));
    }

    @Test
    void an_image_that_works_in_tmp_keeps_its_files() {
        image.put("WorkingDir", "/tmp/app");
        assertUnchanged(container("R", "", ""));
    }

    @Test
    void an_image_whose_variable_names_a_path_in_tmp_keeps_its_files() {
        image.putArray("Env").add("MODEL=/tmp/model.rds");
        assertUnchanged(container("R", "", ""));
    }

    private void assertUnchanged(ContainerSpec container) {
        assertThat(ContainerTmp.mount(container, image, TEMPORARY)).isEqualTo(container);
    }

    private static ContainerSpec container(String program, String directory, String variable) {
        return new ContainerSpec(
                new SessionId("k7m2p4q6r3s5t5v6"),
                "/var/lib/carrel/boxes",
                "rocker/shiny:4",
                new ContainerSpec.Program(
                        List.of("/usr/bin/env"),
                        List.of(program),
                        Map.of("TMPDIR", TEMPORARY, "DATA", variable),
                        directory),
                new ContainerSpec.User(70_002, 70_002, List.of()),
                "none",
                List.of(AT_OWN_PATH),
                new ContainerSpec.Allocation(
                        new ResourceLimits(500, 2500, 1L << 30), List.of(), "", MemoryRules.DEFAULT),
                Map.of(),
                false);
    }
}
