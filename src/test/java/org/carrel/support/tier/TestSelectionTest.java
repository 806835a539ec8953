package org.carrel.support.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSelectionTest {
    @TempDir
    Path root;

    @BeforeEach
    void writeClasses() throws IOException {
        for (String name : List.of("b/LdapTest", "a/LdapSearchTest", "a/LdapSearchTest$InnerTest", "a/OldLdapTest")) {
            Path file = root.resolve(name + ".class");
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
    }

    @Test
    void a_pattern_matches_the_whole_name_of_a_top_level_class() throws Exception {
        assertThat(TestSelection.parse("Ldap*Test").classesIn(root)).containsExactly("a.LdapSearchTest", "b.LdapTest");
        assertThat(TestSelection.parse("a.*LdapTest").classesIn(root)).containsExactly("a.OldLdapTest");
    }

    @Test
    void a_misspelled_class_is_an_error_even_beside_a_correct_one() {
        assertThatThrownBy(() -> TestSelection.parse("LdapTest,LdpTest").classesIn(root))
                .hasMessageContaining("LdpTest");
    }

    @Test
    void methods_are_selected_for_their_own_class_only() {
        TestSelection selection = TestSelection.parse("LdapTest#binds_*+times_out,OldLdapTest");
        assertThat(selection.includes("b.LdapTest", "binds_as_the_user")).isTrue();
        assertThat(selection.includes("b.LdapTest", "times_out")).isTrue();
        assertThat(selection.includes("b.LdapTest", "times_out_twice")).isFalse();
        assertThat(selection.includes("a.OldLdapTest", "times_out_twice")).isTrue();
    }
}
