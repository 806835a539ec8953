package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.base.SizeWarning;
import org.junit.jupiter.api.Test;

/// Keeps the table in docs/guide/size.md equal to the limits in the code.
class SizeTableTest {
    private static final int LIMIT = 2;
    private static final int WARNS_AT = 3;

    @Test
    void the_table_has_the_limits_of_the_code() throws Exception {
        int uids = constant("launch.root.accounts.Uids", "LAST") - constant("launch.root.accounts.Uids", "FIRST") + 1;
        Map<String, Integer> limits = new HashMap<>();
        limits.put("Accounts, including removed users", constant("auth.registry.UserRegistry", "MAX_USERS"));
        limits.put("UIDs on a node, by default", uids);
        limits.put(
                "UIDs on a node, with the largest second range", uids + constant("domain.user.UidRange", "MAX_SIZE"));
        limits.put("Valid tokens", constant("auth.Tokens", "MAX_TOKENS"));
        limits.put("Sign-outs in eight days", constant("auth.Revocations", "MAX_SIGN_OUTS"));
        limits.put("Live sessions on a node", constant("config.NodeKeys", "MAX_SESSIONS"));
        limits.put("Nodes", constant("cluster.view.View", "MAX_NODES"));
        limits.put(
                "Homes, including those of removed users", constant("domain.placement.HomeLocations", "MAX_ENTRIES"));
        limits.put("Home replicas on a node", constant("feature.homes.service.ReplicaList", "MAX_REPLICAS"));
        limits.put("Courses", constant("feature.courses.CourseStore", "MAX_COURSES"));
        limits.put("Members of a course", constant("feature.courses.teaching.EnrollmentStore", "MAX_MEMBERS"));
        limits.put("Published items", constant("feature.publishing.service.PublishedApps", "MAX_APPS"));
        limits.put("Apps in the settings", constant("config.SettingsReader", "MAX_APPS"));

        Map<String, Integer> stated = new HashMap<>();
        for (List<String> row : rows()) stated.put(row.getFirst(), number(row.get(LIMIT)));
        assertThat(stated).isEqualTo(limits);
    }

    @Test
    void the_table_says_when_each_warning_starts() throws IOException {
        for (List<String> row : rows())
            if (row.get(WARNS_AT).matches("[0-9,]+"))
                assertThat(number(row.get(WARNS_AT)))
                        .as(row.getFirst())
                        .isEqualTo(number(row.get(LIMIT)) * SizeWarning.PERCENT / 100);
    }

    /// Returns the cells of the first table, without its two heading lines.
    private static List<List<String>> rows() throws IOException {
        return Files.readAllLines(Path.of("docs/guide/size.md")).stream()
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> List.of(line.substring(1).strip().split(" *\\| *")))
                .toList();
    }

    private static int number(String cell) {
        return Integer.parseInt(cell.replace(",", ""));
    }

    private static int constant(String type, String name) throws ReflectiveOperationException {
        Field field = Class.forName("org.carrel." + type).getDeclaredField(name);
        field.setAccessible(true);
        return field.getInt(null);
    }
}
