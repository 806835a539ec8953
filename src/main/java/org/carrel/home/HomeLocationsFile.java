package org.carrel.home;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.file.AtomicFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The book on disk, one fact a line:
///
///     node <this node's name>
///     home <user> <node> <version>      at most `HomeLocations.MOST`
///
/// A line that makes no sense is passed over: the other nodes' books make good what is missing.
final class HomeLocationsFile {
    private static final Logger log = LoggerFactory.getLogger(HomeLocationsFile.class);
    private static final int BYTES_MOST = 4 << 20;

    private final Path file;

    HomeLocationsFile(Path file) {
        this.file = file;
    }

    /// @param node the name this node had when it was written
    record Content(Optional<NodeName> node, HomeLocations book) {}

    /// @throws IOException when it is there and can't be read: nothing may be begun on a guess
    Content read() throws IOException {
        Map<Owner, HomeLocations.Entry> entries = new HashMap<>();
        Optional<NodeName> node = Optional.empty();
        try {
            if (Files.size(file) > BYTES_MOST)
                throw new IOException(file + " exceeds the size limit; restore the file from a backup, or rename it");
        } catch (NoSuchFileException first) {
            return new Content(node, HomeLocations.EMPTY);
        }
        int number = 0;
        for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n")) {
            number++;
            String[] words = line.split(" ");
            try {
                if (words[0].equals("node") && words.length == 2) node = Optional.of(new NodeName(words[1]));
                else if (words[0].equals("home") && words.length == 4 && entries.size() < HomeLocations.MOST)
                    entries.put(
                            Owner.parse(words[1]),
                            new HomeLocations.Entry(new NodeName(words[2]), Long.parseLong(words[3])));
                else if (!line.isEmpty()) throw new IllegalArgumentException("unrecognized line");
            } catch (IllegalArgumentException senseless) {
                log.error(
                        "ignored an invalid line in the list of home directory locations file={} line={}",
                        file,
                        number);
            }
        }
        return new Content(node, new HomeLocations(entries));
    }

    /// On disk when it returns.
    void write(NodeName node, HomeLocations book) throws IOException {
        StringBuilder text = new StringBuilder("node " + node + "\n");
        new TreeMap<>(book.entries())
                .forEach((user, entry) -> text.append("home ")
                        .append(user)
                        .append(' ')
                        .append(entry.node())
                        .append(' ')
                        .append(entry.version())
                        .append('\n'));
        AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
