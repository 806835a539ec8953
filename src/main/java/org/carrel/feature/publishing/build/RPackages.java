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
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.ArchiveStore;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.build.ROffers.Offer;
import org.carrel.feature.publishing.build.RPackage.Needs;
import org.carrel.feature.publishing.build.RPackage.Repositories;

/// Gets an app's R packages, each after those it needs, in the cheapest way: the machine's own of the same version, the
/// cache, the repository; where that version can't be had, another one.
///
/// A package's key in the cache names all code that runs while it is installed. So whatever a bundle claims of versions
/// and dependencies, it changes only what those get who claim the same.
final class RPackages {
    /// of dependencies; the deepest real ones have about fifteen levels
    private static final int DEPTH_MOST = 100;

    private final RLock lock;
    private final RSupply supply;
    private final String builtFor;
    private final BuildLog log;
    private final SequencedMap<String, Provided> provided = new LinkedHashMap<>();
    private final SequencedSet<String> underWay = new LinkedHashSet<>();
    private final Map<Repositories, ROffers> offers = new HashMap<>();

    /// @param loads names of all that it needs, and that those need
    private record Provided(InstalledPackage it, RPackage.From from, SortedSet<String> loads) {}

    /// @param builtFor system, and minor version of R
    RPackages(RLock lock, RSupply supply, String builtFor, BuildLog log) {
        this.lock = lock;
        this.supply = supply;
        this.builtFor = builtFor;
        this.log = log;
    }

    /// @param also in any version, where the lock doesn't name them
    List<InstalledPackage> provide(List<String> also) throws IOException, PublishRefusal, InterruptedException {
        for (String name : lock.packages().keySet()) provide(name, Needs.ANY);
        for (String name : also) provide(name, Needs.ANY);
        List<InstalledPackage> all =
                provided.values().stream().map(Provided::it).toList();
        long own = all.stream().filter(it -> it.archive().isEmpty()).count();
        log.say("R packages: " + all.size() + " needed, " + own + " of them already installed on the server.");
        return all;
    }

    private Provided provide(String name, Dotted least) throws IOException, PublishRefusal, InterruptedException {
        Provided known = provided.get(name);
        if (known != null) return known;
        if (!underWay.add(name) || underWay.size() > DEPTH_MOST)
            throw new PublishRefusal(
                    400,
                    "the dependencies of these packages are circular or too deeply nested: "
                            + String.join(", ", underWay) + "; regenerate the app's package list");
        if (provided.size() > 2 * RLock.PACKAGES_MOST)
            throw new PublishRefusal(
                    413,
                    "the app's packages have too many dependencies;"
                            + " remove the packages that the app does not need");
        RPackage wanted = lock.packages().get(name);
        Provided made = wanted == null ? unnamed(name, least) : named(wanted);
        underWay.remove(name);
        provided.put(name, made);
        return made;
    }

    private Provided named(RPackage wanted) throws IOException, PublishRefusal, InterruptedException {
        Optional<RPackage> own = supply.ofMachine(wanted.name());
        if (isMachines(wanted)) return ofMachine(own.orElseThrow());
        try {
            return switch (wanted.from()) {
                case Repositories repositories -> fromRepository(wanted, repositories, own);
                case RPackage.GitHub(var address, var _) -> cachedOrInstalled(new Offer(wanted, address));
                case RPackage.Elsewhere _, RPackage.Machine _ ->
                    instead(wanted, own.orElseThrow(() -> unreachable(wanted)), "is not from a repository");
            };
        } catch (JobFailure failed) {
            if (own.isEmpty() || wanted.from() instanceof RPackage.GitHub) throw failed.refusal();
            log.say(failed.refusal().sentence() + ".");
            return instead(wanted, own.get(), "could not be installed");
        }
    }

    /// A commit has the version of the release before it.
    private boolean isMachines(RPackage wanted) {
        return !(wanted.from() instanceof RPackage.GitHub)
                && supply.ofMachine(wanted.name())
                        .filter(own -> own.version().isSame(wanted.version()))
                        .isPresent();
    }

    private Provided fromRepository(RPackage wanted, Repositories repositories, Optional<RPackage> own)
            throws IOException, JobFailure, PublishRefusal, InterruptedException {
        Optional<Provided> cached = wanted.needs().isPresent() ? cached(wanted) : Optional.empty();
        if (cached.isPresent()) return cached.get();
        Optional<Offer> exact = offers(repositories).exactly(wanted);
        if (exact.isPresent())
            return cachedOrInstalled(
                    wanted.needs().isPresent() ? new Offer(wanted, exact.get().address()) : exact.get());
        Optional<Offer> current = offers(repositories).current(wanted.name());
        if (own.isPresent()
                && current.filter(it -> isNearer(it.it(), own.get(), wanted)).isEmpty())
            return instead(wanted, own.get(), "is not in the repository");
        if (current.isEmpty()) throw nowhere(wanted.toString(), wanted.name(), repositories);
        Offer other = current.get();
        log.say(wanted + " is not in the repository. Using the repository's version "
                + other.it().version() + " instead.");
        return cachedOrInstalled(other);
    }

    private static boolean isNearer(RPackage offered, RPackage own, RPackage wanted) {
        return !own.version().isAtLeast(wanted.version()) && !own.version().isAtLeast(offered.version());
    }

    private Provided unnamed(String name, Dotted least) throws IOException, PublishRefusal, InterruptedException {
        Optional<RPackage> own = supply.ofMachine(name);
        if (own.filter(it -> it.version().isAtLeast(least)).isPresent()) return ofMachine(own.get());
        Optional<Offer> current = offers(lock.usual()).current(name);
        if (current.isEmpty() && own.isEmpty()) throw nowhere(name, name, lock.usual());
        if (current.isEmpty()) return ofMachine(own.get());
        try {
            return cachedOrInstalled(current.get());
        } catch (JobFailure failed) {
            throw failed.refusal();
        }
    }

    private Provided instead(RPackage wanted, RPackage own, String why)
            throws IOException, PublishRefusal, InterruptedException {
        log.say(wanted + " " + why + ". Using the server's version " + own.version() + " instead.");
        return ofMachine(own);
    }

    private Provided ofMachine(RPackage own) throws IOException, PublishRefusal, InterruptedException {
        // what it was compiled with needn't be there
        SortedMap<String, Dotted> needs = new TreeMap<>(needs(own).all());
        needs.keySet()
                .removeIf(name -> needs(own).linked().contains(name)
                        && supply.ofMachine(name).isEmpty());
        SortedSet<String> loads = provideAll(needs);
        Digest key = ArchiveStore.digest(String.join("\n", builtFor, own.toString()));
        return new Provided(
                new InstalledPackage(own.name(), own.version().text(), key, Optional.empty()), own.from(), loads);
    }

    private Optional<Provided> cached(RPackage it) throws IOException, PublishRefusal, InterruptedException {
        SortedSet<String> loads = provideAll(needs(it).all());
        Optional<Digest> archive = supply.cached(key(it, loads));
        if (archive.isPresent()) log.say(it + " is in the cache.");
        return archive.map(found -> installed(it, loads, found));
    }

    private Provided cachedOrInstalled(Offer offer)
            throws IOException, JobFailure, PublishRefusal, InterruptedException {
        RPackage it = offer.it();
        Optional<Provided> cached = cached(it);
        if (cached.isPresent()) return cached.get();
        SortedSet<String> loads = provideAll(needs(it).all());
        List<Digest> seen = loads.stream()
                .flatMap(name -> got(name).it().archive().stream())
                .toList();
        log.say("Installing " + it + ".");
        return installed(it, loads, supply.install(offer, seen, key(it, loads)));
    }

    private Provided installed(RPackage it, SortedSet<String> loads, Digest archive) {
        return new Provided(
                new InstalledPackage(it.name(), it.version().text(), key(it, loads), Optional.of(archive)),
                it.from(),
                loads);
    }

    /// What is only loaded counts by where it comes from, so that a new version of it doesn't have all compiled again.
    private Digest key(RPackage it, SortedSet<String> loads) {
        StringJoiner text = new StringJoiner("\n").add(builtFor).add(it + " " + it.from());
        for (String name : needs(it).linked())
            text.add("linked " + got(name).it().key());
        for (String name : loads) text.add("loaded " + name + " " + got(name).from());
        return ArchiveStore.digest(text.toString());
    }

    /// @return those, and all that they need
    private SortedSet<String> provideAll(Map<String, Dotted> needs)
            throws IOException, PublishRefusal, InterruptedException {
        SortedSet<String> loads = new TreeSet<>(needs.keySet());
        for (Map.Entry<String, Dotted> need : needs.entrySet())
            loads.addAll(provide(need.getKey(), need.getValue()).loads());
        return loads;
    }

    private Provided got(String name) {
        return Objects.requireNonNull(provided.get(name));
    }

    private static Needs needs(RPackage it) {
        return it.needs().orElseGet(() -> Needs.of(Map.of()));
    }

    private ROffers offers(Repositories repositories) throws IOException, PublishRefusal, InterruptedException {
        ROffers known = offers.get(repositories);
        if (known != null) return known;
        List<RPackage> wanted = lock.packages().values().stream()
                .filter(it -> it.from().equals(repositories) && !provided.containsKey(it.name()) && !isMachines(it))
                .toList();
        ROffers found = supply.look(repositories, wanted);
        offers.put(repositories, found);
        return found;
    }

    /// Names all unavailable packages, so that the publisher does not discover them one deployment at a time.
    private PublishRefusal nowhere(String shown, String name, Repositories repositories)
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
        return new PublishRefusal(
                400,
                "the R package " + shown + " is not installed on the server and is not available from " + where + others
                        + ". On your computer, install the package from a repository that the server can reach, and"
                        + " then publish again. Alternatively, ask an administrator to "
                        + supply.installAdvice(missing));
    }

    private boolean isUnavailable(RPackage wanted) throws IOException, PublishRefusal, InterruptedException {
        return !provided.containsKey(wanted.name())
                && supply.ofMachine(wanted.name()).isEmpty()
                && wanted.from() instanceof Repositories repositories
                && offers(repositories).current(wanted.name()).isEmpty();
    }

    private static PublishRefusal unreachable(RPackage wanted) {
        String kind = wanted.from() instanceof RPackage.Elsewhere(var it) && !it.isEmpty() ? it : "unknown";
        return new PublishRefusal(
                400,
                "the R package " + wanted + " was installed from a source that is not available to the server (" + kind
                        + "). On your computer, reinstall the package from a"
                        + " repository or a public GitHub commit. Then publish again");
    }
}
