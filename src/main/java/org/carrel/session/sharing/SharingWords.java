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

/// Who may use a session beside its owner, as JSON: so its node keeps it, and so nodes tell it each other.
public record SharingWords(List<LinkWords> links, List<ParticipantWords> participants, List<RequestWords> requests) {
    public record LinkWords(String digest, String role, Instant until, int places, List<String> taken) {
        public static LinkWords of(ShareLink link) {
            return new LinkWords(
                    link.digest(),
                    link.role().word(),
                    link.until(),
                    link.places(),
                    link.taken().stream().map(UserId::value).sorted().toList());
        }

        public ShareLink link() {
            Set<UserId> users = taken.stream().map(UserId::new).collect(Collectors.toSet());
            return new ShareLink(digest, SharingWords.role(role), until, places, users);
        }
    }

    /// @param link    absent for administrators, and from earlier versions
    /// @param account absent from earlier versions
    public record ParticipantWords(
            String user,
            String role,
            Instant until,
            boolean here,
            @Nullable String link,
            @Nullable String account) {}

    public record RequestWords(
            String by, String role, Instant until, @Nullable String account) {}

    public static SharingWords of(Sharing sharing) {
        return new SharingWords(
                sharing.links().stream().map(LinkWords::of).toList(),
                sharing.participants().stream()
                        .map(it -> new ParticipantWords(
                                it.user().value(),
                                it.role().word(),
                                it.until(),
                                it.here(),
                                it.link().orElse(null),
                                accountText(it.account())))
                        .toList(),
                sharing.requests().stream()
                        .map(it -> new RequestWords(
                                it.by().value(), it.role().word(), it.until(), accountText(it.account())))
                        .toList());
    }

    /// @throws IllegalArgumentException when it makes no sense
    public Sharing sharing() {
        return new Sharing(
                links.stream().map(LinkWords::link).toList(),
                participants.stream()
                        .map(it -> new Participant(
                                new UserId(it.user), role(it.role), it.until, it.here, linkOf(it), account(it.account)))
                        .toList(),
                requests.stream()
                        .map(it -> new JoinRequest(new UserId(it.by), role(it.role), it.until, account(it.account)))
                        .toList());
    }

    /// Earlier versions did not record the link, but a guest has the role and the expiry time of the link they used.
    private Optional<String> linkOf(ParticipantWords guest) {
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
