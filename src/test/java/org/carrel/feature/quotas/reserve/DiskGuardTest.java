package org.carrel.feature.quotas.reserve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.file.FreeSpace;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.SharedTmp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// All sizes are in MiB. The disk starts with 2000 free, and its reserve is 512.
class DiskGuardTest {
    private static final SessionId OF_ADA = new SessionId("a".repeat(16));
    private static final SessionId OF_BEN = new SessionId("b".repeat(16));
    private static final Place ADA = new Place.Home(new UserId("ada"), Path.of("/homes/ada"));
    private static final Place ADA_TMP = new Place.SessionTmp(ADA.owner(), Path.of("/boxes/a/tmp"), OF_ADA);
    private static final Place BEN = new Place.Home(new UserId("ben"), Path.of("/homes/ben"));

    private final Map<Place, Set<SessionId>> inUse =
            new HashMap<>(Map.of(ADA, Set.of(OF_ADA), ADA_TMP, Set.of(OF_ADA), BEN, Set.of(OF_BEN)));
    private final Map<Place, Long> sizes = new ConcurrentHashMap<>();
    private final Map<Integer, Long> writtenBytes = new HashMap<>();
    private final AtomicInteger measurements = new AtomicInteger();
    private final List<SessionId> stopped = new ArrayList<>();
    private final OwnWrites ownWrites = new OwnWrites(true);
    private long free = 2000;
    private Instant now = Instant.EPOCH;
    private DiskGuard guard;

    private final class FakeDisk implements GuardedDisk {
        @Override
        public Path directory() {
            return Path.of("/state");
        }

        @Override
        public FreeSpace space() {
            return new FreeSpace(free << 20, 512L << 20);
        }

        @Override
        public Map<Place, Set<SessionId>> writers() {
            return Map.copyOf(inUse);
        }

        @Override
        public Map<Place, Long> measure(List<Place> places) {
            measurements.incrementAndGet();
            Map<Place, Long> found = new HashMap<>();
            for (Place place : places) found.put(place, sizes.getOrDefault(place, 0L) << 20);
            return found;
        }

        @Override
        public Map<Integer, Long> writtenBytesByUid() {
            return writtenBytes;
        }
    }

    @BeforeEach
    void open() throws InterruptedException {
        DiskGuard.Killer killer = (sessions, _) -> stopped.addAll(sessions);
        guard = new DiskGuard(new NodeName("n1"), new FakeDisk(), ownWrites, Optional.of(killer), () -> now);
        guard.check();
    }

    @Test
    void the_alert_names_the_user_and_the_directory() throws InterruptedException {
        write(ADA, 1600);
        assertThat(accusations()).singleElement().asString().startsWith("ada ").contains("/homes/ada");
    }

    @Test
    void temporary_files_are_reported_for_an_hour_after_they_are_gone() throws InterruptedException {
        write(ADA_TMP, 1600);
        write(ADA_TMP, -1600);
        assertThat(accusations()).singleElement().asString().contains("/boxes/a/tmp");
        now = now.plus(Duration.ofMinutes(61));
        guard.check();
        assertThat(guard.activeAlerts()).isEmpty();
    }

    @Test
    void a_writer_that_has_already_exited_is_named() throws InterruptedException {
        inUse.remove(BEN);
        write(BEN, 1600);
        assertThat(accusations()).singleElement().asString().contains("/homes/ben");
    }

    @Test
    void a_large_file_that_leaves_the_reserve_free_raises_no_alert() throws InterruptedException {
        write(ADA, 1400);
        assertThat(guard.activeAlerts()).isEmpty();
    }

    @Test
    void nobody_is_blamed_if_root_fills_the_disk_while_a_user_saves() throws InterruptedException {
        write(ADA, 1200);
        free -= 700;
        write(ADA, 20);
        assertThat(accusations()).isEmpty();
        assertThat(stopped).isEmpty();
        assertThat(guard.activeAlerts()).hasSize(1);
    }

    @Test
    void a_user_may_save_a_large_file_after_root_has_filled_the_disk() throws InterruptedException {
        free = 300;
        guard.check();
        write(BEN, 60);
        assertThat(accusations()).isEmpty();
        assertThat(stopped).isEmpty();
    }

    @Test
    void a_user_who_keeps_writing_after_root_has_filled_the_disk_is_stopped() throws InterruptedException {
        free = 300;
        guard.check();
        for (int i = 0; i < 3; i++) write(BEN, 60);
        assertThat(stopped).containsExactly(OF_BEN);
    }

    @Test
    void users_who_write_equally_fast_are_all_stopped() throws InterruptedException {
        Place cleo = new Place.Home(new UserId("cleo"), Path.of("/homes/cleo"));
        SessionId ofCleo = start(cleo, "c");
        while (stopped.isEmpty() && free > 0) writeTogether(20, List.of(ADA, BEN, cleo));
        assertThat(stopped).containsExactlyInAnyOrder(OF_ADA, OF_BEN, ofCleo);
        assertThat(free).isGreaterThan(400);
        assertThat(accusations()).hasSize(3);
    }

    @Test
    void a_classmate_may_save_a_large_file_beside_a_runaway_session() throws InterruptedException {
        write(ADA, 700);
        sizes.put(BEN, 400L);
        free -= 400;
        write(ADA, 500);
        assertThat(stopped).containsExactly(OF_ADA);
    }

    @Test
    void a_whole_class_that_installs_packages_is_not_stopped() throws InterruptedException {
        List<Place> homes = new ArrayList<>();
        for (String letter : "c d e f g h i j k".split(" ", -1)) {
            homes.add(new Place.Home(new UserId(letter), Path.of("/homes", letter)));
            start(homes.getLast(), letter);
        }
        while (free > 100) writeTogether(10, homes);
        assertThat(stopped).isEmpty();
    }

    @Test
    void a_classmate_keeps_working_while_the_files_of_a_stopped_user_remain() throws InterruptedException {
        write(ADA, 1500);
        inUse.keySet().retainAll(Set.of(BEN));
        for (int size : List.of(80, 70)) write(BEN, size);
        assertThat(stopped).containsExactly(OF_ADA);
        assertThat(guard.activeAlerts().toString()).contains("/homes/ada (ada, 1.5 GiB)");
    }

    @Test
    void the_alert_gives_the_growth_in_all_surveys() throws InterruptedException {
        for (int i = 0; i < 5; i++) write(ADA, 300);
        assertThat(accusations()).singleElement().asString().contains("grew by 1.5 GiB");
    }

    @Test
    void files_from_before_a_session_do_not_count() throws InterruptedException {
        Place cleo = new Place.Home(new UserId("cleo"), Path.of("/homes/cleo"));
        sizes.put(cleo, 1600L);
        inUse.put(cleo, Set.of(new SessionId("c".repeat(16))));
        free -= 1600;
        guard.check();
        assertThat(accusations()).isEmpty();
        assertThat(stopped).isEmpty();
    }

    @Test
    void a_handout_does_not_count_but_later_writes_of_the_session_do() throws InterruptedException {
        assertThat(admits(BEN.owner(), 1600)).isTrue();
        write(BEN, 1600);
        assertThat(accusations()).isEmpty();
        assertThat(stopped).isEmpty();
        write(BEN, 200);
        assertThat(stopped).containsExactly(OF_BEN);
    }

    @Test
    void an_upload_does_not_count_when_its_file_appears_after_several_surveys() throws InterruptedException {
        DiskWrites.Write upload = ownWrites.startWrite(BEN.owner(), false);
        for (int i = 0; i < 2; i++) {
            assertThat(upload.admit(800L << 20)).isTrue();
            free -= 800;
            if (i == 1) sizes.put(BEN, 1600L);
            guard.check();
        }
        assertThat(accusations()).isEmpty();
    }

    @Test
    void a_small_upload_does_not_hide_what_a_session_writes() throws InterruptedException {
        assertThat(admits(ADA.owner(), 1)).isTrue();
        write(ADA, 1600);
        assertThat(stopped).containsExactly(OF_ADA);
    }

    @Test
    void a_large_upload_that_is_still_running_does_not_hide_what_a_session_writes() throws InterruptedException {
        assertThat(ownWrites.startWrite(ADA.owner(), false).admit(300L << 20)).isTrue();
        free -= 300;
        guard.check();
        for (int i = 0; i < 7; i++) write(ADA, 200);
        assertThat(stopped).containsExactly(OF_ADA);
    }

    @Test
    void only_the_uploads_that_are_kept_use_up_a_share_of_the_reserve() throws InterruptedException {
        free = 300;
        guard.check();
        assertThat(admits(BEN.owner(), 120)).isTrue();
        guard.check();
        assertThat(admits(BEN.owner(), 120)).as("after a discarded upload").isTrue();
        write(BEN, 120);
        assertThat(admits(BEN.owner(), 120)).as("after a stored upload").isFalse();
    }

    @Test
    void content_that_arrives_after_an_upload_has_failed_hides_nothing() throws InterruptedException {
        DiskWrites.Write upload = ownWrites.startWrite(ADA.owner(), false);
        upload.end();
        assertThat(upload.admit(1000L << 20)).isTrue();
        write(ADA, 1600);
        assertThat(stopped).containsExactly(OF_ADA);
    }

    @Test
    void recovered_files_do_not_count() throws IOException, InterruptedException {
        Optional<String> folder = ownWrites.add(BEN.owner(), () -> {
            write(BEN, 1600);
            return Optional.of("from n2");
        });
        assertThat(folder).contains("from n2");
        assertThat(accusations()).isEmpty();
    }

    @Test
    void a_home_that_was_replaced_between_two_sessions_does_not_count() throws InterruptedException {
        inUse.remove(BEN);
        guard.check();
        inUse.put(BEN, Set.of(new SessionId("c".repeat(16))));
        write(BEN, 1600);
        assertThat(accusations()).isEmpty();
    }

    @Test
    void nothing_is_measured_while_the_disk_has_plenty_of_space() throws InterruptedException {
        free = 100_000;
        measurements.set(0);
        write(ADA, 50_000);
        assertThat(measurements.get()).isZero();
    }

    @Test
    void only_the_writer_is_stopped_and_gets_no_uploads_until_files_are_deleted() throws InterruptedException {
        sizes.put(BEN, 20L);
        write(ADA, 1600);
        assertThat(stopped).containsExactly(OF_ADA);
        assertThat(admits(ADA.owner(), 1)).isFalse();
        assertThat(admits(BEN.owner(), 1)).isTrue();
        write(ADA, -1600);
        assertThat(admits(ADA.owner(), 1400)).isTrue();
        assertThat(admits(ADA.owner(), 100)).as("an upload into the reserve").isFalse();
    }

    @Test
    void the_uploads_of_one_user_leave_a_part_of_the_reserve_to_the_others() throws InterruptedException {
        assertThat(admits(ADA.owner(), 1600)).isTrue();
        free -= 1600;
        guard.check();
        assertThat(admits(ADA.owner(), 20)).isFalse();
        assertThat(admits(BEN.owner(), 20)).isTrue();
        free += 200;
        guard.check();
        assertThat(admits(ADA.owner(), 200)).isTrue();
    }

    @Test
    void collected_work_and_the_storage_of_a_course_are_never_refused() throws InterruptedException {
        write(ADA, 1600);
        assertThat(ownWrites.startWrite(ADA.owner(), true).admit(1)).isTrue();
        assertThat(admits(Owner.Role.STORAGE.of("course.1"), 200)).isTrue();
    }

    @Test
    void a_user_may_start_one_session_to_clean_up_but_cannot_drain_the_reserve() throws InterruptedException {
        write(ADA, 1600);
        SessionId second = start(ADA, "d");
        assertThat(stopped).containsExactly(OF_ADA);
        write(ADA, 60);
        SessionId third = start(ADA, "e");
        assertThat(stopped).containsExactly(OF_ADA, second, third);
    }

    @Test
    void growth_in_a_shared_temporary_directory_is_attributed_with_one_measurement() throws InterruptedException {
        Place ofAda = new Place.InSharedTmp(ADA.owner(), SharedTmp.VAR_TMP, 1);
        inUse.put(ofAda, Set.of(OF_ADA));
        inUse.put(new Place.InSharedTmp(BEN.owner(), SharedTmp.VAR_TMP, 2), Set.of(OF_BEN));
        measurements.set(0);
        guard.check();
        assertThat(measurements.get()).isOne();
        write(ofAda, 1600);
        assertThat(stopped).containsExactly(OF_ADA);
        assertThat(accusations()).singleElement().asString().contains("/var/tmp");
    }

    @Test
    void only_the_member_who_fills_a_group_folder_is_stopped() throws InterruptedException {
        Place ofAda = joinFolder(ADA, OF_ADA, 1);
        joinFolder(BEN, OF_BEN, 2);
        writtenBytes.put(1, 1600L << 20);
        write(ofAda, 1600);
        assertThat(stopped).containsExactly(OF_ADA);
        assertThat(accusations()).singleElement().asString().startsWith("ada ").contains("/folders/lab");
    }

    @Test
    void a_member_is_not_blamed_for_what_another_member_appends_to_a_file() throws InterruptedException {
        joinFolder(ADA, OF_ADA, 1);
        Place ofBen = joinFolder(BEN, OF_BEN, 2);
        writtenBytes.put(1, 1600L << 20);
        write(ofBen, 1600);
        assertThat(stopped).isEmpty();
        assertThat(accusations()).isEmpty();
    }

    @Test
    void an_upgraded_installation_only_gets_the_alert() throws InterruptedException {
        OwnWrites unlimited = new OwnWrites(false);
        guard = new DiskGuard(new NodeName("n1"), new FakeDisk(), unlimited, Optional.empty(), () -> now);
        guard.check();
        write(ADA, 1600);
        assertThat(accusations()).hasSize(1);
        assertThat(unlimited.startWrite(ADA.owner(), false).admit(1)).isTrue();
    }

    private boolean admits(Owner user, long size) {
        DiskWrites.Write upload = ownWrites.startWrite(user, false);
        boolean isAdmitted = upload.admit(size << 20);
        upload.end();
        return isAdmitted;
    }

    private Place joinFolder(Place home, SessionId session, int uid) throws InterruptedException {
        GroupFolder lab = new GroupFolder("lab", true);
        Place place = new Place.InFolder(home.owner(), Path.of("/folders/lab"), lab.owner(), uid);
        inUse.put(place, Set.of(session));
        guard.check();
        return place;
    }

    private SessionId start(Place home, String letter) throws InterruptedException {
        SessionId session = new SessionId(letter.repeat(16));
        inUse.put(home, Set.of(session));
        guard.check();
        return session;
    }

    private void write(Place place, long size) throws InterruptedException {
        sizes.merge(place, size, Long::sum);
        free -= size;
        guard.check();
    }

    private void writeTogether(long size, List<Place> places) throws InterruptedException {
        for (Place place : places) sizes.merge(place, size, Long::sum);
        free -= size * places.size();
        guard.check();
    }

    private List<String> accusations() {
        return guard.activeAlerts().stream()
                .filter(alert -> alert.message().key().equals("disk.filled"))
                .map(alert -> alert.message().text())
                .toList();
    }
}
