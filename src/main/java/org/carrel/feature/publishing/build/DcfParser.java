package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Parses the Debian Control File format of R's DESCRIPTION files, repository indexes and packrat lock files ("Writing
/// R Extensions", 1.1.1).
final class DcfParser {
    private DcfParser() {}

    /// Returns the fields of each record. Lines that are not fields are ignored.
    static List<Map<String, String>> read(String text) {
        List<Map<String, String>> records = new ArrayList<>();
        for (String record : text.replace("\r", "").split("\n[ \t]*\n")) {
            Map<String, String> fields = new HashMap<>();
            for (String line : record.replaceAll("\n[ \t]+", " ").split("\n")) {
                int colon = line.indexOf(':');
                if (colon > 0)
                    fields.put(
                            line.substring(0, colon), line.substring(colon + 1).strip());
            }
            if (!fields.isEmpty()) records.add(fields);
        }
        return records;
    }

    /// Returns the DESCRIPTION of an installed package, or empty if the file is missing or unreadable.
    static Optional<Map<String, String>> description(Path directory) {
        try {
            return new BundleFiles(directory)
                    .bytes("DESCRIPTION")
                    .flatMap(bytes -> read(BundleFiles.text(bytes)).stream().findFirst());
        } catch (IOException | PublishRefusal unreadable) {
            return Optional.empty();
        }
    }
}
