package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;

/// Packs one owner's directory on this node, and keeps automatic moves away meanwhile.
record HomePart(Owner owner, NodeName me, HomeGuard guard, HomeFiles homes, StoredCopies copies) implements BackupPart {
    /// A home that has been moving for this long is still being sent, so its directory is complete on this node.
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Override
    public List<String> write(OutputStream to) throws IOException, InterruptedException {
        try (Closer uses = new Closer()) {
            Optional<HomeGuard.Moving> moving = hold(uses);
            List<String> unreadable = homes.packInUse(owner, to);
            // A directory that has gone yields no bytes, which must not pass for the backup of a home.
            if (moving.isPresent() && !copies.find(owner, StoredCopy.Kind.HOME).exists()) throw moving.get();
            return unreadable.stream()
                    .map(message -> "could not read a file in the home directory of " + owner + ": " + message)
                    .toList();
        }
    }

    /// A directory that cannot be held is still backed up, because it may contain the only copy of some files.
    /// @return the refusal, if the home is on another node or is still moving
    private Optional<HomeGuard.Moving> hold(Closer uses) throws InterruptedException {
        long deadline = System.nanoTime() + MOVE_TIMEOUT.toNanos();
        while (true)
            try {
                uses.add(guard.use(owner, false));
                return Optional.empty();
            } catch (HomeGuard.Moving moving) {
                if (!moving.node().equals(me) || System.nanoTime() - deadline > 0) return Optional.of(moving);
                Thread.sleep(POLL_INTERVAL);
            } catch (IOException _) {
                // A home that is being checked, or has failed its check, does not move either.
                return Optional.empty();
            }
    }
}
