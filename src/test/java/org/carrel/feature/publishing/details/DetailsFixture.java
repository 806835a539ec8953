package org.carrel.feature.publishing.details;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.History;
import org.carrel.cluster.content.ContentPeers;
import org.carrel.cluster.content.SharedContent;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.AppDetailsStore;
import org.carrel.feature.publishing.service.ItemOptions;
import org.carrel.feature.publishing.service.OptionEditor;
import org.carrel.feature.publishing.service.PublishPeers;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.service.UploadedFiles;
import org.carrel.feature.publishing.visits.CallCounter;
import org.carrel.feature.publishing.visits.DailyCalls;
import org.carrel.feature.publishing.visits.DocumentVisits;
import org.carrel.feature.publishing.visits.VisitCounter;
import org.carrel.feature.publishing.visits.VisitReport;
import org.carrel.feature.publishing.visits.VisitResources;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakePublishing;
import org.carrel.support.Stores;
import org.carrel.support.TestContent;
import org.carrel.web.rest.Route;

/// The routes for the picture, memory, options, visits and downloads of the app in [FakePublishing].
public final class DetailsFixture {
    /// An image of one pixel.
    public static final byte[] PNG = Base64.getDecoder()
            .decode("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGMwaDgAAAJUAXHIMWMAAAAAAElFTkSuQmCC");

    /// All fixtures of a test run share the archives, because they store the same two files.
    private static final SharedContent ARCHIVES = archives();

    private final PublishedAppStore apps = new PublishedAppStore(Stores.map(PublishedAppStore.TYPE), Accounts.BY_NAME);
    public final AppDetailsStore store = new AppDetailsStore(Stores.map(AppDetailsStore.TYPE), apps, ARCHIVES);

    public List<Route> routes(PublishedMapper mapper, History history, Audit audit) {
        Publishing publishing = mapper.publishing();
        InstantSource time = () -> FakeAgent.NOW;
        UploadedFiles files = new UploadedFiles(apps, store, ARCHIVES, new PublishPeers(() -> ContentPeers.NONE));
        CallCounter calls = new CallCounter(apps.attach(Stores.map(DailyCalls.TYPE)), time);
        ItemOptions options = new ItemOptions(apps, Stores.map(ItemOptions.TYPE));
        VisitCounter visits = new VisitCounter(apps.attach(Stores.map(DocumentVisits.TYPE)), time);
        return Stream.of(
                        new UploadedFileResources(publishing, mapper, store, files, audit).routes(),
                        new MemoryResources(publishing, store, PublishingRules.DEFAULT, history.views()).routes(),
                        new OptionResources(new OptionEditor(publishing, apps, options)).routes(),
                        new VisitResources(publishing, new VisitReport(history, calls, visits, time)).routes())
                .flatMap(List::stream)
                .toList();
    }

    private static SharedContent archives() {
        try {
            Path directory = Files.createTempDirectory("carrel-archives");
            SharedContent archives = TestContent.in(directory);
            Path bundle = Files.writeString(archives.path(FakePublishing.DIGEST), "bundle");
            for (Path path : List.of(directory, bundle, archives.path(archives.put(PNG))))
                path.toFile().deleteOnExit();
            return archives;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
