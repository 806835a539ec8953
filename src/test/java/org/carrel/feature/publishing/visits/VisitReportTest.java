package org.carrel.feature.publishing.visits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.History;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.visits.PublishedVisits.VisitDay;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakePublishing;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class VisitReportTest {
    private static final String GUID = FakePublishing.GUID;
    private static final InstantSource TIME = () -> FakeAgent.NOW;
    private final PublishedApp app = new FakePublishing().app;
    private final FakeAgent agent = new FakeAgent(1);
    private volatile Instant now = FakeAgent.NOW;

    @AutoClose
    private final VisitCounter documents = new VisitCounter(
            new PublishedAppStore(Stores.map(PublishedAppStore.TYPE), Accounts.BY_NAME)
                    .attach(Stores.map(DocumentVisits.TYPE)),
            () -> now);
    /// Most recently ended first.
    private final List<Session> ended = new ArrayList<>();

    @Test
    void only_the_sessions_of_this_apps_users_are_visits() throws Exception {
        add("ada", "default", GUID, 0);
        add("_visitors", "default", GUID, 0);
        add("ben", "version-2", GUID, 0);
        add("ben", "trial-0123456789abcdef", GUID, 0);
        add("_service.sales", "default", GUID, 0);
        add("ben", "default", "the app that had this address before", 1);
        add("ada", "default", GUID, 2);
        add("ben", "default", GUID, 30);
        PublishedVisits visits = report(counter(Stores.inMemory(TIME)));
        assertThat(visits.days())
                .hasSize(30)
                .endsWith(
                        new VisitDay("2026-11-20", 1L, 0),
                        new VisitDay("2026-11-21", 0L, 0),
                        new VisitDay("2026-11-22", 2L, 0));
        assertThat(visits.users()).isEqualTo(1);
    }

    @Test
    void days_that_were_not_read_completely_have_no_count() throws Exception {
        add("ada", "default", GUID, 0);
        for (int i = 0; i < VisitReport.MAX_SESSIONS; i++) add("ada", "default", GUID, 1);
        assertThat(report(counter(Stores.inMemory(TIME))).days())
                .endsWith(new VisitDay("2026-11-21", null, 0), new VisitDay("2026-11-22", 1L, 0));
    }

    @Test
    void a_node_that_does_not_respond_is_named() throws Exception {
        History history = new History(agent, _ -> new FakeNode());
        assertThat(new VisitReport(history, counter(Stores.inMemory(TIME)), documents, TIME)
                        .of(app)
                        .unreachable())
                .containsExactly("n1");
    }

    @Test
    void the_calls_of_all_gateways_add_up_across_a_restart() throws Exception {
        MemoryDisk disk = new MemoryDisk();
        ReplicatedStore other = Stores.inMemory(TIME);
        for (ReplicatedStore store : List.of(Stores.on(disk, TIME), other))
            try (CallCounter calls = counter(store)) {
                IntStream.range(0, 10_000).parallel().forEach(_ -> calls.count(GUID));
                calls.count("another app");
            }
        ReplicatedStore restarted = Stores.on(disk, TIME);
        try (CallCounter calls = counter(restarted)) {
            calls.count(GUID);
            Stores.exchange(restarted, other);
            assertThat(report(calls).days().getLast().calls()).isEqualTo(20_001);
        }
    }

    @Test
    void the_counts_of_calls_converge() {
        MergeLaws.check(
                new DailyCalls(1, Map.of()),
                DailyCalls::merged,
                (calls, by, random) -> calls.plus(random.nextInt(9), by));
    }

    @Test
    void the_requests_of_a_documents_reader_are_one_visit_each_hour() throws Exception {
        add("ada", "default", GUID, 0);
        now = FakeAgent.NOW.minus(VisitCounter.VISIT_LENGTH);
        for (String reader : List.of("ada", "ben", "_anybody"))
            for (String address : List.of("127.0.0.1", "127.0.0.1", "127.0.0.2"))
                documents.count(GUID, Owner.parse(reader), InetAddress.ofLiteral(address));
        now = FakeAgent.NOW;
        documents.count(GUID, Owner.parse("ada"), InetAddress.getLoopbackAddress());

        PublishedVisits visits = report(counter(Stores.inMemory(TIME)));

        assertThat(visits.days().stream().mapToLong(VisitDay::visits).sum()).isEqualTo(6);
        assertThat(visits.users()).isEqualTo(2);
    }

    @Test
    void the_visits_of_a_document_converge_and_stay_limited() {
        DocumentVisits month = DocumentVisits.NONE;
        for (int day = 0; day < VisitReport.DAYS; day++) month = month.plus(day, 1, Set.of(), "n1");
        MergeLaws.check(
                month,
                DocumentVisits::merged,
                (visits, by, random) -> visits.plus(random.nextInt(60), 1, Set.of("r" + random.nextInt(9)), by));

        Set<String> crowd = IntStream.rangeClosed(0, DocumentVisits.MAX_READERS)
                .mapToObj(Integer::toString)
                .collect(Collectors.toSet());
        DocumentVisits full = month.plus(99, 1, crowd, "n1");
        assertThat(full.days()).hasSize(VisitReport.DAYS);
        assertThat(full.lastDayByReader()).hasSize(DocumentVisits.MAX_READERS);
    }

    private static CallCounter counter(ReplicatedStore store) throws IOException {
        PublishedAppStore apps = new PublishedAppStore(store.map(PublishedAppStore.TYPE), Accounts.BY_NAME);
        return new CallCounter(apps.attach(store.map(DailyCalls.TYPE)), TIME);
    }

    private PublishedVisits report(CallCounter calls) throws InterruptedException {
        FakeNode node = new FakeNode() {
            @Override
            public List<Session> history(HistoryQuery query) {
                return ended.stream()
                        .filter(query::matches)
                        .limit(query.limit())
                        .toList();
            }
        };
        return new VisitReport(new History(agent, _ -> node), calls, documents, TIME).of(app);
    }

    private void add(String owner, String name, String guid, int daysAgo) {
        Instant at = FakeAgent.NOW.minus(Duration.ofDays(daysAgo)).minusSeconds(ended.size());
        ended.add(new Session(
                SessionId.of(ByteBuffer.allocate(10).putInt(ended.size()).array()),
                new SessionKey(Owner.parse(owner), app.app(), name),
                new SessionSpec(
                        Purpose.of(new SessionKey(Owner.parse(owner), app.app(), name)),
                        new KindId("shiny"),
                        Resources.NONE,
                        Selection.NONE,
                        List.of(),
                        Optional.of(guid),
                        Optional.empty()),
                FakeAgent.NODE,
                at,
                new SessionState.Ended(new End.Stopped("ada"), at),
                Sharing.NONE,
                Optional.empty()));
    }
}
