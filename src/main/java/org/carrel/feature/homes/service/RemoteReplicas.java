package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.cluster.rpc.Words;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;

/// Another node's part in replicas of homes.
public record RemoteReplicas(RemoteNode node) implements ReplicaDesk {
    /// a disk may be slow
    private static final Duration DISK_PATIENCE = Duration.ofSeconds(60);

    /// Who asks all machines says how long it waits for them.
    @Override
    public Kept kept() throws IOException, InterruptedException {
        return node.ask(ReplicaCalls.REPLICAS, new Words.Nothing(), DISK_PATIENCE, ReplicaWords.Kept::kept);
    }

    /// Who asks is known by this node's certificate.
    @Override
    public Answer<String> receive(Offer offer, NodeId from) throws IOException, InterruptedException {
        ReplicaWords.Receiving receiving =
                node.call(ReplicaCalls.RECEIVE, ReplicaWords.Receive.of(offer), DISK_PATIENCE);
        String transfer = receiving.transfer();
        return transfer == null
                ? new Answer.Refused<>(String.valueOf(receiving.refused()))
                : new Answer.Done<>(transfer);
    }

    @Override
    public void write(String transfer, byte[] bytes) throws IOException, InterruptedException {
        node.call(ReplicaCalls.WRITE, new ReplicaWords.Write(transfer, bytes), DISK_PATIENCE);
    }

    @Override
    public Piece read(String transfer) throws IOException, InterruptedException {
        return node.call(ReplicaCalls.READ, new ReplicaWords.Read(transfer), DISK_PATIENCE)
                .piece();
    }

    @Override
    public Answer<Replica> restore(Owner user) throws IOException, InterruptedException {
        return node.ask(
                ReplicaCalls.RESTORE,
                new HomeWords.OfUser(user.value()),
                DISK_PATIENCE,
                ReplicaWords.Restored::answer);
    }

    @Override
    public Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException {
        return node.ask(
                ReplicaCalls.RECOVER,
                new HomeWords.OfUser(user.value()),
                DISK_PATIENCE,
                ReplicaWords.Restored::answer);
    }
}
