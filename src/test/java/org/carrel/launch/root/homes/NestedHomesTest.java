package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the search for a home that has no label.
@Needs(Needs.Thing.ROOT)
class NestedHomesTest {
    private static final FileOwner PERSON = new FileOwner(4_321, 4_321);

    @TempDir
    Path root;

    @BeforeEach
    void createHome() throws IOException {
        Files.createDirectory(root.resolve("home"));
        PERSON.chown(Files.createDirectories(root.resolve("disk/pia")));
    }

    private Map<Owner, Path> find() throws IOException {
        Path homes = root.resolve("home");
        SystemAccountMapping accounts = new SystemAccountMapping(Map.of("*", "*"));
        return new NestedHomes(homes, new HomeLabels(homes), accounts, _ -> homes.resolve("staff/pia")).find(List.of());
    }

    @Test
    void a_home_behind_a_link_of_root_is_found() throws IOException {
        Files.createSymbolicLink(root.resolve("home/staff"), root.resolve("disk"));
        assertThat(find()).containsOnlyKeys(new UserId("pia"));
    }

    @Test
    void an_entry_that_vanishes_does_not_hide_the_homes_beside_it() throws IOException {
        Path homes = root.resolve("home");
        Path staff = homes.resolve("staff");
        for (String name : List.of("ada", "ben", "pia")) PERSON.chown(Files.createDirectories(staff.resolve(name)));
        SystemAccountMapping accounts = new SystemAccountMapping(Map.of("*", "*"));
        var nested = new NestedHomes(homes, new HomeLabels(homes), accounts, user -> staff.resolve(user.value()));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Map<Owner, Path> found = nested.find(List.of(), entry -> {
            if (staff.equals(entry.getParent()) && isFirst.getAndSet(false)) Files.delete(entry);
            return OptionalInt.of((int) Files.getAttribute(entry, "unix:uid"));
        });
        assertThat(found).hasSize(2);
    }

    @Test
    void a_link_of_a_user_is_not_searched() throws IOException {
        PERSON.chown(Files.createSymbolicLink(root.resolve("home/staff"), root.resolve("disk")));
        assertThat(find()).isEmpty();
    }

    @Test
    void a_home_that_is_a_link_is_listed_so_that_the_backup_reports_it() throws IOException {
        Files.createDirectory(root.resolve("home/staff"));
        Files.createSymbolicLink(root.resolve("home/staff/pia"), root.resolve("disk/pia"));
        assertThat(find()).containsOnlyKeys(new UserId("pia"));
    }
}
