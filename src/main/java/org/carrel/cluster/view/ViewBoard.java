package org.carrel.cluster.view;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.base.http.Feed;
import org.carrel.base.http.LatestFeed;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// Where the present view hangs. One thread replaces it, any thread reads it.
public final class ViewBoard implements Views, AutoCloseable {
    /// Readers at once; one open page is one. More than a gateway has event streams and pages under way (8,192 and
    /// 1,000), so that these are refused there, and none of the program's own readers here.
    public static final int FOLLOWERS_MOST = 10_000;

    private final Set<LatestFeed<View>> followers = ConcurrentHashMap.newKeySet();
    private final Map<Owner, List<OwnersFeed>> ofOwners = new ConcurrentHashMap<>();
    private final AtomicInteger ownersFeeds = new AtomicInteger();
    private volatile View current = View.EMPTY;
    private volatile boolean closed;

    @Override
    public View current() {
        return current;
    }

    public void publish(View view) {
        View before = current;
        current = view;
        for (LatestFeed<View> follower : followers) follower.offer(view);
        if (ofOwners.isEmpty()) return;
        for (Owner owner : concerned(before, view))
            for (OwnersFeed feed : ofOwners.getOrDefault(owner, List.of())) feed.woken.offer(view);
    }

    private Set<Owner> concerned(View before, View view) {
        if (!view.hasMachinesAs(before)) return ofOwners.keySet();
        Set<Owner> owners = new HashSet<>();
        for (SessionId id : view.changedSince(before)) {
            before.session(id).map(Session::owner).ifPresent(owners::add);
            view.session(id).map(Session::owner).ifPresent(owners::add);
        }
        return owners;
    }

    /// @return a feed that has ended already when there are too many readers, or the agent is closed
    @Override
    public Feed<View> follow() {
        LatestFeed<View>[] self = newArray();
        LatestFeed<View> feed = new LatestFeed<>(() -> followers.remove(self[0]));
        self[0] = feed;
        if (isFull()) {
            feed.close();
            return feed;
        }
        followers.add(feed);
        // after joining: a view published in between is then offered twice rather than missed
        feed.offer(current);
        if (closed) feed.close();
        return feed;
    }

    /// @return like `follow()`
    @Override
    public Feed<View> follow(Owner owner) {
        if (isFull()) return follow();
        OwnersFeed feed = new OwnersFeed(owner);
        ownersFeeds.incrementAndGet();
        ofOwners.merge(
                owner,
                List.of(feed),
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        feed.woken.offer(current);
        if (closed) feed.close();
        return feed;
    }

    private boolean isFull() {
        return closed || followers.size() + ownersFeeds.get() >= FOLLOWERS_MOST;
    }

    @Override
    public void close() {
        closed = true;
        for (LatestFeed<View> follower : followers) follower.close();
        for (List<OwnersFeed> feeds : ofOwners.values()) feeds.forEach(OwnersFeed::close);
    }

    /// Gives the present view, whether it was woken or has waited in vain, unless its reader has had that one.
    private final class OwnersFeed implements Feed<View> {
        private final Owner owner;
        private final LatestFeed<View> woken = new LatestFeed<>(this::leave);
        private @Nullable View given;

        OwnersFeed(Owner owner) {
            this.owner = owner;
        }

        @Override
        public Optional<View> next(Duration patience) throws InterruptedException {
            boolean wasWoken = woken.next(patience).isPresent();
            View now = current;
            if (!wasWoken && (now == given || woken.ended())) return Optional.empty();
            given = now;
            return Optional.of(now);
        }

        @Override
        public boolean ended() {
            return woken.ended();
        }

        @Override
        public void close() {
            woken.close();
        }

        private void leave() {
            ofOwners.computeIfPresent(owner, (_, feeds) -> {
                List<OwnersFeed> left =
                        feeds.stream().filter(feed -> feed != this).toList();
                ownersFeeds.addAndGet(left.size() - feeds.size());
                return left.isEmpty() ? null : left;
            });
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static LatestFeed<View>[] newArray() {
        return new LatestFeed[1];
    }
}
