package org.carrel.peer.rpc;

import static org.carrel.peer.rpc.NodeMessageCodec.requireField;

import java.time.Duration;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.SharingAnswer;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.peer.rpc.NodeMessages.SessionJson;
import org.carrel.session.sharing.SharingJson;
import org.jspecify.annotations.Nullable;

/// Defines the JSON messages with which one node asks another to change who may use a session. See `NodeMessages` for
/// the conventions.
final class ShareMessages {
    private ShareMessages() {}

    /// @param what the action: `offer`, `join`, `ask`, `ask-owner`, `answer`, `dismiss`, `withdraw` or `end-all`
    /// @param offer the share link to create
    /// @param name the digest, role, user or link that the action refers to
    /// @param yes whether the join request is approved, if the action is `answer`
    @RequiredFields
    record Call(
            String session,
            String by,
            String what,
            @Nullable OfferJson offer,
            @Nullable String name,
            @Nullable Boolean yes) {
        static Call of(SessionId session, UserId by, SharingChange change) {
            return switch (change) {
                case SharingChange.Offer(var digest, var role, var lifetime, var places) ->
                    new Call(
                            session.value(),
                            by.value(),
                            "offer",
                            new OfferJson(digest, role.word(), lifetime.toSeconds(), places),
                            null,
                            null);
                case SharingChange.Join(var digest) -> withTarget(session, by, "join", digest);
                // COMPAT(c597d6f5): Earlier versions treat `ask` as coming from an administrator, and reject
                // `ask-owner`.
                case SharingChange.Ask(var role, var welcome) ->
                    withTarget(session, by, welcome ? "ask" : "ask-owner", role.word());
                case SharingChange.Answer(var to, var yes) ->
                    new Call(session.value(), by.value(), "answer", null, to.value(), yes);
                case SharingChange.Dismiss(var who) -> withTarget(session, by, "dismiss", who.value());
                case SharingChange.Withdraw(var link) -> withTarget(session, by, "withdraw", link);
                case SharingChange.EndAll _ -> new Call(session.value(), by.value(), "end-all", null, null, null);
            };
        }

        private static Call withTarget(SessionId session, UserId by, String what, String name) {
            return new Call(session.value(), by.value(), what, null, name, null);
        }

        SharingChange change() {
            return switch (what) {
                case "offer" -> requireField(offer, "offer").offer();
                case "join" -> new SharingChange.Join(requireField(name, "name"));
                case "ask", "ask-owner" ->
                    new SharingChange.Ask(SharingJson.role(requireField(name, "name")), what.equals("ask"));
                case "answer" ->
                    new SharingChange.Answer(new UserId(requireField(name, "name")), Boolean.TRUE.equals(yes));
                case "dismiss" -> new SharingChange.Dismiss(new UserId(requireField(name, "name")));
                case "withdraw" -> new SharingChange.Withdraw(requireField(name, "name"));
                case "end-all" -> new SharingChange.EndAll();
                default -> throw new IllegalArgumentException("this node does not support the sharing action " + what);
            };
        }
    }

    record OfferJson(String digest, String role, long seconds, int places) {
        SharingChange offer() {
            return new SharingChange.Offer(digest, SharingJson.role(role), Duration.ofSeconds(seconds), places);
        }
    }

    /// Contains either the updated session or the reason for a rejection.
    /// COMPAT(0.10.0): Older nodes omit `refusedMessage`.
    /// @param refused the reason why the change was rejected
    record Answer(
            @Nullable SessionJson session,
            @Nullable String refused,
            @Nullable Message refusedMessage) {
        static Answer of(SharingAnswer answer) {
            return switch (answer) {
                case SharingAnswer.Done(var session) -> new Answer(NodeMessageCodec.toJson(session), null, null);
                case SharingAnswer.Refused(var reason) -> new Answer(null, reason.text(), reason.toField());
            };
        }

        SharingAnswer answer() {
            return refused == null
                    ? new SharingAnswer.Done(NodeMessageCodec.session(requireField(session, "session")))
                    : new SharingAnswer.Refused(Message.read(refused, refusedMessage));
        }
    }
}
