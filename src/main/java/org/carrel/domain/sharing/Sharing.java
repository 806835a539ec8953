package org.carrel.domain.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// The sharing state of a session, which consists of its share links, participants and join requests.
/// @param participants the users who currently have access besides the owner
/// @param requests the join requests that the owner has not answered yet
public record Sharing(List<ShareLink> links, List<Participant> participants, List<JoinRequest> requests) {
    public static final Sharing NONE = new Sharing(List.of(), List.of(), List.of());

    public static final int MAX_LINKS = 8;
    public static final int MAX_PARTICIPANTS = 30;
    public static final int MAX_REQUESTS = 4;
    /// The maximum lifetime of a link, and therefore of a participant's access.
    public static final Duration MAX_DURATION = Duration.ofDays(1);
    /// The default lifetime of a sharing link. An administrator who joins a session also gets access for this long.
    public static final Duration DEFAULT_DURATION = Duration.ofHours(1);

    public Sharing {
        links = List.copyOf(links);
        participants = List.copyOf(participants);
        requests = List.copyOf(requests);
    }

    public sealed interface Outcome {
        record Changed(Sharing sharing) implements Outcome {}

        /// @param reason a sentence that includes what to do next
        record Refused(Message reason) implements Outcome {}
    }

    /// Returns the user's entry as a participant. Returns empty for the owner and for users without access.
    public Optional<Participant> participant(Owner user) {
        // This shortcut matters because every request runs this check.
        if (participants.isEmpty()) return Optional.empty();
        return participants.stream().filter(it -> it.user().equals(user)).findFirst();
    }

    /// Returns only the user's pending request to join, and the access that such a request has given.
    public Sharing requestedBy(Owner user) {
        return new Sharing(
                List.of(),
                filter(participants, it -> it.user().equals(user) && it.link().isEmpty()),
                filter(requests, it -> it.by().equals(user)));
    }

    /// Removes expired links, participants and requests. Returns this same instance if nothing has expired.
    public Sharing withoutExpired(Instant now) {
        if (this == NONE || expiryTimes().noneMatch(end -> !now.isBefore(end))) return this;
        return new Sharing(
                filter(links, it -> now.isBefore(it.until())),
                filter(participants, it -> now.isBefore(it.until())),
                filter(requests, it -> now.isBefore(it.until())));
    }

    private Stream<Instant> expiryTimes() {
        return Stream.of(
                        links.stream().map(ShareLink::until),
                        participants.stream().map(Participant::until),
                        requests.stream().map(JoinRequest::until))
                .flatMap(it -> it);
    }

    /// Records which participants have a page open.
    public Sharing withPresent(Set<UserId> here) {
        if (participants.stream().allMatch(it -> it.here() == here.contains(it.user()))) return this;
        return new Sharing(links, map(participants, it -> it.here(here.contains(it.user()))), requests);
    }

    /// Records the account of each participant and request that has none yet.
    public Sharing boundTo(Function<Owner, Optional<AccountId>> accountOf) {
        if (participants.isEmpty() && requests.isEmpty()) return this;
        return new Sharing(
                links,
                map(participants, it -> it.boundTo(accountOf.apply(it.user()))),
                map(requests, it -> it.boundTo(accountOf.apply(it.by()))));
    }

    /// @param by the user who requests the change
    public Outcome on(SharingChange change, UserId by, Owner owner, Instant now) {
        boolean isOwner = owner.equals(by);
        return switch (change) {
            case SharingChange.Join(var digest) ->
                isOwner
                        ? refused(Message.of("share.own-link", "this is a link to your own session"))
                        : join(digest, by);
            case SharingChange.Ask(var role, var autoApprove) ->
                isOwner
                        ? refused(Message.of("share.own-session", "this is your own session"))
                        : requestToJoin(
                                new JoinRequest(by, role, now.plus(JoinRequest.TTL), Optional.empty()),
                                autoApprove,
                                now);
            case SharingChange.Dismiss(var user) when user.equals(by) -> new Outcome.Changed(leftBy(user));
            case SharingChange _
            when !isOwner ->
                refused(Message.of(
                        "share.owner-only", "only {owner} can change who has access to this session", owner));
            case SharingChange.Dismiss(var user) -> new Outcome.Changed(without(user));
            case SharingChange.Offer offer -> addLink(offer, now);
            case SharingChange.Answer(var to, var approved) -> answer(to, approved, now);
            case SharingChange.Withdraw(var link) ->
                new Outcome.Changed(withLinks(filter(links, it -> !it.id().equals(link))));
            case SharingChange.EndAll _ -> new Outcome.Changed(NONE);
        };
    }

    private Outcome addLink(SharingChange.Offer offer, Instant now) {
        if (offer.life().compareTo(MAX_DURATION) > 0)
            return refused(Message.of("share.too-long", "a share link can be valid for at most one day"));
        if (links.size() >= MAX_LINKS)
            return refused(Message.of(
                    "share.too-many-links",
                    "this session already has {count} share links; revoke a link first",
                    MAX_LINKS));
        ShareLink link = new ShareLink(offer.digest(), offer.role(), now.plus(offer.life()), offer.places());
        return new Outcome.Changed(withLinks(plus(links, link)));
    }

    private Outcome join(String digest, UserId user) {
        Optional<ShareLink> found =
                links.stream().filter(it -> it.digest().equals(digest)).findFirst();
        if (found.isEmpty())
            return refused(Message.of("share.expired", "this link has expired or was revoked; ask for a new link"));
        ShareLink link = found.get();
        if (link.taken().contains(user))
            return participant(user).isPresent()
                    ? new Outcome.Changed(this)
                    : refused(Message.of(
                            "share.access-ended", "your access to this session has ended; ask for a new link"));
        if (link.taken().size() >= link.places())
            return refused(Message.of(
                    "share.link-full", "this link has reached its limit of participants; ask for a new link"));
        Participant participant =
                new Participant(user, link.role(), link.until(), false, Optional.of(link.id()), Optional.empty());
        return withLinks(map(links, it -> it.equals(link) ? link.takenBy(user) : it))
                .with(participant);
    }

    private Outcome requestToJoin(JoinRequest request, boolean autoApprove, Instant now) {
        Optional<Participant> already = participant(request.by()).filter(it -> it.role() == request.role());
        if (already.isPresent()) return new Outcome.Changed(this);
        if (autoApprove) return with(request.granted(now));
        List<JoinRequest> others = filter(requests, it -> !it.by().equals(request.by()));
        if (others.size() >= MAX_REQUESTS)
            return refused(Message.of(
                    "share.too-many-requests",
                    "too many requests to join this session are pending; try again in a few minutes"));
        return new Outcome.Changed(new Sharing(links, participants, plus(others, request)));
    }

    private Outcome answer(UserId to, boolean approved, Instant now) {
        Optional<JoinRequest> asked =
                requests.stream().filter(it -> it.by().equals(to)).findFirst();
        if (asked.isEmpty())
            return refused(Message.of(
                    "share.no-request",
                    "{user} no longer has a pending request to join; they can send a new request",
                    to));
        Sharing answered =
                new Sharing(links, participants, filter(requests, it -> !it.by().equals(to)));
        return approved ? answered.with(asked.get().granted(now)) : new Outcome.Changed(answered);
    }

    private Outcome with(Participant participant) {
        Sharing others = without(participant.user());
        if (others.participants.size() >= MAX_PARTICIPANTS)
            return refused(Message.of(
                    "share.full", "this session has reached its limit of {count} participants", MAX_PARTICIPANTS));
        return new Outcome.Changed(new Sharing(links, plus(others.participants, participant), requests));
    }

    private Sharing without(UserId user) {
        return new Sharing(links, filter(participants, it -> !it.user().equals(user)), requests);
    }

    /// Removes a participant who leaves voluntarily. The participant may rejoin, but only through the link that
    /// they used last. Access through any earlier link ended when the owner removed the participant or changed
    /// their role.
    private Sharing leftBy(UserId user) {
        Optional<String> used = participant(user).flatMap(Participant::link);
        return withLinks(map(links, link -> used.equals(Optional.of(link.id())) ? link.without(user) : link))
                .without(user);
    }

    private Sharing withLinks(List<ShareLink> next) {
        return new Sharing(next, participants, requests);
    }

    private static Outcome refused(Message reason) {
        return new Outcome.Refused(reason);
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    private static <T> List<T> filter(List<T> list, Predicate<T> keep) {
        return list.stream().filter(keep).toList();
    }

    private static <T> List<T> map(List<T> list, Function<T, T> change) {
        return list.stream().map(change).toList();
    }
}
