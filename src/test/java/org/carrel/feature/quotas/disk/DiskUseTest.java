package org.carrel.feature.quotas.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.auth.identity.Accounts;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.launch.GroupFolder;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the settings for disk quotas, the stored measurements and the warnings.
class DiskUseTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final InstantSource TIME = InstantSource.system();

    @TempDir
    Path directory;

    @Test
    void a_personal_quota_overrides_the_groups_and_the_groups_override_the_default() {
        DiskLimits limits = limits("""
                homes: {disk: 2G, disk-by-user: {ben: 5M}}
                groups: {students: {disk: 1G}, lab: {disk: 3G}, staff: {disk: unlimited}, choir: {idle: 1h}}
                """);
        assertThat(limits.of(ADA, Set.of("choir"))).contains(2L << 30);
        assertThat(limits.of(ADA, Set.of("students", "choir"))).contains(1L << 30);
        assertThat(limits.of(ADA, Set.of("students", "lab"))).contains(3L << 30);
        assertThat(limits.of(ADA, Set.of("students", "staff"))).isEmpty();
        assertThat(limits.of(BEN, Set.of("staff"))).contains(5L << 20);
    }

    @Test
    void the_group_quota_limits_folders_and_courses_but_not_apps_or_users() throws Exception {
        DiskLimits limits = limits("homes: {group-disk: 10M, group-disk-by-name: {folder.lab: 1G}}");
        DiskUseService use =
                new DiskUseService(Stores.inMemory(TIME), () -> limits, Accounts.BY_NAME, _ -> Optional.empty(), TIME);
        assertThat(use.limitOf(new GroupFolder("lab", true).owner())).contains(1L << 30);
        assertThat(use.limitOf(Owner.Role.STORAGE.of("board"))).isEmpty();
        assertThat(use.limitOf(ADA)).isEmpty();

        AccountId course = new AccountId("_data.course.stats~0");
        UploadLimits uploads = new UploadLimits(
                use, Accounts.BY_NAME, _ -> new AccountFiles.Usage(9 << 20, true, List.of()), TIME, _ -> 0);
        assertThat(uploads.remainingBytes(course)).isEqualTo(1 << 20);
        use.measured(course, 9 << 20);
        assertThat(use.groupAlerts())
                .singleElement()
                .asString()
                .contains("course.stats uses 9.0 MiB of its disk quota of 10.0 MiB");
    }

    @Test
    void no_quota_applies_by_default() {
        assertThat(limits("groups: {choir: {idle: 1h}}").hasAny()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "homes: {disk: 5}|at least 1M",
                "homes: {group-disk-by-name: {lab: 1G}}|folder.NAME or course.ID",
                "homes: {group-disk-by-name: {folder.typo: 1G}}|no such folder",
                "groups: {lab: {disk: much}}|must be a size",
                "homes: {disk-by-user: {A B: 1G}}|not a valid user name"
            })
    void invalid_quotas_are_reported(String settings, String message) {
        assertThat(new SettingsFixture(directory).file(settings).findings()).anyMatch(line -> line.contains(message));
    }

    @Test
    void only_the_user_is_warned_first_about_a_nearly_full_home_and_then_about_a_full_one() throws IOException {
        DiskLimits limits = limits("homes: {disk: 1000M}");
        DiskUseService use =
                new DiskUseService(Stores.inMemory(TIME), () -> limits, Accounts.BY_NAME, _ -> Optional.empty(), TIME);
        DiskBanners banners = new DiskBanners(use, TIME);
        AccountId account = Accounts.BY_NAME.idOf(ADA);
        use.measured(account, 799L << 20);
        assertThat(banners.bannersOf(ADA)).isEmpty();
        use.measured(account, 800L << 20);
        assertThat(banners.bannersOf(ADA).getFirst().text()).contains("nearly");
        use.measured(account, 1000L << 20);
        assertThat(banners.bannersOf(ADA).getFirst().translations().get("fr")).contains("est plein");
        assertThat(banners.bannersOf(BEN)).isEmpty();
        use.measured(account, 0);
        assertThat(banners.bannersOf(ADA)).isEmpty();
    }

    @Test
    void measurements_from_several_nodes_converge() {
        MergeLaws.check(
                new DiskUseRecord(Latest.initial(new DiskUseRecord.Size(0, Instant.EPOCH))),
                DiskUseRecord::merged,
                (record, writer, random) -> new DiskUseRecord(
                        record.size().set(new DiskUseRecord.Size(random.nextInt(9), Instant.EPOCH), writer)));
    }

    @Test
    void uploads_add_up_between_measurements_and_a_deletion_makes_room_at_once() throws Exception {
        DiskLimits limits = limits("homes: {disk-by-user: {ada: 100M}}");
        InstantSource time = InstantSource.fixed(TIME.instant());
        DiskUseService use =
                new DiskUseService(Stores.inMemory(time), () -> limits, Accounts.BY_NAME, _ -> Optional.empty(), time);
        AtomicLong onDisk = new AtomicLong(10 << 20);
        UploadLimits uploads = new UploadLimits(
                use, Accounts.BY_NAME, _ -> new AccountFiles.Usage(onDisk.get(), true, List.of()), time, _ -> 0);
        AccountId ada = Accounts.BY_NAME.idOf(ADA);
        assertThat(uploads.remainingBytes(ada)).isEqualTo(90 << 20);
        uploads.changed(ada, 30 << 20);
        assertThat(uploads.remainingBytes(ada)).isEqualTo(60 << 20);
        uploads.changed(ada, 0);
        assertThat(uploads.remainingBytes(ada)).isEqualTo(90 << 20);
        onDisk.set(200 << 20);
        use.measured(ada, onDisk.get());
        assertThat(uploads.remainingBytes(ada)).isZero();
        assertThat(uploads.remainingBytes(Accounts.BY_NAME.idOf(BEN))).isEqualTo(Long.MAX_VALUE);
    }

    private DiskLimits limits(String settings) {
        return limits(directory, settings);
    }

    static DiskLimits limits(Path directory, String settings) {
        return new SettingsFixture(directory).file(settings).settings().of(DiskLimits.SECTION);
    }
}
