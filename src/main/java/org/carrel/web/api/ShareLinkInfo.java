package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.carrel.domain.sharing.ShareLink;
import org.jspecify.annotations.Nullable;

/// A link by which others come into a session.
/// @param role   `view` or `work`
/// @param people how many may come by it
/// @param came   how many have
/// @param url    the link itself, told once to who made it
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

    public ShareLinkInfo at(String address) {
        return new ShareLinkInfo(id, role, until, people, came, address);
    }
}
