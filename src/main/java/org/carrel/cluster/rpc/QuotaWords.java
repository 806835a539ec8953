package org.carrel.cluster.rpc;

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
import org.carrel.cluster.rpc.Words.Key;
import org.jspecify.annotations.Nullable;

/// What the node that counts quotas is asked and says, as JSON: a part of `PlaceWords`.
final class QuotaWords {
    /// of one begin
    private static final int LIMITS_MOST = 16;

    private QuotaWords() {}

    record Permit(Key key, String once, List<LimitWords> limits, boolean waits, long waitedMillis, long againMillis)
            implements PlaceWords.Call {
        @Override
        public PlacementCall call() {
            if (Wire.must(limits, "limits").size() > LIMITS_MOST)
                throw new IllegalArgumentException("the request lists too many limits");
            return new PlacementCall.ForQuota(new QuotaCall.Ask(
                    PlaceWords.keyOf(key),
                    PlaceWords.name(once),
                    limits.stream().map(LimitWords::limit).toList(),
                    waits,
                    PlaceWords.span(waitedMillis),
                    PlaceWords.span(againMillis)));
        }
    }

    record Begun(Key key, String once, String session) implements PlaceWords.Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForQuota(new QuotaCall.Begun(
                    PlaceWords.keyOf(key), PlaceWords.name(once), new SessionId(Wire.must(session, "session"))));
        }
    }

    record GiveBack(Key key, String once) implements PlaceWords.Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForQuota(new QuotaCall.GiveBack(PlaceWords.keyOf(key), PlaceWords.name(once)));
        }
    }

    sealed interface OfQuota extends PlaceWords.Answer {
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

    record Reached(LimitWords limit, int used, boolean ending, int before) implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.Reached(
                    Wire.must(limit, "limit").limit(), Math.max(0, used), ending, Math.max(0, before));
        }
    }

    record TooMany() implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.Crowded();
        }
    }

    record GivenBack() implements OfQuota {
        @Override
        public QuotaAnswer quotaAnswer() {
            return new QuotaAnswer.Noted();
        }
    }

    /// @param of `user`, `user-in-app`, `app` or `group`; of the others what it needs is there
    record LimitWords(
            String of,
            @Nullable String user,
            @Nullable String app,
            @Nullable String group,
            int most) {
        static LimitWords of(Limit limit) {
            int most = limit.most();
            return switch (limit.counted()) {
                case LimitScope.OfUser(var user) -> new LimitWords("user", user.value(), null, null, most);
                case LimitScope.OfUserInApp(var user, var app) ->
                    new LimitWords("user-in-app", user.value(), app.value(), null, most);
                case LimitScope.OfApp(var app) -> new LimitWords("app", null, app.value(), null, most);
                case LimitScope.OfGroup(var group) -> new LimitWords("group", null, null, group, most);
            };
        }

        Limit limit() {
            LimitScope counted = switch (Wire.must(of, "of")) {
                case "user" -> new LimitScope.OfUser(Owner.parse(Wire.must(user, "user")));
                case "user-in-app" ->
                    new LimitScope.OfUserInApp(Owner.parse(Wire.must(user, "user")), new AppId(Wire.must(app, "app")));
                case "app" -> new LimitScope.OfApp(new AppId(Wire.must(app, "app")));
                case "group" -> new LimitScope.OfGroup(PlaceWords.name(group));
                default -> throw new IllegalArgumentException("unknown type of limit: " + of);
            };
            return new Limit(counted, most);
        }
    }

    static PlaceWords.Call words(QuotaCall call) {
        return switch (call) {
            case QuotaCall.Ask(var key, var once, var limits, var waits, var waited, var again) ->
                new Permit(
                        Wire.words(key),
                        once,
                        limits.stream().map(LimitWords::of).toList(),
                        waits,
                        waited.toMillis(),
                        again.toMillis());
            case QuotaCall.Begun(var key, var once, var session) -> new Begun(Wire.words(key), once, session.value());
            case QuotaCall.GiveBack(var key, var once) -> new GiveBack(Wire.words(key), once);
        };
    }

    static PlaceWords.Answer words(QuotaAnswer answer) {
        return switch (answer) {
            case QuotaAnswer.Permitted() -> new Permitted();
            case QuotaAnswer.Reached(var limit, var used, var ending, var before) ->
                new Reached(LimitWords.of(limit), used, ending, before);
            case QuotaAnswer.Crowded() -> new TooMany();
            case QuotaAnswer.Noted() -> new GivenBack();
        };
    }
}
