package org.carrel.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The key of the cluster, as a tar archive of its directory's files. It never comes from another node: a machine that
/// was given no key mustn't get one this way.
/// @param files by name; none where this node joined by a token and can't make other nodes
public record KeyPart(Map<String, byte[]> files) implements Part {
    private static final int FILE_MOST = 64 << 10;

    public KeyPart {
        files = Map.copyOf(files);
    }

    @Override
    public List<String> write(OutputStream to) throws IOException {
        TarOutput tar = new TarOutput(to);
        for (var file : new TreeMap<>(files).entrySet()) tar.add(file.getKey(), file.getValue(), Instant.EPOCH);
        tar.end();
        return files.isEmpty()
                ? List.of("this node joined with a token and does not have the cluster's private key; create the"
                        + " backup on a node that has the key. Example: the node where you ran `carrel init`")
                : List.of();
    }

    public static KeyPart read(InputStream from) throws IOException {
        TarInput tar = new TarInput(from);
        Map<String, byte[]> files = new HashMap<>();
        for (Optional<TarEntry> entry = tar.next(); entry.isPresent(); entry = tar.next()) {
            String name = entry.get().name();
            if (!name.matches("[a-z.]{1,20}") || entry.get().size() > FILE_MOST)
                throw new IOException("the archive is damaged: " + name + " is not a valid cluster key file");
            files.put(name, tar.readAllBytes());
        }
        return new KeyPart(files);
    }
}
