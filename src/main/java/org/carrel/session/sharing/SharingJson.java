package org.carrel.session.sharing;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.sharing.JoinRequest;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.ShareLink;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// The JSON form of a session's sharing links, participants and join requests. Nodes use it both on disk and in
/// messages.
public record SharingJson(List<LinkJson> links, List<ParticipantJson> participants, List<RequestJson> requests) {
    public record LinkJson(String digest, String role, Instant until, int places, List<String> taken) {
        public static LinkJson of(ShareLink link) {
            return new LinkJson(
                    link.digest(),
                    link.role().word(),
                    link.until(),
                    link.places(),
                    link.taken().stream().map(UserId::value).sorted().toList());
        }

        public ShareLink link() {
            Set<UserId> users = taken.stream().map(UserId::new).collect(Collectors.toSet());
            return new ShareLink(digest, SharingJson.role(role), until, places, users);
        }
    }

    /// @param link the ID of the sharing link that the participant used; null for administrators and in data from
    ///     earlier Carrel versions. COMPAT(c597d6f5)
    /// @param account the participant's account ID; null in data from earlier Carrel versions. COMPAT(c597d6f5)
    public record ParticipantJson(
            String user,
            String role,
            Instant until,
            boolean here,
            @Nullable String link,
            @Nullable String account) {}

    /// COMPAT(c597d6f5): Older nodes omit `account`.
    public record RequestJson(
            String by, String role, Instant until, @Nullable String account) {}

    public static SharingJson of(Sharing sharing) {
        return new SharingJson(
                sharing.links().stream().map(LinkJson::of).toList(),
                sharing.participants().stream()
                        .map(it -> new ParticipantJson(
                                it.user().value(),
                                it.role().word(),
                                it.until(),
                                it.here(),
                                it.link().orElse(null),
                                accountText(it.account())))
                        .toList(),
                sharing.requests().stream()
                        .map(it -> new RequestJson(
                                it.by().value(), it.role().word(), it.until(), accountText(it.account())))
                        .toList());
    }

    /// @throws IllegalArgumentException if any value is invalid
    public Sharing sharing() {
        return new Sharing(
                links.stream().map(LinkJson::link).toList(),
                participants.stream()
                        .map(it -> new Participant(
                                new UserId(it.user), role(it.role), it.until, it.here, linkOf(it), account(it.account)))
                        .toList(),
                requests.stream()
                        .map(it -> new JoinRequest(new UserId(it.by), role(it.role), it.until, account(it.account)))
                        .toList());
    }

    /// Returns the ID of the sharing link that the participant used.
    ///
    /// COMPAT(c597d6f5): Earlier Carrel versions did not record this ID. A participant inherits the link's role and
    /// expiry time, so for old data this method finds the link by those values.
    private Optional<String> linkOf(ParticipantJson guest) {
        if (guest.link != null || guest.account != null) return Optional.ofNullable(guest.link);
        return links.stream()
                .filter(it ->
                        it.taken.contains(guest.user) && it.role.equals(guest.role) && it.until.equals(guest.until))
                .map(it -> it.link().id())
                .findFirst();
    }

    private static @Nullable String accountText(Optional<AccountId> account) {
        return account.map(AccountId::value).orElse(null);
    }

    private static Optional<AccountId> account(@Nullable String text) {
        return Optional.ofNullable(text).map(AccountId::new);
    }

    public static ShareRole role(String word) {
        return ShareRole.of(word).orElseThrow(() -> new IllegalArgumentException("unknown sharing role: " + word));
    }
}
