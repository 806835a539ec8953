package org.carrel.feature.publishing.keys;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.ItemRights;
import org.carrel.feature.publishing.service.PublishedAppStore;

/// Identifies the holders of content keys, and leaves all other requests to `users`.
public record ContentKeyIdentities(
        Identities users,
        ReplicatedMap<IssuedKey> keys,
        PublishedAppStore store,
        ItemRights rights,
        InstantSource wallTime)
        implements Identities {
    @Override
    public Identity identify(RequestHead head, Origin origin) {
        List<String> authorization = head.headers("Authorization");
        Optional<String> digest = authorization.size() == 1
                ? ContentKey.in(authorization.getFirst()).map(IssuedKey::digest)
                : Optional.empty();
        if (digest.isEmpty()) return users.identify(head, origin);
        return origin.equals(Origin.PORTAL) ? identify(digest.get()) : Identity.Refused.WITHOUT_USE;
    }

    private Identity identify(String digest) {
        IssuedKey key = keys.get(digest)
                .filter(it -> !it.ended() && it.until().isAfter(wallTime.instant()))
                .orElse(null);
        PublishedApp app = key == null ? null : store.find(key.item()).orElse(null);
        if (key == null || app == null || !AccessPolicy.itemKeepsKey(key.owners(), app.owners()))
            return new Identity.Refused(
                    401,
                    "the key is unknown, or it ended with its process or with the removal of an owner; start the content again");
        Optional<String> problem = rights.keyProblem(app).or(() -> rights.ownerProblem(app));
        if (problem.isPresent()) return new Identity.Refused(403, "the key does not work, because " + problem.get());
        return new Identity.Known(
                Principal.ofItem(app.guid(), key.version()),
                AuthMethod.TOKEN,
                CredentialStatus.of("content key " + digest, digest, () -> identify(digest) instanceof Identity.Known));
    }

    /// Calls to APIs are not handed over in a hot restart, so no claim belongs to a content key.
    @Override
    public Optional<Identity.Known> revalidate(AuthMethod authMethod, String claim, Principal original) {
        return users.revalidate(authMethod, claim, original);
    }

    @Override
    public Set<String> proxyHeaders() {
        return users.proxyHeaders();
    }

    @Override
    public long version() {
        return users.version() + keys.version() + store.position();
    }
}
