package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.Sharing;
import org.jspecify.annotations.Nullable;

/// The participants, pending join requests and sharing links of a session.
/// @param asking the administrators whose join requests are waiting for a response
/// @param hasSecrets true if participants can read the owner's personal secrets
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SharingInfo(
        List<ParticipantInfo> participants,
        List<ParticipantInfo> asking,
        List<ShareLinkInfo> links,
        @Nullable Boolean hasSecrets) {
    public static SharingInfo of(Session session) {
        return of(session.sharing(), session.exposesSecrets());
    }

    public static SharingInfo of(Sharing sharing, boolean hasSecrets) {
        return new SharingInfo(
                sharing.participants().stream()
                        .map(it ->
                                new ParticipantInfo(it.user().value(), it.role().word(), it.until(), it.here()))
                        .toList(),
                sharing.requests().stream()
                        .map(it ->
                                new ParticipantInfo(it.by().value(), it.role().word(), it.until(), false))
                        .toList(),
                sharing.links().stream().map(ShareLinkInfo::of).toList(),
                hasSecrets ? true : null);
    }
}
