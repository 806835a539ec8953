package org.carrel.feature.revisions;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.json.RequiredFields;
import org.carrel.config.Revision;
import org.carrel.domain.Digest;
import org.carrel.domain.Require;

/// Lists the subdirectories of the apps directory. Each is a separate archive, so that an unchanged app is not
/// transferred again and keeps its path.
///
/// @param apps the archives by directory name
@RequiredFields
public record AppIndex(Map<String, Digest> apps) {
    static final int MAX_APPS = 1_000;
    private static final Pattern NAME = Pattern.compile("[^./\\p{Cc}][^/\\p{Cc}]{0,254}");
    static final AppIndex EMPTY = new AppIndex(Map.of());

    public AppIndex {
        Require.require(apps.size() <= MAX_APPS, "the apps directory can contain at most " + MAX_APPS + " directories");
        apps.keySet().forEach(name -> Require.matching(NAME, name, "the name of an app's directory"));
        apps = Collections.unmodifiableMap(new TreeMap<>(apps));
    }

    /// The apps directory of a revision is named after its index.
    static Digest digestOf(Revision revision) {
        return new Digest(String.valueOf(Path.of(revision.appsDirectory()).getFileName()));
    }
}
