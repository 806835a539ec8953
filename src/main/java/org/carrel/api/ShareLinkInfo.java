package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.carrel.domain.sharing.ShareLink;
import org.jspecify.annotations.Nullable;

/// A link with which other users can join a session.
/// @param role `view` or `work`
/// @param people the maximum number of users who can join with the link
/// @param came the number of users who have joined
/// @param url the link itself, which is returned only once, to its creator
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ShareLinkInfo(
        String id,
        String role,
        Instant until,
        int people,
        int came,
        @Nullable String url) {
    public static ShareLinkInfo of(ShareLink link) {
        return new ShareLinkInfo(
                link.id(),
                link.role().word(),
                link.until(),
                link.places(),
                link.taken().size(),
                null);
    }

    public ShareLinkInfo withUrl(String address) {
        return new ShareLinkInfo(id, role, until, people, came, address);
    }
}
