package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers across restarts which homes need a snapshot, with one empty file for each. Failures are only logged,
/// because they must not prevent a session or the node from starting.
record PendingSnapshots(Path directory) {
    private static final Logger log = LoggerFactory.getLogger(PendingSnapshots.class);

    List<Owner> read() {
        List<Owner> users = new ArrayList<>();
        if (Files.notExists(directory)) return users;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                try {
                    users.add(Owner.parse(String.valueOf(file.getFileName())));
                } catch (IllegalArgumentException invalid) {
                    log.warn("ignored a pending snapshot with an invalid name file={}", file);
                }
            }
        } catch (IOException failed) {
            log.warn("could not read the pending snapshots cause={}", failed.toString());
        }
        return users;
    }

    void add(Owner user) {
        if (Files.exists(directory.resolve(user.value()))) return;
        try {
            Files.write(Files.createDirectories(directory).resolve(user.value()), new byte[0]);
        } catch (IOException failed) {
            log.warn("could not record a pending snapshot user={} cause={}", user, failed.toString());
        }
    }

    void remove(Owner user) {
        try {
            Files.deleteIfExists(directory.resolve(user.value()));
        } catch (IOException failed) {
            log.warn("could not remove a pending snapshot user={} cause={}", user, failed.toString());
        }
    }
}
