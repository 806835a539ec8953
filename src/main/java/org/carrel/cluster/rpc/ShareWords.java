package org.carrel.cluster.rpc;

import java.time.Duration;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.session.sharing.SharingWords;
import org.carrel.cluster.rpc.Words.SessionWords;
import org.jspecify.annotations.Nullable;

/// The JSON by which one node asks another to change who may use a session, see `Words`.
final class ShareWords {
    private ShareWords() {}

    /// @param what `offer`, `join`, `ask`, `answer`, `dismiss`, `withdraw`, `end-all`
    /// @param offer the link that is wanted
    /// @param name the digest, role, user or link that it is about
    /// @param yes  of an answer
    record Call(
            String session,
            String by,
            String what,
            @Nullable OfferWords offer,
            @Nullable String name,
            @Nullable Boolean yes) {
        Call {
            Wire.must(session, "session");
            Wire.must(by, "by");
            Wire.must(what, "what");
        }

        static Call of(SessionId session, UserId by, SharingChange change) {
            return switch (change) {
                case SharingChange.Offer(var digest, var role, var life, var places) ->
                    new Call(
                            session.value(),
                            by.value(),
                            "offer",
                            new OfferWords(digest, role.word(), life.toSeconds(), places),
                            null,
                            null);
                case SharingChange.Join(var digest) -> about(session, by, "join", digest);
                // whether they are welcome is for the session's node to say
                case SharingChange.Ask(var role, var _) -> about(session, by, "ask", role.word());
                case SharingChange.Answer(var to, var yes) ->
                    new Call(session.value(), by.value(), "answer", null, to.value(), yes);
                case SharingChange.Dismiss(var who) -> about(session, by, "dismiss", who.value());
                case SharingChange.Withdraw(var link) -> about(session, by, "withdraw", link);
                case SharingChange.EndAll _ -> new Call(session.value(), by.value(), "end-all", null, null, null);
            };
        }

        private static Call about(SessionId session, UserId by, String what, String name) {
            return new Call(session.value(), by.value(), what, null, name, null);
        }

        SharingChange change() {
            return switch (what) {
                case "offer" -> Wire.must(offer, "offer").offer();
                case "join" -> new SharingChange.Join(Wire.must(name, "name"));
                case "ask" -> new SharingChange.Ask(SharingWords.role(Wire.must(name, "name")), false);
                case "answer" ->
                    new SharingChange.Answer(new UserId(Wire.must(name, "name")), Boolean.TRUE.equals(yes));
                case "dismiss" -> new SharingChange.Dismiss(new UserId(Wire.must(name, "name")));
                case "withdraw" -> new SharingChange.Withdraw(Wire.must(name, "name"));
                case "end-all" -> new SharingChange.EndAll();
                default -> throw new IllegalArgumentException("this node does not support the sharing action " + what);
            };
        }
    }

    record OfferWords(String digest, String role, long seconds, int places) {
        SharingChange offer() {
            return new SharingChange.Offer(digest, SharingWords.role(role), Duration.ofSeconds(seconds), places);
        }
    }

    /// One of both is there.
    /// @param refused why nothing was changed
    record Answer(@Nullable SessionWords session, @Nullable String refused) {
        static Answer of(SharingAnswer answer) {
            return switch (answer) {
                case SharingAnswer.Done(var session) -> new Answer(Wire.words(session), null);
                case SharingAnswer.Refused(var why) -> new Answer(null, why);
            };
        }

        SharingAnswer answer() {
            return refused == null
                    ? new SharingAnswer.Done(Wire.session(Wire.must(session, "session")))
                    : new SharingAnswer.Refused(refused);
        }
    }
}
