package org.carrel.gateway.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.transport.Calls;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.WebDoor;
import org.carrel.session.access.Admission;
import org.carrel.cluster.DoorUrl;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;

/// The door of another node, on this machine.
record FarSide(Trust trust, Door door, WebDoor web) {
    static FarSide open(Admission admission, Views views) throws IOException {
        Path temp = Files.createTempDirectory("far");
        ClusterKey.make(
                temp.resolve("key"),
                new ClusterName("lab"),
                InstantSource.system().instant());
        Trust trust = Trust.open(
                temp.resolve("key"), temp.resolve("node"), Set.of(Role.AGENT, Role.GATEWAY), InstantSource.system());
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        Calls none = _ -> Optional.empty();
        Door door = Door.open(any, DoorLimits.DEFAULT, trust, admission, views, none);
        return new FarSide(trust, door, new WebDoor(door));
    }

    /// @param listener of a gateway that leads there
    DoorUrl webAddress(InetSocketAddress listener) {
        return DoorUrl.of("ws://127.0.0.1:" + listener.getPort() + WebDoor.PATH);
    }

    InetSocketAddress address() {
        return door.address();
    }

    void close() {
        web.close();
        door.close();
        trust.close();
    }
}
