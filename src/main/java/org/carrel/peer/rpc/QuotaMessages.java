package org.carrel.peer.rpc;

import static org.carrel.peer.rpc.NodeMessageCodec.requireField;

import java.util.List;
import org.carrel.domain.app.AppId;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.peer.rpc.NodeMessages.Key;
import org.jspecify.annotations.Nullable;

/// Defines the JSON messages that are exchanged with the node that tracks quotas. They are part of the protocol in
/// `PlacementMessages`.
final class QuotaMessages {
    /// The maximum number of limits in one request to start a session.
    private static final int MAX_LIMITS = 16;

    private QuotaMessages() {}

    record Permit(Key key, String once, List<LimitJson> limits, boolean waits, long waitedMillis, long againMillis)
            implements PlacementMessages.Call {
        @Override
        public PlacementCall call() {
            if (requireField(limits, "limits").size() > MAX_LIMITS)
                throw new IllegalArgumentException("the request lists too many limits");
            return new PlacementCall.ForQuota(new QuotaCall.Acquire(
                    PlacementMessages.keyOf(key),
                    PlacementMessages.requireValidName(once),
                    limits.stream().map(LimitJson::limit).toList(),
                    waits,
                    PlacementMessages.clampDuration(waitedMillis),
                    PlacementMessages.clampDuration(againMillis)));
        }
    }

    record Started(Key key, String once, String session) implements PlacementMessages.Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForQuota(new QuotaCall.Started(
                    PlacementMessages.keyOf(key),
                    PlacementMessages.requireValidName(once),
                    new SessionId(requireField(session, "session"))));
        }
    }

    record GiveBack(Key key, String once) implements PlacementMessages.Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForQuota(
                    new QuotaCall.Release(PlacementMessages.keyOf(key), PlacementMessages.requireValidName(once)));
        }
    }

    sealed interface OfQuota extends PlacementMessages.Answer {
        QuotaAnswer quotaAnswer();

        @Override
        default PlacementReply reply() {
            return new PlacementReply.OfQuota(quotaAnswer());
        }
    }

    record Permitted() implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.Permitted();
        }
    }

    record Reached(LimitJson limit, int used, boolean ending, int before) implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.LimitReached(
                    requireField(limit, "limit").limit(), Math.max(0, used), ending, Math.max(0, before));
        }
    }

    record TooMany() implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.Overloaded();
        }
    }

    record GivenBack() implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.Acknowledged();
        }
    }

    /// The JSON form of a session limit.
    /// @param of the scope of the limit: `user`, `user-in-app`, `app` or `group`. Only the names that the scope
    ///     needs are set.
    record LimitJson(
            String of,
            @Nullable String user,
            @Nullable String app,
            @Nullable String group,
            int most) {
        static LimitJson of(Limit limit) {
            int max = limit.max();
            return switch (limit.scope()) {
                case LimitScope.OfUser(var user) -> new LimitJson("user", user.value(), null, null, max);
                case LimitScope.OfUserInApp(var user, var app) ->
                    new LimitJson("user-in-app", user.value(), app.value(), null, max);
                case LimitScope.OfApp(var app) -> new LimitJson("app", null, app.value(), null, max);
                case LimitScope.OfGroup(var group) -> new LimitJson("group", null, null, group, max);
            };
        }

        Limit limit() {
            LimitScope scope = switch (requireField(of, "of")) {
                case "user" -> new LimitScope.OfUser(Owner.parse(requireField(user, "user")));
                case "user-in-app" ->
                    new LimitScope.OfUserInApp(
                            Owner.parse(requireField(user, "user")), new AppId(requireField(app, "app")));
                case "app" -> new LimitScope.OfApp(new AppId(requireField(app, "app")));
                case "group" -> new LimitScope.OfGroup(PlacementMessages.requireValidName(group));
                default -> throw new IllegalArgumentException("unknown type of limit: " + of);
            };
            return new Limit(scope, most);
        }
    }

    static PlacementMessages.Call toJson(QuotaCall call) {
        return switch (call) {
            case QuotaCall.Acquire(var key, var once, var limits, var waits, var waited, var again) ->
                new Permit(
                        NodeMessageCodec.toJson(key),
                        once,
                        limits.stream().map(LimitJson::of).toList(),
                        waits,
                        waited.toMillis(),
                        again.toMillis());
            case QuotaCall.Started(var key, var once, var session) ->
                new Started(NodeMessageCodec.toJson(key), once, session.value());
            case QuotaCall.Release(var key, var once) -> new GiveBack(NodeMessageCodec.toJson(key), once);
        };
    }

    static PlacementMessages.Answer toJson(QuotaAnswer answer) {
        return switch (answer) {
            case QuotaAnswer.Permitted() -> new Permitted();
            case QuotaAnswer.LimitReached(var limit, var used, var ending, var before) ->
                new Reached(LimitJson.of(limit), used, ending, before);
            case QuotaAnswer.Overloaded() -> new TooMany();
            case QuotaAnswer.Acknowledged() -> new GivenBack();
        };
    }
}
