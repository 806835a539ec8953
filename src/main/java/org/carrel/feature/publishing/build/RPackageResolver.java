package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.build.RAvailablePackages.Offer;
import org.carrel.feature.publishing.build.RPackage.Dependencies;
import org.carrel.feature.publishing.build.RPackage.Repositories;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Provides an app's R packages in dependency order. The resolver looks for each requested version on this machine,
/// then in the cache, and then in the repository. If that version is unavailable, the resolver uses another version.
///
/// A package's cache key identifies all code that runs during the package's installation. If a bundle declares false
/// versions or dependencies, it gets different keys. Its cache entries therefore affect only bundles with the same
/// false declarations.
final class RPackageResolver {
    /// The maximum depth of dependencies. The deepest real chains have about fifteen levels.
    private static final int MAX_DEPTH = 100;

    private final RLock lock;
    private final RPackageSource supply;
    private final String builtFor;
    private final BuildLog log;
    private final SequencedMap<String, Provided> provided = new LinkedHashMap<>();
    private final SequencedSet<String> inProgress = new LinkedHashSet<>();
    private final Map<Repositories, RAvailablePackages> offers = new HashMap<>();

    /// @param loads the names of the package's transitive dependencies
    private record Provided(InstalledPackage installedPackage, RPackage.From from, SortedSet<String> loads) {}

    /// @param builtFor the operating system and R's minor version
    RPackageResolver(RLock lock, RPackageSource supply, String builtFor, BuildLog log) {
        this.lock = lock;
        this.supply = supply;
        this.builtFor = builtFor;
        this.log = log;
    }

    /// @param extraPackages further required packages. Any version is accepted, unless the lock file specifies one.
    List<InstalledPackage> provide(List<String> extraPackages)
            throws IOException, PublishRefusal, InterruptedException {
        for (String name : lock.packages().keySet()) provide(name, Dependencies.ANY);
        for (String name : extraPackages) provide(name, Dependencies.ANY);
        List<InstalledPackage> all =
                provided.values().stream().map(Provided::installedPackage).toList();
        long own = all.stream().filter(it -> it.archive().isEmpty()).count();
        log.info("R packages: " + all.size() + " needed, " + own + " of them already installed on the server.");
        return all;
    }

    private Provided provide(String name, DottedVersion minVersion)
            throws IOException, PublishRefusal, InterruptedException {
        Provided known = provided.get(name);
        if (known != null) return known;
        if (!inProgress.add(name) || inProgress.size() > MAX_DEPTH)
            throw PublishRefusal.badRequest("the dependencies of these packages are circular or too deeply nested: "
                    + String.join(", ", inProgress) + "; regenerate the app's package list");
        if (provided.size() > 2 * RLock.MAX_PACKAGES)
            throw new PublishRefusal(
                    413,
                    "the app's packages have too many dependencies;"
                            + " remove the packages that the app does not need");
        RPackage wanted = lock.packages().get(name);
        Provided made = wanted == null ? provideUnlocked(name, minVersion) : provideLocked(wanted);
        inProgress.remove(name);
        provided.put(name, made);
        return made;
    }

    private Provided provideLocked(RPackage wanted) throws IOException, PublishRefusal, InterruptedException {
        Optional<RPackage> own = supply.findInstalled(wanted.name());
        if (isInstalledOnMachine(wanted)) return ofMachine(own.orElseThrow());
        try {
            return switch (wanted.from()) {
                case Repositories repositories -> fromRepository(wanted, repositories, own);
                case RPackage.GitHub(var address, var _) -> cachedOrInstalled(new Offer(wanted, address));
                case RPackage.Elsewhere _, RPackage.Machine _ ->
                    substitute(wanted, own.orElseThrow(() -> unreachable(wanted)), "is not from a repository");
            };
        } catch (StepFailure failed) {
            if (own.isEmpty() || wanted.from() instanceof RPackage.GitHub) throw failed.refusal();
            log.info(failed.refusal().reason() + ".");
            return substitute(wanted, own.get(), "could not be installed");
        }
    }

    /// Returns whether this machine has the requested version of the package. Always returns false for a package
    /// from GitHub. A commit keeps the version number of the preceding release, so the number does not identify the
    /// code.
    private boolean isInstalledOnMachine(RPackage wanted) {
        return !(wanted.from() instanceof RPackage.GitHub)
                && supply.findInstalled(wanted.name())
                        .filter(own -> own.version().isSame(wanted.version()))
                        .isPresent();
    }

    private Provided fromRepository(RPackage wanted, Repositories repositories, Optional<RPackage> own)
            throws IOException, StepFailure, PublishRefusal, InterruptedException {
        Optional<Provided> cached = wanted.dependencies().isPresent() ? cached(wanted) : Optional.empty();
        if (cached.isPresent()) return cached.get();
        Optional<Offer> exact = offers(repositories).findExact(wanted);
        if (exact.isPresent())
            return cachedOrInstalled(
                    wanted.dependencies().isPresent()
                            ? new Offer(wanted, exact.get().address())
                            : exact.get());
        Optional<Offer> current = offers(repositories).current(wanted.name());
        if (own.isPresent()
                && current.filter(it -> isCloser(it.rPackage(), own.get(), wanted))
                        .isEmpty()) return substitute(wanted, own.get(), "is not in the repository");
        if (current.isEmpty()) throw notAvailable(wanted.toString(), wanted.name(), repositories);
        Offer other = current.get();
        log.info(wanted + " is not in the repository. Using the repository's version "
                + other.rPackage().version() + " instead.");
        return cachedOrInstalled(other);
    }

    private static boolean isCloser(RPackage offered, RPackage own, RPackage wanted) {
        return !own.version().isAtLeast(wanted.version()) && !own.version().isAtLeast(offered.version());
    }

    private Provided provideUnlocked(String name, DottedVersion minVersion)
            throws IOException, PublishRefusal, InterruptedException {
        Optional<RPackage> own = supply.findInstalled(name);
        if (own.filter(it -> it.version().isAtLeast(minVersion)).isPresent()) return ofMachine(own.get());
        Optional<Offer> current = offers(lock.defaultRepositories()).current(name);
        if (current.isEmpty() && own.isEmpty()) throw notAvailable(name, name, lock.defaultRepositories());
        if (current.isEmpty()) return ofMachine(own.get());
        try {
            return cachedOrInstalled(current.get());
        } catch (StepFailure failed) {
            throw failed.refusal();
        }
    }

    private Provided substitute(RPackage wanted, RPackage own, String reason)
            throws IOException, PublishRefusal, InterruptedException {
        log.info(wanted + " " + reason + ". Using the server's version " + own.version() + " instead.");
        return ofMachine(own);
    }

    private Provided ofMachine(RPackage own) throws IOException, PublishRefusal, InterruptedException {
        // The package is already compiled, so its `LinkingTo` dependencies need not be present.
        SortedMap<String, DottedVersion> needs = new TreeMap<>(needs(own).all());
        needs.keySet()
                .removeIf(name -> needs(own).linked().contains(name)
                        && supply.findInstalled(name).isEmpty());
        SortedSet<String> loads = provideAll(needs);
        Digest key = ArchiveStore.digest(String.join("\n", builtFor, own.toString()));
        return new Provided(
                new InstalledPackage(own.name(), own.version().text(), key, Optional.empty()), own.from(), loads);
    }

    private Optional<Provided> cached(RPackage it) throws IOException, PublishRefusal, InterruptedException {
        SortedSet<String> loads = provideAll(needs(it).all());
        Optional<Digest> archive = supply.cached(key(it, loads));
        if (archive.isPresent()) log.info(it + " is in the cache.");
        return archive.map(found -> installed(it, loads, found));
    }

    private Provided cachedOrInstalled(Offer offer)
            throws IOException, StepFailure, PublishRefusal, InterruptedException {
        RPackage it = offer.rPackage();
        Optional<Provided> cached = cached(it);
        if (cached.isPresent()) return cached.get();
        SortedSet<String> loads = provideAll(needs(it).all());
        List<Digest> seen = loads.stream()
                .flatMap(name -> getProvided(name).installedPackage().archive().stream())
                .toList();
        log.info("Installing " + it + ".");
        return installed(it, loads, supply.install(offer, seen, key(it, loads)));
    }

    private Provided installed(RPackage it, SortedSet<String> loads, Digest archive) {
        return new Provided(
                new InstalledPackage(it.name(), it.version().text(), key(it, loads), Optional.of(archive)),
                it.from(),
                loads);
    }

    /// Computes a package's cache key. If the package loads a dependency but is not compiled against it, the key
    /// includes the dependency's source and omits its version. An update of that dependency then does not force
    /// recompilation.
    private Digest key(RPackage it, SortedSet<String> loads) {
        StringJoiner text = new StringJoiner("\n").add(builtFor).add(it + " " + it.from());
        for (String name : needs(it).linked())
            text.add("linked " + getProvided(name).installedPackage().key());
        for (String name : loads)
            text.add("loaded " + name + " " + getProvided(name).from());
        return ArchiveStore.digest(text.toString());
    }

    /// @return the names of the given packages and their transitive dependencies
    private SortedSet<String> provideAll(Map<String, DottedVersion> needs)
            throws IOException, PublishRefusal, InterruptedException {
        SortedSet<String> loads = new TreeSet<>(needs.keySet());
        for (Map.Entry<String, DottedVersion> need : needs.entrySet())
            loads.addAll(provide(need.getKey(), need.getValue()).loads());
        return loads;
    }

    private Provided getProvided(String name) {
        return Objects.requireNonNull(provided.get(name));
    }

    private static Dependencies needs(RPackage it) {
        return it.dependencies().orElseGet(() -> Dependencies.of(Map.of()));
    }

    private RAvailablePackages offers(Repositories repositories)
            throws IOException, PublishRefusal, InterruptedException {
        RAvailablePackages known = offers.get(repositories);
        if (known != null) return known;
        List<RPackage> wanted = lock.packages().values().stream()
                .filter(it ->
                        it.from().equals(repositories) && !provided.containsKey(it.name()) && !isInstalledOnMachine(it))
                .toList();
        RAvailablePackages found = supply.search(repositories, wanted);
        offers.put(repositories, found);
        return found;
    }

    /// Creates an error that lists all unavailable packages, so that the publisher does not discover them one
    /// deployment at a time.
    private PublishRefusal notAvailable(String shown, String name, Repositories repositories)
            throws IOException, PublishRefusal, InterruptedException {
        List<String> missing = new ArrayList<>(List.of(name));
        for (RPackage other : lock.packages().values())
            if (!other.name().equals(name) && isUnavailable(other)) missing.add(other.name());
        String others = missing.size() == 1
                ? ""
                : ". Also unavailable: " + String.join(", ", missing.subList(1, missing.size()));
        String where = repositories.addresses().isEmpty()
                ? "the server's configured R repositories"
                : String.join(", ", repositories.addresses()).replaceAll("//[^/]*@", "//");
        return PublishRefusal.badRequest(
                "the R package " + shown + " is not installed on the server and is not available from " + where + others
                        + ". On your computer, install the package from a repository that the server can reach, and"
                        + " then publish again. Alternatively, ask an administrator to "
                        + supply.installAdvice(missing));
    }

    private boolean isUnavailable(RPackage wanted) throws IOException, PublishRefusal, InterruptedException {
        return !provided.containsKey(wanted.name())
                && supply.findInstalled(wanted.name()).isEmpty()
                && wanted.from() instanceof Repositories repositories
                && offers(repositories).current(wanted.name()).isEmpty();
    }

    private static PublishRefusal unreachable(RPackage wanted) {
        String kind = wanted.from() instanceof RPackage.Elsewhere(var it) && !it.isEmpty() ? it : "unknown";
        return PublishRefusal.badRequest(
                "the R package " + wanted + " was installed from a source that is not available to the server (" + kind
                        + "). On your computer, reinstall the package from a"
                        + " repository or a public GitHub commit. Then publish again");
    }
}
