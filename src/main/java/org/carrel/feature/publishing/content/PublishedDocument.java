package org.carrel.feature.publishing.content;

import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.http.ServedTree;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.session.access.Document;

/// The live version, a preview or an output of a static item, with the rule for who may read it.
record PublishedDocument(
        DocumentDirectory.Parts parts,
        ContentAccess.Item item,
        SessionId id,
        String name,
        AppVersion source,
        Optional<Output> output)
        implements Document {

    /// @return empty unless the version that `/app/APP` opens is static
    static Optional<PublishedDocument> live(DocumentDirectory.Parts parts, ContentAccess.Item item) {
        return item.app()
                .defaultVersion()
                .filter(PublishedDocument::isStatic)
                .map(version -> new PublishedDocument(
                        parts,
                        item,
                        DocumentIds.ofLive(item.app().guid()),
                        SessionKey.DEFAULT_NAME,
                        version,
                        Optional.empty()));
    }

    static Stream<PublishedDocument> previewsAndOutputs(DocumentDirectory.Parts parts, ContentAccess.Item item) {
        String guid = item.app().guid();
        Stream<PublishedDocument> previews = item.app()
                .history()
                .built()
                .filter(PublishedDocument::isStatic)
                .map(it -> new PublishedDocument(
                        parts, item, DocumentIds.ofPreview(guid, it.id()), it.previewName(), it, Optional.empty()));
        Stream<PublishedDocument> outputs = parts.outputs().apply(item.app()).stream()
                .map(it -> new PublishedDocument(
                        parts,
                        item,
                        DocumentIds.ofOutput(guid, it.run()),
                        it.sessionName(),
                        it.version(),
                        Optional.of(it)));
        return Stream.concat(previews, outputs);
    }

    private static boolean isStatic(AppVersion version) {
        return version.release().filter(Release::isStatic).isPresent();
    }

    @Override
    public boolean admits(Principal reader) {
        boolean isInAudience = AccessPolicy.mayReadDocument(reader, item.audience(), parts.users());
        if (isLive()) return isInAudience || !parts.access().needsKey(item);
        if (!isInAudience) return false;
        PublishedApp app = item.app();
        return output.isPresent()
                ? AccessPolicy.maySeeOutput(
                        reader.user(), app.owners(), output.get().isOfLiveVersion(app))
                : AccessPolicy.mayPreview(reader, app.owners(), parts.users());
    }

    @Override
    public boolean mayShareOriginFor(Owner reader) {
        return item.app().mayShareOriginFor(reader);
    }

    @Override
    public ServedTree files() {
        return output.isPresent()
                ? parts.files().of(item.app(), output.get())
                : parts.files().current(item.app(), source);
    }

    @Override
    public void recordVisit(Owner reader, InetAddress from) {
        if (isLive() || output.isPresent()) parts.visits().count(item.app().guid(), reader, from);
    }

    private boolean isLive() {
        return name.equals(SessionKey.DEFAULT_NAME);
    }

    @Override
    public boolean isPin() {
        return source.isPin();
    }

    @Override
    public AppId app() {
        return item.app().app();
    }

    @Override
    public List<String> ownerNames() {
        return item.app().owners().stream().map(UserId::value).sorted().toList();
    }

    @Override
    public int version() {
        return source.number();
    }

    @Override
    public Instant published() {
        return output.map(Output::at).orElse(source.at());
    }
}
