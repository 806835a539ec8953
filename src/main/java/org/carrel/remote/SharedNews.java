package org.carrel.remote;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.door.PeerCalls;
import org.carrel.port.Peers;
import org.carrel.port.SharedProofs;
import org.carrel.port.SharedProofs.Fact;
import org.carrel.port.SharedUsers;
import org.carrel.port.UserWords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Learns from other nodes' doors what all must know: who signed out and which tokens there are, or which users there
/// are whom no file names. Each answers as soon as there is news. A node that was cut off is asked on from where it
/// was, or from the start when it began anew.
public final class SharedNews implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedNews.class);
    private static final Duration PATIENCE = Words.NEWS_PATIENCE.plusSeconds(5);

    private final NodeId me;
    private final Source source;
    private final EachDoor followed;

    private interface Source {
        Told ask(SocketAddress door, Words.AskProofs asked) throws IOException, InterruptedException;
    }

    private interface Learning {
        void learn() throws IOException;
    }

    /// @param run      of the node's news, and how far they have come: what is told the next time comes after that
    /// @param askAgain at once: there is more, or somebody waits to hear that this much is known here
    private record Told(String nodeId, String run, long position, boolean askAgain, Learning news) {}

    private SharedNews(
            NodeId me, String name, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, Source source) {
        this.me = me;
        this.source = source;
        this.followed = new EachDoor(name, lookout, peers, calls.reachability(), this::talk, door -> {});
    }

    public static SharedNews ofProofs(
            NodeId me, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, SharedProofs proofs) {
        return new SharedNews(me, "sign-outs", lookout, peers, calls, (door, asked) -> {
            Words.Proofs told = NodeCalls.PROOFS.ask(calls, door, asked, PATIENCE);
            boolean isPart = told.facts() >= SharedProofs.MOST;
            return new Told(told.nodeId(), told.run(), told.position(), isPart, () -> proofs.learn(facts(told)));
        });
    }

    /// Who signs in waits until the other nodes have asked on.
    public static SharedNews ofUsers(
            NodeId me, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, SharedUsers users) {
        return new SharedNews(me, "users", lookout, peers, calls, (door, asked) -> {
            Words.Users told = NodeCalls.USERS.ask(calls, door, asked, PATIENCE);
            boolean isNews = !told.users().isEmpty();
            return new Told(
                    told.nodeId(), told.run(), told.position(), isNews, () -> users.learn(registered(told.users())));
        });
    }

    /// Waits until each other node that is known has told what it knows, or can't be heard.
    /// @param deadline as `System.nanoTime`
    public void awaitAsked(long deadline) throws InterruptedException {
        followed.awaitAsked(deadline);
    }

    private EachDoor.Talk talk(SocketAddress door) {
        return new EachDoor.Talk() {
            private String run = "";
            private long position;

            @Override
            public boolean next() throws IOException, InterruptedException {
                // at first also that there is nothing yet
                Duration wait = run.isEmpty() ? Duration.ZERO : Words.NEWS_PATIENCE;
                Told told;
                do {
                    told = source.ask(door, new Words.AskProofs(run, position, wait.toMillis()));
                    if (new NodeId(told.nodeId()).equals(me)) return false;
                    told.news().learn();
                    run = told.run();
                    position = told.position();
                    wait = Duration.ZERO;
                } while (told.askAgain());
                return true;
            }
        };
    }

    private static List<Fact> facts(Words.Proofs told) {
        require(told.signedOut().size() + told.tokens().size() <= SharedProofs.MOST);
        List<Fact> facts = new ArrayList<>();
        if (told.allBefore() != null) facts.add(new Fact.AllBefore(told.allBefore()));
        for (Words.SignedOut it : told.signedOut())
            facts.add(new Fact.SignedOut(it.login(), Duration.ofMillis(it.agoMillis())));
        for (Words.TokenWords it : told.tokens())
            facts.add(new Fact.Token(
                    it.digest(),
                    new UserId(it.user()),
                    Set.copyOf(it.scopes()),
                    it.created(),
                    it.expires(),
                    it.revoked(),
                    Optional.ofNullable(it.key()).map(ClientKey::new)));
        return facts;
    }

    /// A newer node may tell of users as this one doesn't know them.
    private static List<RegisteredUser> registered(List<UserWords> told) {
        require(told.size() <= SharedUsers.MOST);
        List<RegisteredUser> users = new ArrayList<>();
        for (UserWords words : told)
            try {
                users.add(words.registered());
            } catch (IllegalArgumentException senseless) {
                log.warn("ignored an invalid user record from another node", senseless);
            }
        return users;
    }

    private static void require(boolean fits) {
        if (!fits) throw new IllegalArgumentException("the node sent too many updates in one response");
    }

    @Override
    public void close() {
        followed.close();
    }
}
