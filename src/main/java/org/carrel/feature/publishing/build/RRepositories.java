package org.carrel.feature.publishing.build;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Which addresses are asked for the packages of the repositories that a bundle names.
/// @param instead  the administrator's, for all of them
/// @param codename as in `MachineSystem`
record RRepositories(Optional<String> instead, String codename) {
    private static final int MOST = 10;
    private static final Pattern ADDRESS = Pattern.compile("(https?|file)://[!-~]{1,500}");
    /// of Posit Package Manager: a repository, perhaps the system that its binaries are for, and a snapshot
    private static final Pattern MANAGED =
            Pattern.compile("(https?://.+?)(/__linux__/[^/]+)?/(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}(\\+\\w+)?)");

    static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    /// @param named what is no address is left out
    RPackage.Repositories of(Collection<String> named) {
        if (instead.filter(it -> it.contains("/__linux__/")).isPresent())
            return new RPackage.Repositories(List.of(instead.get()));
        return new RPackage.Repositories(instead.map(Stream::of)
                .orElseGet(() -> named.stream().filter(RRepositories::isAddress))
                .map(address -> address.replaceFirst("(/src/contrib)?/*$", ""))
                .distinct()
                .limit(MOST)
                .flatMap(this::binariesFirst)
                .toList());
    }

    /// Lock files name a release of Bioconductor, but not its repositories. `look.R` finds those on R's mirror.
    /// @param release `3.16`, or the Git branch `RELEASE_3_16`; anything else is ignored
    RPackage.Repositories withBioconductor(Collection<String> named, String release) {
        String version = release.replace("RELEASE_", "").replace('_', '.');
        List<String> addresses = new ArrayList<>(of(named).addresses());
        if (instead.isEmpty() && version.matches("[0-9]{1,2}\\.[0-9]{1,3}")) addresses.add("Bioconductor-" + version);
        return new RPackage.Repositories(List.copyOf(addresses));
    }

    /// For this machine's system, whichever the publisher has.
    private Stream<String> binariesFirst(String address) {
        Matcher managed = MANAGED.matcher(address);
        if (!managed.matches()) return Stream.of(address);
        String sources = managed.group(1) + "/" + managed.group(3);
        return codename.isEmpty()
                ? Stream.of(sources)
                : Stream.of(managed.group(1) + "/__linux__/" + codename + "/" + managed.group(3), sources);
    }
}
