package org.carrel.feature.homes.legacy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// COMPAT(c597d6f5): Reads the file `home/book`, in which earlier Carrel versions stored the locations of home
/// directories. A line `node NAME` gives this node's name. A line `home USER NODE VERSION` gives one location.
/// @param node the name that this node had when the file was written
record LegacyHomeLocationFile(Optional<NodeName> node, HomeLocations locations) {
    static final Path PATH = Path.of("home", "book");

    private static final Logger log = LoggerFactory.getLogger(LegacyHomeLocationFile.class);
    private static final int MAX_BYTES = 4 << 20;

    /// Reads the file and skips invalid lines. Skipping is safe, because the other nodes also know the locations of
    /// all home directories.
    /// @throws IOException if the file exists and cannot be read
    static LegacyHomeLocationFile read(Path stateDirectory) throws IOException {
        Path file = stateDirectory.resolve(PATH);
        if (Files.notExists(file)) return new LegacyHomeLocationFile(Optional.empty(), HomeLocations.EMPTY);
        if (Files.size(file) > MAX_BYTES)
            throw new IOException(file + " exceeds the size limit; restore the file from a backup, or rename it");
        Map<Owner, Entry> entries = new HashMap<>();
        Optional<NodeName> node = Optional.empty();
        int number = 0;
        for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n")) {
            number++;
            String[] fields = line.split(" ");
            try {
                if (fields[0].equals("node") && fields.length == 2) node = Optional.of(new NodeName(fields[1]));
                else if (fields[0].equals("home") && fields.length == 4 && entries.size() < HomeLocations.MAX_ENTRIES)
                    entries.put(Owner.parse(fields[1]), new Entry(new NodeName(fields[2]), Long.parseLong(fields[3])));
                else if (!line.isEmpty()) throw new IllegalArgumentException("unrecognized line");
            } catch (IllegalArgumentException invalid) {
                log.error(
                        "ignored an invalid line in the list of home directory locations file={} line={}",
                        file,
                        number);
            }
        }
        return new LegacyHomeLocationFile(node, new HomeLocations(entries));
    }
}
