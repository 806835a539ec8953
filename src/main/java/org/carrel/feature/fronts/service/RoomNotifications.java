package org.carrel.feature.fronts.service;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.feature.fronts.model.BalancerState;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.transport.Reach;
import org.jspecify.annotations.Nullable;

/// Asks full copies to notify a front of room, each once. May be called from any thread; all of it happens on one event
/// loop.
final class RoomNotifications {
    private static final class Word {
        private boolean over;
        private @Nullable Future<?> answer;

        /// @return whether it wasn't yet
        boolean end() {
            if (over) return false;
            over = true;
            Future<?> awaited = answer;
            if (awaited != null) awaited.cancel(false);
            return true;
        }
    }

    private final EventLoop loop;
    private final Reach reach;
    private final AccessCache accessCache;
    private final Consumer<SessionId> room;
    private final Map<SessionId, Word> words = new HashMap<>();

    /// @param reach that of the loop
    /// @param room  called with a copy that may have some
    RoomNotifications(EventLoop loop, Reach reach, AccessCache accessCache, Consumer<SessionId> room) {
        this.loop = loop;
        this.reach = reach;
        this.accessCache = accessCache;
        this.room = room;
    }

    void leaveWord(SessionId copy, Duration waited) {
        loop.execute(() -> {
            Word word = new Word();
            Word before = words.put(copy, word);
            if (before != null) before.end();
            loop.schedule(() -> answered(copy, word), BalancerState.WORD_LIFE.toMillis(), TimeUnit.MILLISECONDS);
            accessCache.of(
                    copy,
                    leave -> loop.execute(() -> {
                        if (word.over) return;
                        if (leave.isEmpty()) {
                            // whoever is led there finds out why
                            answered(copy, word);
                            return;
                        }
                        Future<?> answer = reach.room(leave.get().open(), waited);
                        word.answer = answer;
                        answer.addListener(_ -> answered(copy, word));
                    }));
        });
    }

    private void answered(SessionId copy, Word word) {
        if (!word.end()) return;
        words.remove(copy, word);
        room.accept(copy);
    }

    void takeWordBack(SessionId copy) {
        loop.execute(() -> {
            Word word = words.remove(copy);
            if (word != null) word.end();
        });
    }
}
