package org.carrel.session.agent.permissions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a `RememberedApp` next to the session's record. It is a separate file so that it can be deleted on a full
/// disk, where the record cannot be changed.
public final class RememberedAppFile {
    private static final Logger log = LoggerFactory.getLogger(RememberedAppFile.class);
    public static final String NAME = "app";
    private static final int MAX_BYTES = 1 << 18;

    /// The component names are stored and must not change.
    record Content(
            List<String> users,
            Set<String> groups,
            @Nullable Integer visitors,
            boolean shareLinks,
            boolean administratorsJoin,
            @Nullable String publishedApp,
            List<String> homes) {
        static Content of(RememberedApp app) {
            Audience audience = app.audience();
            return new Content(
                    audience.users().stream().map(UserId::value).toList(),
                    audience.groups(),
                    audience.visitors().map(Visitors::max).orElse(null),
                    audience.sharing().links(),
                    audience.sharing().administrators(),
                    app.publishedApp().orElse(null),
                    app.homes().stream().map(Owner::value).toList());
        }

        RememberedApp app() {
            Set<UserId> listed = users.stream().map(UserId::new).collect(Collectors.toSet());
            Audience audience =
                    new Audience(listed, groups, Optional.ofNullable(visitors).map(Visitors::new));
            return new RememberedApp(
                    audience.with(new SharingRules(shareLinks, administratorsJoin)),
                    Optional.ofNullable(publishedApp),
                    homes.stream().map(Owner::parse).collect(Collectors.toSet()));
        }
    }

    private RememberedAppFile() {}

    /// @param directory the directory that contains the session's record
    public static Optional<RememberedApp> read(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            if (Files.size(file) > MAX_BYTES) throw new IOException("the file is larger than " + MAX_BYTES + " bytes");
            return Optional.of(
                    Json.readResponse(Files.readAllBytes(file), Content.class).app());
        } catch (NoSuchFileException notSaved) {
            return Optional.empty();
        } catch (IOException | RuntimeException damaged) {
            log.warn("could not read a session's audience and home file={} cause={}", file, damaged.toString());
            return Optional.empty();
        }
    }

    /// Only the deletion of the old file is synced. An outdated file could restore revoked access, whereas a lost or
    /// partial file grants nothing.
    static void write(Path directory, RememberedApp app) throws IOException {
        Path file = directory.resolve(NAME);
        if (Files.deleteIfExists(file)) AtomicFile.sync(directory);
        Files.write(file, Json.bytes(Content.of(app)));
    }
}
