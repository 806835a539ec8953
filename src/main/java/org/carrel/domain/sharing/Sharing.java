package org.carrel.domain.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// Whom the owner of a session lets in beside themselves, and by what.
/// @param participants who may come in now
/// @param requests     that the owner hasn't answered yet
public record Sharing(List<ShareLink> links, List<Participant> participants, List<JoinRequest> requests) {
    public static final Sharing NONE = new Sharing(List.of(), List.of(), List.of());

    public static final int LINKS_MOST = 8;
    public static final int PARTICIPANTS_MOST = 30;
    public static final int REQUESTS_MOST = 4;
    /// of a link, and so of a stay
    public static final Duration LONGEST = Duration.ofDays(1);
    /// of a link, when nothing is said, and of an administrator's stay
    public static final Duration USUAL = Duration.ofHours(1);

    public Sharing {
        links = List.copyOf(links);
        participants = List.copyOf(participants);
        requests = List.copyOf(requests);
    }

    public sealed interface Outcome {
        record Changed(Sharing sharing) implements Outcome {}

        /// @param why a sentence with the next step
        record Refused(String why) implements Outcome {}
    }

    /// @return empty for everybody who isn't let in, the owner too
    public Optional<Participant> participant(Owner user) {
        if (participants.isEmpty()) return Optional.empty(); // asked for every request
        return participants.stream().filter(it -> it.user().equals(user)).findFirst();
    }

    /// Without what has ended by then. @return this very one when nothing has
    public Sharing at(Instant now) {
        if (this == NONE || ends().noneMatch(end -> !now.isBefore(end))) return this;
        return new Sharing(
                links.stream().filter(it -> now.isBefore(it.until())).toList(),
                participants.stream().filter(it -> now.isBefore(it.until())).toList(),
                requests.stream().filter(it -> now.isBefore(it.until())).toList());
    }

    private Stream<Instant> ends() {
        return Stream.of(
                        links.stream().map(ShareLink::until),
                        participants.stream().map(Participant::until),
                        requests.stream().map(JoinRequest::until))
                .flatMap(it -> it);
    }

    /// Whose page is open.
    public Sharing seen(Set<UserId> here) {
        if (participants.stream().allMatch(it -> it.here() == here.contains(it.user()))) return this;
        return new Sharing(
                links,
                participants.stream()
                        .map(it -> it.here(here.contains(it.user())))
                        .toList(),
                requests);
    }

    /// Records the account of each participant and request that has none yet.
    public Sharing boundTo(Function<Owner, Optional<AccountId>> accountOf) {
        if (participants.isEmpty() && requests.isEmpty()) return this;
        return new Sharing(
                links,
                participants.stream()
                        .map(it -> it.boundTo(accountOf.apply(it.user())))
                        .toList(),
                requests.stream()
                        .map(it -> it.boundTo(accountOf.apply(it.by())))
                        .toList());
    }

    /// @param by who wants it
    public Outcome on(SharingChange change, UserId by, Owner owner, Instant now) {
        boolean own = owner.equals(by);
        return switch (change) {
            case SharingChange.Join(var digest) ->
                own ? refused("this is a link to your own session") : join(digest, by);
            case SharingChange.Ask(var role, var welcome) ->
                own
                        ? refused("this is your own session")
                        : ask(new JoinRequest(by, role, now.plus(JoinRequest.LIFE), Optional.empty()), welcome, now);
            case SharingChange.Dismiss(var who) when who.equals(by) -> new Outcome.Changed(leftBy(who));
            case SharingChange _ when !own -> refused("only " + owner + " can change who has access to this session");
            case SharingChange.Dismiss(var who) -> new Outcome.Changed(without(who));
            case SharingChange.Offer offer -> offer(offer, now);
            case SharingChange.Answer(var to, var yes) -> answer(to, yes, now);
            case SharingChange.Withdraw(var link) ->
                new Outcome.Changed(withLinks(
                        links.stream().filter(it -> !it.id().equals(link)).toList()));
            case SharingChange.EndAll _ -> new Outcome.Changed(NONE);
        };
    }

    private Outcome offer(SharingChange.Offer offer, Instant now) {
        if (offer.life().compareTo(LONGEST) > 0) return refused("a share link can be valid for at most one day");
        if (links.size() >= LINKS_MOST)
            return refused("this session already has " + LINKS_MOST + " share links; revoke a link first");
        ShareLink link = new ShareLink(offer.digest(), offer.role(), now.plus(offer.life()), offer.places());
        return new Outcome.Changed(
                withLinks(Stream.concat(links.stream(), Stream.of(link)).toList()));
    }

    private Outcome join(String digest, UserId who) {
        Optional<ShareLink> found =
                links.stream().filter(it -> it.digest().equals(digest)).findFirst();
        if (found.isEmpty()) return refused("this link has expired or was revoked; ask for a new link");
        ShareLink link = found.get();
        if (link.taken().contains(who))
            return participant(who).isPresent()
                    ? new Outcome.Changed(this)
                    : refused("your access to this session has ended; ask for a new link");
        if (link.taken().size() >= link.places())
            return refused("this link has reached its limit of participants; ask for a new link");
        Participant participant =
                new Participant(who, link.role(), link.until(), false, Optional.of(link.id()), Optional.empty());
        return withLinks(links.stream()
                        .map(it -> it.equals(link) ? link.takenBy(who) : it)
                        .toList())
                .with(participant);
    }

    private Outcome ask(JoinRequest request, boolean welcome, Instant now) {
        Optional<Participant> already = participant(request.by()).filter(it -> it.role() == request.role());
        if (already.isPresent()) return new Outcome.Changed(this);
        if (welcome) return with(request.granted(now));
        List<JoinRequest> others =
                requests.stream().filter(it -> !it.by().equals(request.by())).toList();
        if (others.size() >= REQUESTS_MOST)
            return refused("too many requests to join this session are pending; try again in a few minutes");
        return new Outcome.Changed(new Sharing(
                links,
                participants,
                Stream.concat(others.stream(), Stream.of(request)).toList()));
    }

    private Outcome answer(UserId to, boolean yes, Instant now) {
        Optional<JoinRequest> asked =
                requests.stream().filter(it -> it.by().equals(to)).findFirst();
        if (asked.isEmpty())
            return refused(to + " no longer has a pending request to join; they can send a new request");
        Sharing answered = new Sharing(
                links,
                participants,
                requests.stream().filter(it -> !it.by().equals(to)).toList());
        return yes ? answered.with(asked.get().granted(now)) : new Outcome.Changed(answered);
    }

    private Outcome with(Participant participant) {
        Sharing others = without(participant.user());
        if (others.participants.size() >= PARTICIPANTS_MOST)
            return refused("this session has reached its limit of " + PARTICIPANTS_MOST + " participants");
        return new Outcome.Changed(new Sharing(
                links,
                Stream.concat(others.participants.stream(), Stream.of(participant))
                        .toList(),
                requests));
    }

    private Sharing without(UserId who) {
        return new Sharing(
                links,
                participants.stream().filter(it -> !it.user().equals(who)).toList(),
                requests);
    }

    /// A guest who leaves may come back by the link that they last used. Other links that they once used stay closed
    /// to them, because the owner removed them or gave them another role.
    private Sharing leftBy(UserId who) {
        Optional<String> used = participant(who).flatMap(Participant::link);
        return withLinks(links.stream()
                        .map(link -> used.equals(Optional.of(link.id())) ? link.without(who) : link)
                        .toList())
                .without(who);
    }

    private Sharing withLinks(List<ShareLink> next) {
        return new Sharing(next, participants, requests);
    }

    private static Outcome refused(String why) {
        return new Outcome.Refused(why);
    }
}
