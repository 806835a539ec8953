package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel.Transfer;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives a former home directory or a replica that has diverged from the user's current home. Nothing is
/// overwritten. The files that differ go into a new folder in the home, such as `from n1 2026-10-09 14.30`.
record DivergedCopyReceiver(
        HomeRegistry registry,
        StoredCopies copies,
        ReplicaFiles files,
        ReplicaList list,
        long bytesPerSecond,
        InstantSource time,
        HomeAdditions additions) {
    private static final Logger log = LoggerFactory.getLogger(DivergedCopyReceiver.class);
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("yyyy-MM-dd HH.mm");

    void receive(ReplicaService.Offer offer, NodeName sender, InputStream in, OutputStream out)
            throws IOException, InterruptedException {
        Owner user = offer.user();
        if (!registry.owners()
                .owns(user, copies.find(user, StoredCopy.Kind.HOME).label()))
            throw new IOException("the home directory of " + user + " still belongs to another account");
        registry.owners().requireOwner(user, offer.label());
        NodeName origin = offer.label().transfer().map(Transfer::from).orElse(sender);
        Optional<String> folder = additions.add(
                user,
                () -> files.receiveIntoFolder(
                        user, folderName(origin, time.instant()), offer.isHandOver(), bytesPerSecond, in, out));
        // A hand-over is no conflict, so neither the user nor the administrators get the notice of one.
        Optional<String> conflict = offer.isHandOver() ? Optional.empty() : folder;
        list.recordReturn(
                user, sender, conflict.map(name -> new ReplicaService.Returned(user, origin, time.instant(), name)));
        log.info(
                "received the files from a user's previous home directory user={} from={} files_differ={}",
                user,
                sender,
                folder.isPresent());
    }

    static String folderName(NodeName origin, Instant now) {
        return "from " + origin + " " + MINUTE.withZone(ZoneId.systemDefault()).format(now);
    }
}
