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

/// The file `home/book` of the earlier versions, with one fact on each line:
///
///     node <this node's name>
///     home <user> <node> <version>
///
/// @param node the name that this node had when the file was written
record HomeBookFile(Optional<NodeName> node, HomeLocations locations) {
    static final Path PATH = Path.of("home", "book");

    private static final Logger log = LoggerFactory.getLogger(HomeBookFile.class);
    private static final int MAX_BYTES = 4 << 20;

    /// Ignores invalid lines, because the other nodes know the same locations.
    /// @throws IOException if the file exists and cannot be read
    static HomeBookFile read(Path stateDirectory) throws IOException {
        Path file = stateDirectory.resolve(PATH);
        if (Files.notExists(file)) return new HomeBookFile(Optional.empty(), HomeLocations.EMPTY);
        if (Files.size(file) > MAX_BYTES)
            throw new IOException(file + " exceeds the size limit; restore the file from a backup, or rename it");
        Map<Owner, Entry> entries = new HashMap<>();
        Optional<NodeName> node = Optional.empty();
        int number = 0;
        for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n")) {
            number++;
            String[] words = line.split(" ");
            try {
                if (words[0].equals("node") && words.length == 2) node = Optional.of(new NodeName(words[1]));
                else if (words[0].equals("home") && words.length == 4 && entries.size() < HomeLocations.MOST)
                    entries.put(Owner.parse(words[1]), new Entry(new NodeName(words[2]), Long.parseLong(words[3])));
                else if (!line.isEmpty()) throw new IllegalArgumentException("unrecognized line");
            } catch (IllegalArgumentException invalid) {
                log.error(
                        "ignored an invalid line in the list of home directory locations file={} line={}",
                        file,
                        number);
            }
        }
        return new HomeBookFile(node, new HomeLocations(entries));
    }
}
