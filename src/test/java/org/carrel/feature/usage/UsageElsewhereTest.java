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
import org.carrel.auth.identity.FileUsers;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.base.json.Json;
import org.carrel.cluster.Node;
import org.carrel.cluster.rpc.PeerLab;
import org.carrel.cluster.rpc.Wire;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.api.Sums;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.model.Use;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What ledgers ask of each other arrives as it was said, through a real door.
class UsageElsewhereTest {
    private static final Instant NOON = FakeAgent.NOW;
    private static final UsageQuery QUESTION = new UsageQuery(
            By.GROUP, List.of(NOON, NOON.plusSeconds(60)), false, Optional.of(new UserId("ada")), Optional.empty());
    private static final List<Tally.Line> LINES = List.of(
            new Tally.Line("stats", 0, new Sums(Map.of(Use.USED, 60_000L, Use.IDLE, 1L), new Drawn(1, 2, 3), 4, 5)));
    private static final SlotToken TOKEN = new SlotToken("rstudio", 7, new Generation(41, 3));
    private static final Ran RAN = new Ran(new Run(TOKEN, NOON, NOON.plusSeconds(9)), new Model("t3.large", 80_000));
    private static final MachineFacts FACTS = new MachineFacts(
            List.of(new UsagePeriod(
                    new UsagePeriod.Subject(TOKEN.text(), true),
                    NOON,
                    NOON.plusSeconds(5),
                    Use.USED,
                    new UserId("ada"),
                    Set.of("stats"),
                    new AppId("rstudio"),
                    "t3.large",
                    "",
                    new Drawn(0, 0, 7))),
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

    private final List<Object> heard = new ArrayList<>();

    private final FakeNode own = new FakeNode() {
        @Override
        public List<Tally.Line> tally(UsageQuery query) {
            heard.add(query);
            return LINES;
        }

        @Override
        public MachineFacts machines(Instant from, Instant until, List<Ran> told) {
            heard.addAll(told);
            return FACTS;
        }
    };

    @Test
    void whom_another_users_file_names_arrives_and_nothing_of_the_same_file() throws Exception {
        SortedMap<String, String> users = new TreeMap<>(Map.of("ada", "1"));
        FakeNode withFile = new FakeNode() {
            @Override
            public FileUsers fileUsers(String known) {
                return new FileUsers("d1", known.equals("d1") ? new TreeMap<>() : users);
            }
        };
        try (PeerLab lab = new PeerLab(temp)) {
            Node far = lab.elsewhere(withFile);
            assertThat(far.fileUsers("d0")).isEqualTo(new FileUsers("d1", users));
            assertThat(far.fileUsers("d1").users()).isEmpty();
        }
    }

    @Test
    void sums_and_runs_arrive_as_they_were_said() throws Exception {
        try (PeerLab lab = new PeerLab(temp)) {
            Node far = lab.elsewhere(own);
            assertThat(far.api(NodeLedger.class).tally(QUESTION)).isEqualTo(LINES);
            assertThat(far.api(NodeLedger.class).machines(NOON, NOON.plusSeconds(1), List.of(RAN)))
                    .isEqualTo(FACTS);
            assertThat(heard).containsExactly(QUESTION, RAN);
        }
    }

    @Test
    void entries_of_the_audit_log_arrive_as_they_were_said() throws Exception {
        AuditLine.Mark mark = new AuditLine.Mark(NOON.plusNanos(7), -3);
        AuditQuery query = new AuditQuery(Optional.of(new UserId("ada")), Set.of("notice"), NOON, mark, 5);
        List<AuditLine> lines = List.of(new AuditLine(mark, "of-a-newer-version", "", "ok", Map.of("text", "")));
        FakeNode withLog = new FakeNode() {
            @Override
            public List<AuditLine> audit(AuditQuery asked) {
                heard.add(asked);
                return lines;
            }
        };
        try (PeerLab lab = new PeerLab(temp)) {
            assertThat(lab.elsewhere(withLog).audit(query)).isEqualTo(lines);
            assertThat(heard).containsExactly(query);
        }
    }

    @Test
    void owners_are_written_as_every_version_does() {
        for (Owner owner : List.of(new UserId("ada"), Role.ITSELF.of("rstudio"), Owner.Unnamed.VISITORS)) {
            UsagePeriod period = new UsagePeriod(
                    new UsagePeriod.Subject("s", true),
                    NOON,
                    NOON,
                    Use.WARM,
                    owner,
                    Set.of(),
                    new AppId("rstudio"),
                    "",
                    "",
                    new Drawn(0, 0, 0));
            String text = Json.text(new UsageWords.Facts(List.of(period), List.of(), List.of()));
            assertThat(text).contains("\"owner\":{\"value\":\"" + owner.value() + "\"}");
            assertThat(Wire.read(text.getBytes(StandardCharsets.UTF_8), UsageWords.Facts.class)
                            .seen())
                    .containsExactly(period);
        }
    }

    @Test
    void a_machine_that_knows_of_no_arrivals_yet_tells_the_rest() {
        byte[] older = "{\"seen\":[],\"runs\":[]}".getBytes(StandardCharsets.UTF_8);
        assertThat(Wire.read(older, UsageWords.Facts.class).facts()).isEqualTo(MachineFacts.NOTHING);
    }
}
