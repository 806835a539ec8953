package org.carrel.feature.publishing.outputs;

import static org.carrel.support.FakePublishing.GUID;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.audit.Audit;
import org.carrel.base.mail.MailQueue;
import org.carrel.cluster.content.ContentPeers;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.Digest;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.PublishPeers;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakePublishing;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TarGz;
import org.carrel.support.TestClock;
import org.carrel.support.TestContent;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.carrel.web.rest.Route;

/// The REST routes for reports. The user root owns one report, which has one output.
public final class ReportFixture {
    private static final UserId ROOT = new UserId("root");
    private static final Run RUN =
            Run.of(Instant.EPOCH, Optional.empty(), 101, Run.Claim.by(FakeAgent.NODE, Instant.EPOCH));
    private static final Disk DISK = Disk.create();

    private final TestClock clock = new TestClock();

    public final List<Route> routes;

    /// The files that all instances share.
    private record Disk(SharedContent archives, ReleaseFiles files, Digest output) {
        static Disk create() {
            try {
                Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "reports");
                var archives = TestContent.in(directory.resolve("archives"));
                return new Disk(
                        archives,
                        new ReleaseFiles(directory.resolve("published"), archives, 1 << 20, new TestClock()),
                        archives.put(new TarGz().file("index.html", "high tide").bytes()));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    public ReportFixture(UserStatuses users, Audit audit) {
        try {
            ReplicatedStore store = Stores.on(new MemoryDisk(), clock);
            Reports reports = oneReport(store);
            PublishedAppStore apps = reports.apps();
            var subscriptions = new Subscriptions(apps.attach(store.map(Subscriptions.TYPE)), Accounts.BY_NAME);
            UserAddresses addresses = _ -> Optional.of(new MailAddress("root@lab.example"));
            var mail = new ReportMail(new ReportMail.Parts(
                    new MailQueue(_ -> {}, 60_000, clock),
                    Path.of("target/outbox"),
                    URI.create("https://lab.example"),
                    reports,
                    subscriptions,
                    addresses,
                    apps.attach(store.map(ReportMail.TYPE)),
                    users,
                    clock));
            routes = new ReportResources(reports, subscriptions, addresses, Optional.of(mail), audit).routes();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Reports oneReport(ReplicatedStore store) throws IOException {
        var records = store.map(PublishedAppStore.TYPE);
        AppRecord app = AppRecord.create(
                GUID, 1, Accounts.BY_NAME.idOf(ROOT), AppNames.of("sales", "Sales", Set.of()), FakeAgent.NOW, "test");
        records.update(GUID, _ -> app.with(new FakePublishing("rmd-static").app.history()));
        var apps = new PublishedAppStore(records, Accounts.BY_NAME);
        var runs = new RunStore(store.map(RunStore.TYPE));
        runs.save(
                GUID,
                RUN.with(new RunResult(FakeAgent.NOW, Optional.empty(), Optional.of(DISK.output()), Optional.empty())));
        var files = new OutputFiles(new OutputFiles.Parts(
                apps, runs, DISK.archives(), DISK.files(), null, new PublishPeers(() -> ContentPeers.NONE)));
        return new Reports(apps, runs, files, false);
    }

    /// Returns a request that succeeds, or empty for another feature's route.
    public Optional<TestRequest> sampleRequest(Route route) {
        if (!routes.contains(route)) return Optional.empty();
        TestRequest request = TestRequest.of(
                        route.method(),
                        route.path().text().replace("{guid}", GUID).replace("{run}", RUN.id()))
                .as(ROOT.value())
                .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF);
        return Optional.of(request);
    }
}
