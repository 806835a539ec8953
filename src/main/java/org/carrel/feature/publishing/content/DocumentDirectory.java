package org.carrel.feature.publishing.content;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedCatalog;
import org.carrel.feature.publishing.visits.VisitCounter;
import org.carrel.session.access.Document;
import org.carrel.session.access.Documents;

/// Finds the documents among the published items, by ID and by name.
public final class DocumentDirectory implements Documents {
    private final Parts parts;
    private volatile Index index = new Index(Map.of(), Map.of());

    public record Parts(
            PublishedAppStore store,
            PublishedCatalog catalog,
            ContentAccess access,
            UserStatus.Lookup users,
            Function<PublishedApp, List<Output>> outputs,
            DocumentFiles files,
            VisitCounter visits,
            Views views) {}

    private record Index(Map<String, PublishedApp> source, Map<String, Entry> byPrefix) {}

    private record Entry(ContentAccess.Item item, Optional<PublishedDocument> live) {}

    public DocumentDirectory(Parts parts) {
        this.parts = parts;
    }

    @Override
    public Optional<Document> find(SessionId id) {
        Entry entry = entries().get(DocumentIds.prefix(id));
        if (entry == null) return Optional.empty();
        return entry.live()
                .filter(it -> it.id().equals(id))
                .or(() -> previewOrOutput(entry.item(), it -> it.id().equals(id)))
                .map(Document.class::cast);
    }

    /// Returns the GUID of the item that a document belongs to, without blocking.
    public Optional<String> itemOf(SessionId id) {
        return find(id).map(_ -> entries().get(DocumentIds.prefix(id)))
                .map(it -> it.item().app().guid());
    }

    @Override
    public Result open(Principal reader, AppId app, String name) {
        Optional<ContentAccess.Item> item =
                parts.catalog().claim(app).flatMap(it -> parts.access().find(it.guid()));
        if (item.isEmpty()) return new NeedsSession();
        Result result = open(reader, item.get(), name);
        // COMPAT(0.10.0): A load balancer may send the reader's next request to an old gateway, which can only reach a
        // session.
        return result instanceof Opened
                        && MinimumVersion.V0_11.isMissedByAGateway(parts.views().current())
                ? new NeedsSession()
                : result;
    }

    private Result open(Principal reader, ContentAccess.Item item, String name) {
        Optional<PublishedDocument> live = PublishedDocument.live(parts, item);
        boolean isPreview = PublishedCatalog.PREVIEW.matcher(name).matches();
        if (!isPreview && !Output.SESSION_NAME.matcher(name).matches())
            return live.isPresent() ? admit(reader, live.get(), Document.NO_ACCESS) : new NeedsSession();
        Optional<PublishedDocument> named =
                previewOrOutput(item, it -> it.name().equals(name));
        if (named.isPresent())
            return admit(reader, named.get(), isPreview ? PublishedCatalog.OWNERS_ONLY : PublishedCatalog.NO_OUTPUT);
        // The versions of one item can be of different kinds.
        if (live.isEmpty()
                || item.app().history().built().anyMatch(it -> it.previewName().equals(name)))
            return new NeedsSession();
        return new Refused(isPreview ? PublishedCatalog.NO_VERSION : PublishedCatalog.NO_OUTPUT);
    }

    private static Result admit(Principal reader, Document document, Message refusal) {
        return document.admits(reader) ? new Opened(document) : new Refused(refusal);
    }

    private Optional<PublishedDocument> previewOrOutput(ContentAccess.Item item, Predicate<Document> isWanted) {
        return PublishedDocument.previewsAndOutputs(parts, item)
                .filter(isWanted)
                .findFirst();
    }

    private Map<String, Entry> entries() {
        Map<String, PublishedApp> source = parts.store().byGuid();
        Index current = index;
        if (current.source() == source) return current.byPrefix();
        Map<String, Entry> byPrefix = new HashMap<>();
        for (String guid : source.keySet())
            parts.access()
                    .find(guid)
                    .ifPresent(item -> byPrefix.putIfAbsent(
                            DocumentIds.prefix(DocumentIds.ofLive(guid)),
                            new Entry(item, PublishedDocument.live(parts, item))));
        index = new Index(source, byPrefix);
        return byPrefix;
    }
}
