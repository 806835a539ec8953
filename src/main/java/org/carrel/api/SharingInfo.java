package org.carrel.api;

import java.util.List;
import org.carrel.domain.sharing.Sharing;

/// The participants, pending join requests and sharing links of a session.
/// @param asking the administrators whose join requests are waiting for a response
public record SharingInfo(List<ParticipantInfo> participants, List<ParticipantInfo> asking, List<ShareLinkInfo> links) {
    public static SharingInfo of(Sharing sharing) {
        return new SharingInfo(
                sharing.participants().stream()
                        .map(it ->
                                new ParticipantInfo(it.user().value(), it.role().word(), it.until(), it.here()))
                        .toList(),
                sharing.requests().stream()
                        .map(it ->
                                new ParticipantInfo(it.by().value(), it.role().word(), it.until(), false))
                        .toList(),
                sharing.links().stream().map(ShareLinkInfo::of).toList());
    }
}
