package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeBackupSourceTest {
    @Test
    void a_backup_names_the_automount_points_that_can_hide_homes() {
        Map<String, String> mounts = Map.of("/home/staff", "autofs", "/home/lab", "nfs4", "/homework", "autofs");
        assertThat(NodeBackupSource.automountNotes(Path.of("/home"), mounts))
                .singleElement()
                .asString()
                .startsWith("note: /home/staff is an automount point");
    }
}
