package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.carrel.base.archive.TarArchive;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.content.RetryPace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the version IDs in an item's variables, and in its code, as in the `version = "123456789"` of vetiver.
final class NamedVersions {
    private static final Pattern SOURCE_FILE = Pattern.compile("(?i).*\\.(r|py|rmd|qmd|ipynb|ya?ml)");
    private static final Pattern QUOTED_ID = Pattern.compile("[\"']([0-9]{9})[\"'\\\\]");
    private static final Pattern BARE_ID = Pattern.compile("(?<![0-9])[0-9]{9}(?![0-9])");
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final int MAX_IDS = 1000;
    private static final Logger log = LoggerFactory.getLogger(NamedVersions.class);

    private final SharedContent archives;
    private final Map<Digest, Set<Integer>> byBundle = new ConcurrentHashMap<>();

    NamedVersions(SharedContent archives) {
        this.archives = archives;
    }

    static List<Integer> inVariable(SecretValue variable) {
        return BARE_ID.matcher(variable.value())
                .results()
                .limit(MAX_IDS)
                .map(it -> Integer.valueOf(it.group()))
                .toList();
    }

    /// Reads each bundle once. If a bundle is unavailable, the result is empty and a later call tries again.
    Set<Integer> in(Digest bundle) throws InterruptedException {
        Set<Integer> known = byBundle.get(bundle);
        if (known != null) return known;
        archives.fetchIfDue(bundle, RetryPace.STEADY);
        Set<Integer> ids = new HashSet<>();
        try {
            // The upload has already checked the size.
            TarArchive.read(archives.path(bundle), Long.MAX_VALUE, (path, _, content) -> {
                if (SOURCE_FILE.matcher(path).matches())
                    QUOTED_ID
                            .matcher(new String(content.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1))
                            .results()
                            .limit(MAX_IDS - ids.size())
                            .forEach(it -> ids.add(Integer.parseInt(it.group(1))));
            });
            byBundle.keySet().removeIf(it -> !archives.has(it));
            byBundle.put(bundle, ids);
        } catch (IOException failed) {
            log.warn("could not search a bundle for pin versions cause=\"{}\"", failed.getMessage());
        }
        return ids;
    }
}
