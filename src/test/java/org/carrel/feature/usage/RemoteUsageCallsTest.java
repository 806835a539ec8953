package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.base.json.Json;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Node;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.api.UsageSums;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.peer.rpc.NodeMessageCodec;
import org.carrel.peer.rpc.PeerClusterFixture;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that ledger queries and their results pass unchanged over a real peer connection.
class RemoteUsageCallsTest {
    private static final Instant NOON = FakeAgent.NOW;
    private static final UsageQuery QUERY = new UsageQuery(
            GroupBy.GROUP,
            List.of(NOON, NOON.plusSeconds(60)),
            false,
            Optional.of(new UserId("ada")),
            Optional.empty());
    private static final List<UsageLine> LINES = List.of(new UsageLine(
            "stats",
            0,
            new UsageSums(
                    Map.of(UsageCategory.USED, 60_000L, UsageCategory.IDLE, 1L),
                    new ResourceConsumption(1, 2, 3),
                    4,
                    5)));
    private static final SlotToken TOKEN = new SlotToken("rstudio", 7, new Generation(41, 3));
    private static final FinishedRun RAN =
            new FinishedRun(new MachineRun(TOKEN, NOON, NOON.plusSeconds(9)), new Model("t3.large", 80_000));
    private static final MachineUsageRecords FACTS = new MachineUsageRecords(
            List.of(new UsagePeriod(
                    new UsagePeriod.Subject(TOKEN.text(), true),
                    NOON,
                    NOON.plusSeconds(5),
                    UsageCategory.USED,
                    new UserId("ada"),
                    Set.of("stats"),
                    new AppId("rstudio"),
                    "t3.large",
                    "",
                    new ResourceConsumption(0, 0, 7))),
            List.of(RAN),
            List.of(new PoolArrival(
                    new AppId("rstudio"),
                    new UserId("ada"),
                    Set.of("stats"),
                    "t3.large",
                    NOON,
                    NOON.plusMillis(7),
                    true)));

    @TempDir
    private Path temp;

    private final List<Object> received = new ArrayList<>();

    private final FakeNode local = new FakeNode() {
        @Override
        public List<UsageLine> tally(UsageQuery query) {
            received.add(query);
            return LINES;
        }

        @Override
        public MachineUsageRecords machines(Instant from, Instant until, List<FinishedRun> pushedRuns) {
            received.addAll(pushedRuns);
            return FACTS;
        }
    };

    @Test
    void returns_the_users_file_entries_only_if_the_digest_differs() throws Exception {
        SortedMap<String, String> users = new TreeMap<>(Map.of("ada", "1"));
        FakeNode withFile = new FakeNode() {
            @Override
            public FileUsers fileUsers(String known) {
                return new FileUsers("d1", known.equals("d1") ? new TreeMap<>() : users);
            }
        };
        try (PeerClusterFixture lab = new PeerClusterFixture(temp)) {
            Node remote = lab.remote(withFile);
            assertThat(remote.fileUsers("d0")).isEqualTo(new FileUsers("d1", users));
            assertThat(remote.fileUsers("d1").users()).isEmpty();
        }
    }

    @Test
    void usage_totals_and_runs_are_transferred_unchanged() throws Exception {
        try (PeerClusterFixture lab = new PeerClusterFixture(temp)) {
            Node remote = lab.remote(local);
            assertThat(remote.api(NodeLedger.class).tally(QUERY)).isEqualTo(LINES);
            assertThat(remote.api(NodeLedger.class).machines(NOON, NOON.plusSeconds(1), List.of(RAN)))
                    .isEqualTo(FACTS);
            assertThat(received).containsExactly(QUERY, RAN);
        }
    }

    @Test
    void audit_log_entries_are_transferred_unchanged() throws Exception {
        AuditLine.Mark mark = new AuditLine.Mark(NOON.plusNanos(7), -3);
        AuditQuery query = new AuditQuery(Optional.of(new UserId("ada")), Set.of("notice"), NOON, mark, 5);
        List<AuditLine> lines = List.of(new AuditLine(mark, "of-a-newer-version", "", "ok", Map.of("text", ""), null));
        FakeNode withLog = new FakeNode() {
            @Override
            public List<AuditLine> audit(AuditQuery asked) {
                received.add(asked);
                return lines;
            }
        };
        try (PeerClusterFixture lab = new PeerClusterFixture(temp)) {
            assertThat(lab.remote(withLog).audit(query)).isEqualTo(lines);
            assertThat(received).containsExactly(query);
        }
    }

    @Test
    void owners_are_encoded_in_the_format_that_all_versions_use() {
        for (Owner owner : List.of(new UserId("ada"), Role.ITSELF.of("rstudio"), Owner.Unnamed.VISITORS)) {
            UsagePeriod period = new UsagePeriod(
                    new UsagePeriod.Subject("s", true),
                    NOON,
                    NOON,
                    UsageCategory.WARM,
                    owner,
                    Set.of(),
                    new AppId("rstudio"),
                    "",
                    "",
                    new ResourceConsumption(0, 0, 0));
            String text = Json.text(new UsageMessages.MachineFactsResponse(List.of(period), List.of(), List.of()));
            assertThat(text).contains("\"owner\":{\"value\":\"" + owner.value() + "\"}");
            assertThat(NodeMessageCodec.read(
                                    text.getBytes(StandardCharsets.UTF_8), UsageMessages.MachineFactsResponse.class)
                            .seen())
                    .containsExactly(period);
        }
    }

    @Test
    void accepts_a_response_from_an_older_node_that_omits_arrivals() {
        byte[] older = "{\"seen\":[],\"runs\":[]}".getBytes(StandardCharsets.UTF_8);
        assertThat(NodeMessageCodec.read(older, UsageMessages.MachineFactsResponse.class)
                        .facts())
                .isEqualTo(MachineUsageRecords.NOTHING);
    }
}
