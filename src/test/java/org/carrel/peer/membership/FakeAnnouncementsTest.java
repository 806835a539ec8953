package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests discovery while an untrusted host announces thousands of nonexistent nodes.
@Tag("slow")
@Needs(Needs.Thing.NAMESPACES)
class FakeAnnouncementsTest {
    private static final int FAKES = 3_000;
    private static final long MAX_LOG_BYTES = 100_000;

    @Test
    void thousands_of_fake_nodes_neither_join_nor_flood_the_log() throws Exception {
        try (VirtualLan lan = new VirtualLan(3, 0);
                MemberProcesses members = new MemberProcesses(lan, true)) {
            Process stranger = startAnnouncer(lan);
            try {
                List<MemberProcess> two = List.of(members.start(1), members.start(2));
                MemberProcesses.awaitOneCluster(two, 150);
                assertThat(stranger.waitFor()).isZero();
                MemberProcesses.awaitOneCluster(two, 60);
                for (MemberProcess member : two)
                    assertThat(member.lines()).allMatch(line -> !line.text().contains("n3="));
                for (int number = 1; number <= 2; number++)
                    assertThat(Files.size(members.directory(number).resolve("log")))
                            .as(members.logs())
                            .isLessThan(MAX_LOG_BYTES);
            } finally {
                stranger.destroyForcibly();
            }
        }
    }

    private static Process startAnnouncer(VirtualLan lan) throws Exception {
        List<String> command = new java.util.ArrayList<>(lan.commandPrefix(3));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                FakeAnnouncements.class.getName(),
                lan.address(3),
                String.valueOf(FAKES)));
        return new ProcessBuilder(command).inheritIO().start();
    }
}
