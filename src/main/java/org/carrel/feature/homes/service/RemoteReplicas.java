package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeMessages.OfUser;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.ReplicaMessages.Restored;
import org.carrel.peer.rpc.RemoteNode;

/// A client for the home directory replicas on another node.
record RemoteReplicas(RemoteNode node, InventoryCache cache) implements ReplicaService {
    /// This timeout is long because the other node's disk may be slow.
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(60);

    /// Lists the replicas on the remote node. This call has a long timeout, so a caller that queries all nodes
    /// applies its own.
    @Override
    public Inventory inventory() throws IOException, InterruptedException {
        return cache.refresh(node.address(), this::changesSince);
    }

    /// COMPAT(0.17.0): The response is filtered, because Carrel 0.17.0 sends the entries of all users.
    @Override
    public Inventory inventoryOf(Owner user) throws IOException, InterruptedException {
        ReplicaMessages.Query query = new ReplicaMessages.Query(null, user.value());
        return node.callAndDecode(ReplicaCalls.REPLICAS, query, DISK_TIMEOUT, ReplicaMessages.Kept::kept)
                .only(user::equals);
    }

    @Override
    public Changes changesSince(Cursor after) throws IOException, InterruptedException {
        ReplicaMessages.Query query = new ReplicaMessages.Query(after, null);
        return node.callAndDecode(ReplicaCalls.REPLICAS, query, DISK_TIMEOUT, ReplicaMessages.Kept::changes);
    }

    /// Starts a transfer to the remote node. `from` is not sent, because the remote node identifies the sender by
    /// its certificate.
    @Override
    public Answer<String> receive(Offer offer, NodeId from) throws IOException, InterruptedException {
        ReplicaMessages.Receiving receiving =
                node.call(ReplicaCalls.RECEIVE, ReplicaMessages.Receive.of(offer), DISK_TIMEOUT);
        String transfer = receiving.transfer();
        return transfer == null
                ? new Answer.Refused<>(String.valueOf(receiving.refused()))
                : new Answer.Done<>(transfer);
    }

    @Override
    public boolean confirm(HomeState home, NodeId from) throws IOException, InterruptedException {
        return node.call(ReplicaCalls.CONFIRM, ReplicaMessages.Confirm.of(home), DISK_TIMEOUT)
                .confirmed();
    }

    @Override
    public void write(String transfer, byte[] bytes) throws IOException, InterruptedException {
        node.call(ReplicaCalls.WRITE, new ReplicaMessages.Write(transfer, bytes), DISK_TIMEOUT);
    }

    @Override
    public Piece read(String transfer) throws IOException, InterruptedException {
        return node.call(ReplicaCalls.READ, new ReplicaMessages.Read(transfer), DISK_TIMEOUT)
                .piece();
    }

    @Override
    public Answer<Replica> restore(Owner user) throws IOException, InterruptedException {
        return node.callAndDecode(ReplicaCalls.RESTORE, new OfUser(user.value()), DISK_TIMEOUT, Restored::answer);
    }

    @Override
    public Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException {
        return node.callAndDecode(ReplicaCalls.RECOVER, new OfUser(user.value()), DISK_TIMEOUT, Restored::answer);
    }
}
