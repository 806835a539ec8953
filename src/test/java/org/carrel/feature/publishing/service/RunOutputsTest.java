package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.publishing.service.PublishingFixture.asker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.http.RequestId;
import org.carrel.base.json.Json;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.TemporaryMailException;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.Digest;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.Listing;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.content.DocumentFiles;
import org.carrel.feature.publishing.metadata.ReportMetadata;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.outputs.LocalRuns;
import org.carrel.feature.publishing.outputs.OutputFiles;
import org.carrel.feature.publishing.outputs.ReportMail;
import org.carrel.feature.publishing.outputs.Reports;
import org.carrel.feature.publishing.outputs.Subscriptions;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunHistory;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.session.StartResult;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.Await;
import org.carrel.support.TarGz;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the execution of runs on node 1, and their outputs and emails on node 2.
class RunOutputsTest {
    private static final Publishing.Actor BEN = asker("ben", "publishers");
    private static final UserId ADA = new UserId("ada");
    private static final UserId ZOE = new UserId("zoe");

    @TempDir
    Path directory;

    private final List<String> checkedParameters = new CopyOnWriteArrayList<>();
    private final FakeRenderer renderer = new FakeRenderer();
    private final BlockingQueue<Mail> sent = new LinkedBlockingQueue<>();
    private final Set<UserId> disabled = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<IOException> mailRefusals = new LinkedBlockingQueue<>();
    private volatile CompletableFuture<Boolean> mailAccepted = CompletableFuture.completedFuture(true);
    private PublishingFixture lab;
    private PublishingFixture.Machine gateway;
    private String guid;
    private Map<String, String> environment = Map.of();
    private LocalRuns executor;
    private RunStore runs;
    private OutputFiles outputs;
    private Subscriptions subscriptions;

    private MailQueue queue;
    private Supplier<ReportMail> openMail;
    private ReportMail mail;

    @BeforeEach
    void open() throws Exception {
        lab = new PublishingFixture(directory, 2, false);
        lab.mode = "r-script";
        gateway = lab.node(2);
        executor = openExecutor();
        runs = new RunStore(gateway.store.map(RunStore.TYPE));
        openOutputs();
        subscriptions = new Subscriptions(gateway.appStore.attach(gateway.store.map(Subscriptions.TYPE)), lab.accounts);
        UserAddresses addresses = user -> Optional.of(new MailAddress(user + "@lab.example"));
        var users = new UserStatuses(
                lab.accounts,
                user -> disabled.contains(user) ? new UserStatus.Disabled() : new UserStatus.Active(Set.of()),
                () -> 0);
        var notices = gateway.appStore.attach(gateway.store.map(ReportMail.TYPE));
        queue = new MailQueue(this::send, 60_000, lab.clock);
        openMail = () -> new ReportMail(new ReportMail.Parts(
                queue,
                directory.resolve("outbox"),
                URI.create("https://lab.example"),
                new Reports(gateway.appStore, runs, outputs, false),
                subscriptions,
                addresses,
                notices,
                users,
                lab.clock));
        mail = openMail.get();
        guid = gateway.publishing.create(BEN, "tides", "Tides").guid();
        deploy(upload("one"));
        permit(ADA, ZOE);
    }

    @AfterEach
    void close() {
        queue.close();
        executor.close();
        lab.close();
    }

    @Test
    void a_notebook_is_checked_for_hidden_code_before_it_is_served() throws Exception {
        lab.mode = "jupyter-static";
        deploy(upload("two"));
        Path served = new DocumentFiles(gateway.service.installer(), outputs)
                .current(app(), live())
                .open()
                .directory();
        assertThat(renderer.corrected).containsExactly(served);
    }

    @Test
    void versions_of_a_notebook_share_no_cached_page_because_only_one_may_hide_its_code() throws Exception {
        lab.mode = "jupyter-static";
        DocumentFiles files = new DocumentFiles(gateway.service.installer(), outputs);
        deploy(upload("two"));
        var first = files.current(app(), live()).open();
        AppVersion it = live();
        AppVersion next = new AppVersion(
                it.id() + 1,
                it.number() + 1,
                it.by(),
                it.at(),
                it.bundle(),
                it.bytes(),
                it.requirements(),
                it.release());
        var second = files.current(app(), next);
        assertThat(second.open().directory()).isEqualTo(first.directory());
        assertThat(second.id()).isEqualTo(second.open().id()).isNotEqualTo(first.id());
    }

    @Test
    void a_run_and_its_result_survive_restarts_and_the_run_starts_once() throws Exception {
        start("a");
        await(() -> renderer.starts.get() == 1);
        restart();
        start("a");
        assertThat(renderer.running).hasSize(1);
        renderer.endings.add("high tide");
        RunResult result = resultOf("a");
        restart();
        start("a");

        assertThat(resultOf("a")).isEqualTo(result);
        assertThat(gateway.archives.has(result.output().orElseThrow()))
                .as("copied before it is reported")
                .isTrue();
        assertThat(renderer.starts).hasValue(1);
        assertThat(renderer.running).isEmpty();
    }

    @Test
    void a_secret_is_in_neither_the_error_nor_the_log_nor_the_journal_of_an_ended_run() throws Exception {
        gateway.publishing.setVariables(BEN, guid, Map.of("KEY", Optional.of(new SecretValue("hunter22"))));
        start("a");
        restart();
        renderer.endings.add("error hunter22");
        RunResult result = resultOf("a");

        assertThat(result.error()).contains("error ***");
        assertThat(lab.node(1).archives.path(result.log().orElseThrow())).hasContent("error ***");
        assertThat(directory.resolve("runs/a.json")).content().doesNotContain("hunter22");
    }

    @Test
    void runs_are_queued_and_end_when_they_are_canceled_or_time_out() throws Exception {
        for (int i = 0; i < LocalRuns.MAX_CONCURRENT; i++) startFor("user" + i, "job" + i);
        start("never");
        start("later");
        await(() -> renderer.starts.get() == LocalRuns.MAX_CONCURRENT);
        executor.cancel("never");
        assertThat(resultOf("never").error()).contains("the run was canceled");
        assertThat(renderer.starts).hasValue(LocalRuns.MAX_CONCURRENT);

        executor.cancel("job0");
        await(() -> renderer.starts.get() == LocalRuns.MAX_CONCURRENT + 1);
        lab.clock.advance(Duration.ofSeconds(61));
        assertThat(resultOf("later").error()).contains("the run exceeded its time limit of 60 s");
        await(renderer.running::isEmpty);
    }

    @Test
    void one_publisher_leaves_room_for_the_runs_of_others() throws Exception {
        for (int i = 0; i < LocalRuns.MAX_CONCURRENT; i++) start("job" + i);
        startFor("zoe", "other");
        await(() -> renderer.starts.get() > LocalRuns.MAX_PER_PUBLISHER);
        assertThat(executor.status("other").orElseThrow().phase()).isEqualTo(RunExecutor.Phase.RUNNING);
        assertThat(executor.status("job2").orElseThrow().phase()).isEqualTo(RunExecutor.Phase.QUEUED);
    }

    @Test
    void a_queued_run_gets_and_redacts_the_secrets_that_are_current_when_it_starts() throws Exception {
        gateway.publishing.setVariables(BEN, guid, Map.of("OLD", Optional.of(new SecretValue("hunter22"))));
        for (String executionId : List.of("a", "b", "queued")) start(executionId);
        await(() -> renderer.starts.get() >= 2);
        gateway.publishing.setVariables(
                BEN, guid, Map.of("OLD", Optional.empty(), "NEW", Optional.of(new SecretValue("hunter33"))));
        renderer.endings.addAll(Collections.nCopies(3, "error hunter33"));

        assertThat(resultOf("queued").error()).contains("error ***");
        assertThat(renderer.lastSecrets).containsOnlyKeys("NEW");
    }

    @Test
    void a_queued_run_keeps_its_parameters_through_a_restart() throws Exception {
        for (String executionId : List.of("a", "b")) start(executionId);
        await(() -> renderer.starts.get() == 2);
        environment = Map.of(RunParameters.VARIABLE, "{\"year\":2025}");
        start("queued");
        restart();
        renderer.endings.addAll(Collections.nCopies(3, "high tide"));
        resultOf("queued");
        assertThat(renderer.lastEnvironment).isEqualTo(environment);
        assertThat(checkedParameters).containsOnly(environment.get(RunParameters.VARIABLE));
    }

    @Test
    void the_library_dates_a_report_by_its_newest_output() throws Exception {
        lab.clock.advance(Duration.ofSeconds(1));
        Instant rendered = run("monday").result().orElseThrow().at();
        lab.clock.advance(Duration.ofSeconds(1));
        run("error");
        assertThat(gateway.catalog.listing(app().app())).contains(new Listing("script", List.of("ben"), rendered));
        deploy(upload("two"));
        assertThat(gateway.catalog.listing(app().app()).map(Listing::updated)).contains(live().at());
    }

    @Test
    void a_report_is_marked_while_the_last_run_of_its_live_version_has_failed() throws Exception {
        gateway.catalog.showFailedRuns(runs::failedAt);
        run("error");
        run("monday");
        assertThat(gateway.catalog.runFailedAt(app().app())).isEmpty();
        Run failed = run("error");
        runs.save(guid, Run.of(Instant.EPOCH, Optional.empty(), live().id(), failed.claim()));
        assertThat(gateway.catalog.runFailedAt(app().app()))
                .isEqualTo(failed.result().map(RunResult::at));
        deploy(upload("two"));
        assertThat(gateway.catalog.runFailedAt(app().app())).isEmpty();
    }

    @Test
    void a_run_with_an_unreadable_record_fails_and_leaves_nothing_behind() throws Exception {
        start("damaged");
        await(() -> renderer.starts.get() == 1);
        Path orphan = renderer.running.values().iterator().next();
        start("intact");
        await(() -> renderer.starts.get() == 2);
        executor.close();
        Path file = Files.writeString(directory.resolve("runs/damaged.json"), "{hunter22");
        executor = openExecutor();

        assertThat(file).content().doesNotContain("hunter22");
        assertThat(resultOf("damaged").succeeded()).isFalse();
        assertThat(orphan.getParent()).doesNotExist();
        assertThat(renderer.running).hasSize(1);
        renderer.endings.add("high tide");
        assertThat(resultOf("intact").error()).isEmpty();
    }

    @Test
    void an_output_that_is_too_large_is_not_reported_as_an_upload() throws Exception {
        assertThat(run("x".repeat(5 << 20)).result().flatMap(RunResult::error).orElseThrow())
                .startsWith("the run's output is too large");
    }

    @Test
    void viewers_see_the_newest_good_output_of_the_live_version() throws Exception {
        int first = live().id();
        run("monday");
        Run tuesday = run("tuesday");
        run("error");
        awaitLinked("tuesday");
        assertThat(shown()).isEqualTo("tuesday");

        deploy(upload("two"));
        assertThat(shown()).isEqualTo("two");
        assertThat(Path.of(entry("ada", "default").app().environment().get("CARREL_OUTPUT")))
                .doesNotExist();
        assertThat(entry("ada", "output-" + tuesday.id()).problem().map(Message::text))
                .isPresent();
        assertThat(entry("ben", "output-" + tuesday.id()).problem().map(Message::text))
                .isEmpty();
        Reports reports = new Reports(gateway.appStore, runs, outputs, false);
        assertThat(reports.outputs(asker("ada").who(), app())).isEmpty();
        assertThat(reports.find(asker("eve").who(), guid)).isEmpty();

        deploy(first);
        assertThat(shown()).isEqualTo("tuesday");
        Output monday = reports.outputs(asker("ada").who(), app()).getLast();
        assertThat(gateway.code(new SessionKey(ADA, app().app(), monday.sessionName())))
                .isEqualTo("monday");
    }

    @Test
    void the_cleanup_keeps_only_recorded_outputs_of_existing_apps() throws Exception {
        Digest dropped = run("old").output().orElseThrow();
        RunResult kept = run("new").result().orElseThrow();
        for (int i = 0; i < RunHistory.SUCCESSES_KEPT; i++) save(kept);
        await(() -> Files.getLastModifiedTime(gateway.archives.path(dropped)).toMillis() == 0);

        gateway.sweep(Set.of());
        assertThat(gateway.archives.local().all())
                .contains(kept.output().orElseThrow())
                .doesNotContain(dropped);
        gateway.publishing.delete(BEN, guid);
        gateway.sweep(Set.of());
        assertThat(gateway.archives.local().all()).doesNotContain(kept.output().orElseThrow());
    }

    @Test
    void a_rollback_stops_the_sessions_that_show_the_withdrawn_outputs_to_viewers() throws Exception {
        int first = live().id();
        Session beforeAnyRun = openSession("zoe", "default");
        deploy(upload("two"));
        var obsolete = new ObsoleteAppSessions(gateway.catalog, gateway.agent, gateway.agent);
        obsolete.run();
        assertThat(isLive(beforeAnyRun)).isTrue();
        String output = "output-" + run("monday").id();
        List<Session> viewers = List.of(openSession("ada", "default"), openSession("ada", output));
        List<Session> owners = List.of(openSession("ben", "version-2"), openSession("ben", output));
        obsolete.run();
        assertThat(isLive(beforeAnyRun)).isFalse();
        assertThat(viewers).allMatch(this::isLive);

        deploy(first);
        obsolete.run();
        assertThat(viewers).noneMatch(this::isLive);
        assertThat(owners).allMatch(this::isLive);
        assertThat(gateway.catalog.versionOf(owners.getLast()))
                .contains(new SessionVersion(Optional.of(2), SessionVersion.Status.WITHDRAWN));
    }

    @Test
    void a_deleted_output_disappears_from_open_sessions_and_does_not_come_back() throws Exception {
        run("monday");
        String id = run("leak").id();
        Run leak = runs.of(guid).find(id).orElseThrow();
        Session session = openSession("ada", "output-" + id);
        awaitLinked("leak");

        runs.deleteOutput(guid, leak);
        var ofOtherGateway = new RunHistory(List.of(leak.with(leak.claim().takenOverBy(new NodeName("n1")))));
        assertThat(ofOtherGateway.merged(runs.of(guid))).isEqualTo(runs.of(guid));
        assertThat(shown()).isEqualTo("monday");
        assertThat(entry("ben", "output-" + id).problem().map(Message::text)).isPresent();
        awaitLinked("monday");
        await(() -> !isLive(session));

        runs.deleteOutput(guid, runs.of(guid).runs().getLast());
        await(() -> PrivateDirectory.list(gateway.files.outputs()).isEmpty());
        assertThat(shown()).isEqualTo("one");
    }

    @Test
    void a_missing_output_is_requested_at_growing_intervals() throws Exception {
        gateway.hasEngine = true;
        gateway.isPartitioned = true;
        Digest output =
                lab.node(1).archives.put(PublishingFixture.bundle("monday").readAllBytes());
        save(new RunResult(lab.clock.instant(), Optional.empty(), Optional.of(output), Optional.empty()));
        for (int seconds : List.of(10, 10, 20, 39)) {
            assertThat(shown()).isEqualTo("one");
            lab.clock.advance(Duration.ofSeconds(seconds));
        }
        gateway.isPartitioned = false;
        assertThat(shown()).isEqualTo("one");
        lab.clock.advance(Duration.ofSeconds(1));
        assertThat(shown()).isEqualTo("monday");
    }

    /// A backup contains the records and the archives, but no unpacked files or links.
    @Test
    void a_restored_node_serves_its_outputs_without_other_nodes() throws Exception {
        run("monday");
        awaitLinked("monday");
        lab.node(1).isPartitioned = true;
        gateway.close();
        PrivateDirectory.remove(directory.resolve("n2/published"));
        lab.restart(2);
        gateway = lab.node(2);
        runs = new RunStore(gateway.store.map(RunStore.TYPE));
        openOutputs();
        awaitLinked("monday");
    }

    @Test
    void a_failure_is_reported_first_even_if_the_queue_for_subscribers_is_full() throws Exception {
        subscriptions.add(guid, ADA);
        Run good = run("monday");
        mailAccepted = new CompletableFuture<>();
        mail.finished(app(), good);
        nextMail();
        for (int i = 0; i < 10_000; i++) mail.finished(app(), good);
        mail.finished(app(), run("error"));
        mailAccepted.complete(true);
        assertThat(nextMail().subject()).isEqualTo("Run failed: Tides");
    }

    @Test
    void the_sources_are_copied_before_any_run() throws Exception {
        await(() -> lab.node(1).archives.has(live().bundle()));
    }

    @Test
    void only_current_members_of_the_audience_get_the_email() throws Exception {
        List<UserId> others =
                Stream.of("left", "off", "gone", "quit").map(UserId::new).toList();
        for (UserId user : others) subscriptions.add(guid, user);
        subscriptions.add(guid, ADA);
        disabled.add(others.get(1));
        lab.accounts.replaceByNewcomer("gone");
        subscriptions.remove(guid, others.get(3));
        permit(ADA, others.get(1), others.get(2), others.get(3));

        mail.finished(app(), run("monday"));
        Mail first = nextMail();
        mail.finished(app(), run("tuesday"));

        assertThat(first.to()).hasToString("ada@lab.example");
        assertThat(first.text())
                .contains("https://lab.example/content/" + guid + "/", "https://lab.example/reports/" + guid);
        assertThat(nextMail().to()).as("the email about the second run").isEqualTo(first.to());
    }

    @Test
    void each_run_sends_its_own_email_unless_it_is_suppressed_or_its_output_is_deleted() throws Exception {
        holdEmails();
        mail.finished(app(), run("{'rsc_email_subject':'Flood','rsc_email_body_html':'<body>Run</body>'}"));
        mail.finished(app(), run("{'rsc_email_subject':'No flood','rsc_email_suppress_scheduled':true}"));
        mail.finished(app(), run("{'rsc_email_subject':'Leak'}"));
        runs.deleteOutput(guid, runs.of(guid).runs().getFirst());
        mail.finished(app(), run("{'rsc_email_body_text':'Storm'}"));
        mailAccepted.complete(true);
        Mail flood = nextMail();
        assertThat(flood.subject()).isEqualTo("Flood");
        assertThat(flood.html().orElseThrow()).containsSubsequence("Run", "/reports/" + guid, "</body>");
        assertThat(nextMail().text()).startsWith("Storm").contains("/reports/" + guid);
    }

    @Test
    void an_email_that_outlasts_its_output_becomes_the_standard_email() throws Exception {
        holdEmails();
        Run flood = run("{'rsc_email_subject':'Flood'}");
        mail.finished(app(), flood);
        for (int i = 0; i < RunHistory.SUCCESSES_KEPT; i++) save(flood.result().orElseThrow());
        mailAccepted.complete(true);
        assertThat(nextMail().subject()).isEqualTo("Updated: Tides");
    }

    @Test
    void an_email_that_waits_during_a_restart_is_sent_afterward() throws Exception {
        subscriptions.add(guid, ADA);
        mailRefusals.add(new TemporaryMailException("421 try again later"));
        mail.finished(app(), run("{'rsc_email_subject':'Flood'}"));
        Await.until("the email is deferred", mailRefusals::isEmpty);
        queue.close();

        queue = new MailQueue(this::send, 60_000, lab.clock);
        openMail.get().resume();
        assertThat(nextMail().subject()).isEqualTo("Flood");
        Await.until(
                "no further restart repeats it",
                () -> directory.resolve("outbox").toFile().list().length == 0);
    }

    @Test
    void owners_get_one_email_a_day_about_failures_even_if_the_first_attempt_is_refused() throws Exception {
        subscriptions.add(guid, ADA);
        Run failed = run("error in private data");
        Run good = run("monday");
        mailRefusals.add(new TemporaryMailException("421 try again later"));
        mail.finished(app(), failed);
        mail.finished(app(), good);
        assertThat(nextMail().to()).hasToString("ada@lab.example");
        lab.clock.advance(Duration.ofMinutes(2));
        assertThat(nextMail().text()).contains("/published/" + guid).doesNotContain("private data");

        mail.finished(app(), failed);
        mail.finished(app(), good);
        assertThat(nextMail().to()).hasToString("ada@lab.example");
        lab.clock.advance(Duration.ofDays(1));
        mail.finished(app(), failed);
        assertThat(nextMail().to()).hasToString("ben@lab.example");
    }

    private void send(Mail email) throws IOException {
        if (!mailRefusals.isEmpty()) throw mailRefusals.remove();
        sent.add(email);
        mailAccepted.join();
    }

    /// Subscribes ada, and keeps the mail server busy until `mailAccepted` is completed.
    private void holdEmails() throws Exception {
        subscriptions.add(guid, ADA);
        mailAccepted = new CompletableFuture<>();
        mail.finished(app(), run("monday"));
        nextMail();
    }

    private Mail nextMail() throws InterruptedException {
        return Objects.requireNonNull(sent.poll(20, TimeUnit.SECONDS), "no email was sent");
    }

    private LocalRuns openExecutor() throws IOException {
        var node = lab.node(1);
        return LocalRuns.open(new LocalRuns.Parts(
                directory.resolve("runs"),
                renderer,
                (_, _, _, parameters, context) -> {
                    parameters.ifPresent(checkedParameters::add);
                    return context;
                },
                node.appStore,
                node.archives,
                node.files,
                node.service.installer(),
                node.others,
                lab.clock,
                new BackgroundQueue()));
    }

    private void openOutputs() {
        outputs = new OutputFiles(new OutputFiles.Parts(
                gateway.appStore, runs, gateway.archives, gateway.files, renderer, gateway.others));
        outputs.start();
        gateway.catalog.serveOutputs(outputs::of);
    }

    private Session openSession(String user, String name) {
        gateway.agent.offer(entry(user, name).app(), Optional.empty());
        gateway.agent.redefine(entry(user, name).app());
        StartResult result = gateway.agent.startSession(
                new SessionKey(new UserId(user), app().app(), name), new RequestId(user + name));
        return ((StartResult.Granted) result).session();
    }

    private boolean isLive(Session session) {
        return gateway.agent.current().sessions().get(session.id()).state().isLive();
    }

    private void awaitLinked(String text) throws Exception {
        Path page = Path.of(entry("ada", "default").app().environment().get("CARREL_OUTPUT"), "app.R");
        await(() -> {
            try {
                return Files.readString(page).equals(text);
            } catch (NoSuchFileException notLinked) {
                return false;
            }
        });
    }

    private void restart() throws IOException {
        executor.close();
        executor = openExecutor();
    }

    private PublishedApp app() {
        return gateway.appStore.find(guid).orElseThrow();
    }

    private AppVersion live() {
        return app().history().live().orElseThrow();
    }

    private AppCatalog.Entry entry(String user, String session) {
        return gateway.catalog
                .find(new SessionKey(new UserId(user), app().app(), session))
                .orElseThrow();
    }

    private String shown() throws Exception {
        return Files.readString(
                gateway.files.tree(outputs.newestAvailable(app(), live())).resolve("app.R"));
    }

    private void permit(UserId... users) throws Exception {
        gateway.publishing.permit(BEN, app(), new Permissions(app().owners(), false, Set.of(users), Set.of()));
    }

    private int upload(String code) throws Exception {
        return gateway.publishing
                .upload(BEN, guid, PublishingFixture.bundle(code))
                .id();
    }

    private void deploy(int version) throws Exception {
        String id = gateway.publishing
                .deploy(BEN, guid, OptionalInt.of(version), true)
                .id();
        await(() -> gateway.publishing
                .await(BEN.who(), id, 0, Duration.ZERO)
                .deployment()
                .succeeded());
    }

    private void start(String executionId) throws Exception {
        assertThat(executor.start(new RunExecutor.Execution(executionId, app(), live().id(), 60, environment)))
                .isEmpty();
    }

    private void startFor(String publisher, String executionId) throws Exception {
        ObjectNode app = ((ObjectNode) Json.tree(app())).set("publisher", Json.tree(new UserId(publisher)));
        assertThat(executor.start(new RunExecutor.Execution(
                        executionId, Json.readResponse(app, PublishedApp.class), live().id(), 60, environment)))
                .isEmpty();
    }

    private RunResult resultOf(String executionId) throws Exception {
        await(() -> executor.status(executionId).orElseThrow().result().isPresent());
        return executor.status(executionId).orElseThrow().result().orElseThrow();
    }

    private Run run(String ending) throws Exception {
        String executionId = UUID.randomUUID().toString();
        renderer.endings.add(ending);
        start(executionId);
        return save(resultOf(executionId));
    }

    private Run save(RunResult result) throws IOException {
        lab.clock.advance(Duration.ofSeconds(1));
        Instant now = lab.clock.instant();
        Run run = Run.of(
                        now,
                        Optional.empty(),
                        live().id(),
                        new Run.Claim(1, new NodeName("n2"), Optional.of(new NodeName("n1")), now, 0))
                .with(result);
        runs.save(guid, run);
        return run;
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            Thread.sleep(2);
        }
    }

    /// A process prints the next of the `endings`. It fails if that text starts with "error", and otherwise outputs it.
    /// A JSON object also becomes the metadata.
    private static final class FakeRenderer implements Renderer {
        final BlockingQueue<String> endings = new LinkedBlockingQueue<>();
        final Map<SessionId, Path> running = new ConcurrentHashMap<>();
        final Set<Path> corrected = ConcurrentHashMap.newKeySet();
        final AtomicInteger starts = new AtomicInteger();
        volatile Map<String, SecretValue> lastSecrets = Map.of();
        volatile Map<String, String> lastEnvironment = Map.of();

        @Override
        public Optional<String> problem(AppVersion version) {
            return Optional.empty();
        }

        @Override
        public Handle start(
                SessionId id,
                AppVersion version,
                Map<String, String> environment,
                BuildContext context,
                Path outputFile) {
            running.put(id, outputFile);
            lastSecrets = context.secrets();
            lastEnvironment = environment;
            starts.incrementAndGet();
            return new Handle("fake", 1, Map.of());
        }

        @Override
        public void await(SessionId id, Handle handle, BuildContext context, StopCheck stopCheck)
                throws PublishRefusal, IOException, InterruptedException {
            String text;
            while ((text = endings.poll(2, TimeUnit.MILLISECONDS)) == null) stopCheck.run();
            context.log().output(text);
            if (text.startsWith("error")) throw PublishRefusal.badRequest(text);
            TarGz output = new TarGz().file("app.R", text);
            if (text.startsWith("{")) output.file(ReportMetadata.FILE, text.replace('\'', '"'));
            Files.write(running.get(id), output.bytes());
        }

        @Override
        public void remove(SessionId id, Optional<Handle> handle) {
            running.remove(id);
        }

        @Override
        public void removeAllExcept(Set<SessionId> kept) {
            running.keySet().retainAll(kept);
        }

        @Override
        public void removeHiddenCode(AppVersion version, Path output, ReleaseFiles files) {
            corrected.add(output);
        }

        @Override
        public String startPage(Path output) {
            return "app.R";
        }
    }
}
