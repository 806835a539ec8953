package org.carrel.web.rest;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.support.FakeAgent;

/// A home directory service that reports ada's home on n7, and accepts move requests without moving any files.
final class StubHomeService implements HomeService {
    static final NodeName ADA_HOME_NODE = new NodeName("n7");
    private static final UserId ADA = new UserId("ada");

    private Optional<Move> latest = Optional.empty();

    @Override
    public HomeLocations locations() {
        return new HomeLocations(Map.of(ADA, new HomeLocations.Entry(ADA_HOME_NODE, 1)));
    }

    @Override
    public Answer<Move> fetch(Owner user, boolean files) {
        if (!files) return new Answer.Refused<>("not today");
        Move move =
                new Move(user, Optional.of(ADA_HOME_NODE), FakeAgent.NODE, Move.State.COPYING, 17, "", FakeAgent.NOW);
        latest = Optional.of(move);
        return new Answer.Done<>(move);
    }

    @Override
    public Optional<Move> latest(Owner user) {
        return latest;
    }

    @Override
    public Answer<Move> fetch(Owner user, MoveReason reason, Optional<Duration> timeLimit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<Owner, Lineage> homesOnDisk() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Progress progress(String id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public HomeLocations.Entry commit(String id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Answer<Opened> open(Order order) {
        throw new AssertionError();
    }

    @Override
    public Piece piece(String parcel, long number) {
        throw new AssertionError();
    }

    @Override
    public void cancel(String parcel) {
        throw new AssertionError();
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) {
        throw new AssertionError();
    }
}
