package org.carrel.feature.publishing.build;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Maps the R repositories that a bundle names to the URLs from which packages are downloaded.
/// @param override the administrator's repository, which replaces all others
/// @param codename the distribution's codename, as in `MachineSystem`
record RRepositories(Optional<String> override, String codename) {
    private static final int MAX_REPOSITORIES = 10;
    private static final Pattern ADDRESS = Pattern.compile("(https?|file)://[!-~]{1,500}");
    /// Matches a Posit Package Manager URL, which consists of a repository, an optional binary platform and a
    /// snapshot.
    private static final Pattern POSIT_REPOSITORY =
            Pattern.compile("(https?://.+?)(/__linux__/[^/]+)?/(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}(\\+\\w+)?)");

    static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    /// @param named the repository URLs that the bundle names. Invalid URLs are ignored.
    RPackage.Repositories of(Collection<String> named) {
        if (override.filter(it -> it.contains("/__linux__/")).isPresent())
            return new RPackage.Repositories(List.of(override.get()));
        return new RPackage.Repositories(override.map(Stream::of)
                .orElseGet(() -> named.stream().filter(RRepositories::isAddress))
                .map(address -> address.replaceFirst("(/src/contrib)?/*$", ""))
                .distinct()
                .limit(MAX_REPOSITORIES)
                .flatMap(this::binariesFirst)
                .toList());
    }

    /// Returns the named repositories plus a placeholder for a Bioconductor release. Lock files name only the
    /// release. `look.R` later finds the release's repositories on R's mirror.
    /// @param release a version such as `3.16`, or a Git branch such as `RELEASE_3_16`. Any other value is ignored.
    RPackage.Repositories withBioconductor(Collection<String> named, String release) {
        String version = release.replace("RELEASE_", "").replace('_', '.');
        List<String> addresses = new ArrayList<>(of(named).addresses());
        if (override.isEmpty() && version.matches("[0-9]{1,2}\\.[0-9]{1,3}")) addresses.add("Bioconductor-" + version);
        return new RPackage.Repositories(List.copyOf(addresses));
    }

    /// Expands a Posit Package Manager URL into the binary repositories for this machine, followed by the source
    /// repository. The publisher's platform is ignored, unless it is `manylinux`, which is not tied to a
    /// distribution.
    private Stream<String> binariesFirst(String address) {
        Matcher managed = POSIT_REPOSITORY.matcher(address);
        if (!managed.matches()) return Stream.of(address);
        List<String> platforms = new ArrayList<>();
        if (!codename.isEmpty()) platforms.add("/__linux__/" + codename);
        String named = managed.group(2);
        if (named != null && named.startsWith("/__linux__/manylinux")) platforms.add(named);
        platforms.add("");
        return platforms.stream().map(platform -> managed.group(1) + platform + "/" + managed.group(3));
    }
}
