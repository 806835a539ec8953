package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.home.StoredCopy;
import org.carrel.launch.root.homes.HomeLabels;
import org.carrel.launch.root.homes.HomesDirectory;
import org.carrel.launch.root.homes.ReplicaDirectory;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.storage.StoredCopies;

/// The privileged starter's last listing of the homes and their copies, which answers the periodic checks while the
/// starter sleeps. Carrel's own user may not read these directories, but can see when they were last changed.
final class HomesListing {
    /// Limits how long a change stays unnoticed if it alters no directory, such as a label that was edited in place.
    private static final Duration MAX_AGE = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Path homes;
    private final List<StoredCopy> copies;
    private final FileTimeouts timeouts;
    private final List<String> versions;
    private final long readNanos = System.nanoTime();

    private HomesListing(Path homes, List<StoredCopy> copies, FileTimeouts timeouts)
            throws IOException, InterruptedException {
        this.homes = homes;
        this.copies = copies;
        this.timeouts = timeouts;
        this.versions = timeouts.run(homes, TIMEOUT, this::readVersions);
    }

    static HomesListing read(Path homes, StoredCopies source, FileTimeouts timeouts)
            throws IOException, InterruptedException {
        HomesListing listing = new HomesListing(homes, source.all(), timeouts);
        // The versions were read after the listing, so they would hide a change in between.
        if (!source.all().equals(listing.copies)) throw new IOException("the home directories are changing");
        return listing;
    }

    /// Returns the listing, or empty if it may be out of date.
    Optional<List<StoredCopy>> ifCurrent() {
        try {
            if (System.nanoTime() - readNanos < MAX_AGE.toNanos()
                    && timeouts.run(homes, TIMEOUT, this::readVersions).equals(versions)) return Optional.of(copies);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            // The caller asks the starter, which reports what is wrong with the disk.
        }
        return Optional.empty();
    }

    private List<String> readVersions() throws IOException {
        List<String> all = new ArrayList<>(List.of(version(homes), version(homes.resolve(HomeLabels.DIRECTORY))));
        all.add(version(homes.resolve(Directories.FOLDERS)));
        for (StoredCopy copy : copies) {
            Path directory = homes.resolve(HomesDirectory.name(copy));
            all.add(version(directory));
            if (copy.kind() == StoredCopy.Kind.REPLICA) all.add(version(directory.resolve(ReplicaDirectory.CURRENT)));
        }
        return all;
    }

    private static String version(Path directory) throws IOException {
        try {
            return Files.readAttributes(directory, "unix:dev,ino,ctime").toString();
        } catch (NoSuchFileException missing) {
            return "";
        }
    }
}
