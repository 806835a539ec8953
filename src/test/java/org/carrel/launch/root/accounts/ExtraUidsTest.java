package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UidRange;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.host.Directories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtraUidsTest {
    private static final UidRange RANGE = new UidRange(700_000_000, 700_000_009);
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");

    @TempDir
    Path temporary;

    @ParameterizedTest
    @CsvSource({
        "passwd, eve:x:700000009:100::/home/eve:/bin/sh",
        "group, eve:x:700000000:",
        "subuid, eve:699999999:2",
        "subgid, eve:100000:4000000000"
    })
    void a_range_that_the_machine_uses_is_refused(String file, String line) throws IOException {
        Files.writeString(temporary.resolve(file), line + "\n");
        assertThat(ExtraUids.problem(RANGE, temporary).orElseThrow()).contains("eve", file);
    }

    @Test
    void neighboring_ranges_are_no_conflict() throws IOException {
        Files.writeString(temporary.resolve("subuid"), "eve:699999999:1\n\neve:700000010:65536\n");
        assertThat(ExtraUids.problem(RANGE, temporary)).isEmpty();
    }

    @Test
    void the_second_range_follows_the_first_and_stays_out_of_the_file_that_older_nodes_read() throws IOException {
        activate(RANGE);
        Files.write(
                temporary.resolve("uids.retired"),
                IntStream.range(Uids.FIRST + 1, Uids.FIRST_FOR_TRIALS)
                        .mapToObj(Integer::toString)
                        .toList());
        assertThat(uids().of(ADA)).isEqualTo(Uids.FIRST);
        assertThat(uids().of(BEN)).isEqualTo(RANGE.first());

        assertThat(temporary.resolve("uids")).hasContent("ada " + Uids.FIRST);
        assertThat(uids().current(BEN)).contains(RANGE.first());
        assertThat(SystemAccounts.isInPersonalRange(RANGE.first())).isFalse();
    }

    @Test
    void a_uid_that_an_older_node_gave_to_a_user_of_the_second_range_is_not_reused() throws IOException {
        Files.writeString(temporary.resolve("uids"), "ada 70000\n");
        Files.writeString(temporary.resolve("uids.extra"), "ada 700000000\n");
        uids().of(BEN);
        assertThat(uids().of(new UserId("eve"))).isNotEqualTo(70_000);
        assertThat(uids().current(ADA)).contains(700_000_000);
    }

    @Test
    void a_node_without_the_range_refuses_only_the_users_of_that_range() throws IOException {
        Files.writeString(temporary.resolve("uids"), "ada 70000\n");
        Files.writeString(temporary.resolve("uids.extra"), "ben 800000000\n");
        SessionAccounts accounts = new SessionAccounts(SystemAccountMapping.NONE, uids(), temporary);
        assertThat(accounts.of(ADA).uid()).isEqualTo(70_000);
        assertThat(accounts.cached(BEN)).isEmpty();
        assertThatThrownBy(() -> accounts.of(BEN)).hasMessageContaining("sessions.extra-uids");
    }

    @Test
    void a_user_gets_a_uid_after_50000_earlier_users() throws IOException {
        activate(new UidRange(RANGE.first(), RANGE.first() + 99_999));
        int inFirstRange = Uids.FIRST_FOR_TRIALS - Uids.FIRST;
        writeUsers("uids", Uids.FIRST, inFirstRange);
        writeUsers("uids.extra", RANGE.first(), 50_000 - inFirstRange);
        Uids uids = uids();

        assertThat(uids.of(ADA)).isEqualTo(RANGE.first() + 50_000 - inFirstRange);
        assertThat(uids.cached(new UserId("u" + Uids.FIRST))).contains(Uids.FIRST);
        assertThat(uids.sizeWarning()).isEmpty();
    }

    @Test
    void assigned_and_retired_uids_raise_a_warning_until_the_range_is_enlarged() throws IOException {
        activate(RANGE);
        writeUsers("uids", Uids.FIRST, 8_006);
        Files.writeString(temporary.resolve("uids.retired"), "79000\n");
        Uids uids = uids();
        uids.open();
        assertThat(uids.sizeWarning()).isEmpty();

        uids.of(ADA);
        assertThat(uids.sizeWarning().orElseThrow().what()).contains("uids", "8008", "10010");
        activate(new UidRange(RANGE.first(), RANGE.first() + 999));
        assertThat(uids.sizeWarning()).isEmpty();
    }

    @Test
    void unchanged_files_are_not_parsed_again_but_a_change_of_either_file_is_noticed() throws IOException {
        Uids uids = uids();
        uids.of(ADA);
        Map<Owner, Integer> before = uids.all();
        uids.read();
        assertThat(uids.all()).isSameAs(before);

        Files.writeString(temporary.resolve("uids.extra"), "ben 700000000\n");
        assertThat(uids.of(BEN)).isEqualTo(700_000_000);
    }

    @Test
    void the_uids_of_services_follow_every_change_of_the_assignments() throws IOException {
        Owner service = Owner.Role.SERVICE.of("db");
        Uids uids = uids();
        int uid = uids.of(service);
        assertThat(uids.isOfService(uid)).isTrue();
        assertThat(uids.isOfService(uids.of(ADA))).isFalse();

        Files.writeString(temporary.resolve("uids"), "ben " + uid + "\n");
        uids.read();
        assertThat(uids.isOfService(uid)).isFalse();
    }

    private void activate(UidRange range) {
        ExtraUids.activate(new Directories(temporary, temporary, Path.of("/run")).withExtraUids(Optional.of(range)));
    }

    private void writeUsers(String file, int firstUid, int count) throws IOException {
        Files.write(
                temporary.resolve(file),
                IntStream.range(firstUid, firstUid + count)
                        .mapToObj(uid -> "u" + uid + " " + uid)
                        .toList());
    }

    private Uids uids() {
        return new Uids(temporary.resolve("uids"));
    }
}
