package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeMover;
import org.carrel.launch.storage.StoredCopies;

/// Decides when the move of a group folder to its node may start, and when it is repeated.
public record FolderMoves(LocalHomes homes, HomeService service, StoredCopies copies, InstantSource time)
        implements HomeMover {
    private static final String COPYING = "the files are being copied";
    private static final Duration RETRY_AFTER_REFUSAL = Duration.ofSeconds(15);
    /// This delay is long, because each attempt closes the home and may fill the disk.
    private static final Duration RETRY_AFTER_FAILURE = Duration.ofMinutes(30);

    @Override
    public String bringHere(Owner owner) throws IOException, InterruptedException {
        Optional<String> wait = service.latest(owner).flatMap(this::reasonToWait);
        if (wait.isPresent()) return wait.get();
        if (homes.isBeingWritten(owner)) return "sessions on " + homes.me() + " still use an older copy; stop them";
        // Files that are returned during a move would stay behind on the source.
        if (copies.all().stream().anyMatch(copy -> copy.user().equals(owner) && mustBeReturned(copy)))
            return "the files of an older copy on " + homes.me() + " must be added first";
        return service.fetch(owner, true) instanceof HomeService.Answer.Refused<HomeService.Move>(var reason)
                ? reason.text()
                : COPYING;
    }

    private Optional<String> reasonToWait(HomeService.Move last) {
        Instant retry = last.since().plus(last.bytes() == 0 ? RETRY_AFTER_REFUSAL : RETRY_AFTER_FAILURE);
        return switch (last.state()) {
            case COPYING -> Optional.of(COPYING);
            case FAILED -> Optional.of(last.reason()).filter(_ -> time.instant().isBefore(retry));
            case DONE -> Optional.empty();
        };
    }

    private static boolean mustBeReturned(StoredCopy copy) {
        return copy.kind() != StoredCopy.Kind.REPLICA
                && copy.exists()
                && copy.label().lineage().isPresent();
    }
}
