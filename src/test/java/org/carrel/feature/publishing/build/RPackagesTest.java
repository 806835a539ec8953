package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.service.BuildLog;
import org.junit.jupiter.api.Test;

class RPackagesTest implements RSupply {
    private static final RPackage.Repositories CRAN = new RPackage.Repositories(List.of("https://cran.example"));
    private static final RPackage.Repositories OWN = new RPackage.Repositories(List.of("https://ben.example"));

    private final Map<String, RPackage> machine = new HashMap<>();
    private final Map<Digest, Digest> cache = new HashMap<>();
    private final List<String> jobs = new ArrayList<>();
    private final BuildLog log = new BuildLog(List.of());
    private String offered = "a 1,a 2,b 1,b 2,c 1";

    @Test
    void each_comes_after_those_it_needs_and_sees_only_them() throws Exception {
        provide(one("a 1", CRAN, "Imports", "c (>= 1), utils"), one("b 1", CRAN), one("c 1", CRAN));
        assertThat(jobs).containsExactly("look", "c 1 sees 0", "a 1 sees 1", "b 1 sees 0");
    }

    @Test
    void the_machines_and_cached_ones_cost_no_job() throws Exception {
        machine.put("b", one("b 1.0", new RPackage.Machine()));
        provide(one("a 1", CRAN), one("b 1-0", CRAN));
        assertThat(provide(one("a 1", CRAN), one("b 1-0", CRAN)))
                .extracting(it -> it.archive().isPresent())
                .containsExactly(true, false);
        assertThat(jobs).isEmpty();
    }

    @Test
    void what_was_installed_beside_a_publishers_own_package_is_nobody_elses() throws Exception {
        provide(one("a 1", CRAN, "Imports", "b"), one("b 1", CRAN, "Imports", "c"), one("c 1", OWN));
        provide(one("a 1", CRAN, "Imports", "b"), one("b 1", CRAN, "Imports", "c"), one("c 1", CRAN));
        assertThat(jobs).contains("a 1 sees 2", "b 1 sees 1", "c 1 sees 0");
    }

    @Test
    void a_new_version_has_only_those_built_again_that_are_compiled_with_it() throws Exception {
        provide(one("a 1", CRAN, "Imports", "b"), one("b 1", CRAN), one("c 1", CRAN, "LinkingTo", "b"));
        provide(one("a 1", CRAN, "Imports", "b"), one("b 2", CRAN), one("c 1", CRAN, "LinkingTo", "b"));
        assertThat(jobs).containsExactly("look", "b 2 sees 0", "c 1 sees 1");
    }

    @Test
    void another_version_is_taken_and_said() throws Exception {
        offered = "a 2,b 2";
        machine.put("b", one("b 1.5", new RPackage.Machine()));
        provide(one("a 1", CRAN), one("b 1", CRAN));
        assertThat(log.all())
                .contains(
                        "a 1 is not in the repository. Using the repository's version 2 instead.",
                        "b 1 is not in the repository. Using the server's version 1.5 instead.");
    }

    @Test
    void what_can_not_be_had_is_refused_in_words() {
        assertThatThrownBy(() -> provide(one("Matrix 1", CRAN))).hasMessageContaining("apt-get install r-cran-matrix");
        assertThatThrownBy(() -> provide(one("a 1", new RPackage.Elsewhere("local"))))
                .hasMessageContaining("(local)");
        assertThatThrownBy(() -> provide(one("a 1", CRAN, "Imports", "b"), one("b 1", CRAN, "Depends", "a")))
                .hasMessageContaining("are circular or too deeply nested: a, b");
    }

    private static RPackage one(String named, RPackage.From from, String... field) {
        Map<String, String> fields =
                new HashMap<>(Map.of("Package", named.split(" ")[0], "Version", named.split(" ")[1]));
        if (field.length > 0) fields.put(field[0], field[1]);
        return RPackage.described(fields, from).orElseThrow();
    }

    private List<InstalledPackage> provide(RPackage... wanted) throws Exception {
        jobs.clear();
        SortedMap<String, RPackage> packages = new TreeMap<>();
        for (RPackage one : wanted) packages.put(one.name(), one);
        return new RPackages(new RLock(packages, CRAN), this, "debian 12, R 4.2", log).provide(List.of());
    }

    @Test
    void all_missing_packages_are_named_but_only_real_debian_packages() {
        assertThatThrownBy(() -> provide(one("attempt 1", CRAN), one("b 1", CRAN), one("limma 1", CRAN)))
                .hasMessageContaining("Also unavailable: limma.")
                .hasMessageEndingWith("install attempt for /usr/bin/R, and run: apt-get install r-bioc-limma");
    }

    @Override
    public String installAdvice(List<String> packages) {
        InstalledTool r = new InstalledTool(Tool.R, Path.of("/usr/bin/R"), new Dotted("4.2.2"), List.of());
        return new InstallAdvice(Set.of("r-cran-matrix", "r-bioc-limma")).instruction(r, packages);
    }

    @Override
    public Optional<RPackage> ofMachine(String name) {
        return Optional.ofNullable(machine.get(name));
    }

    @Override
    public Optional<Digest> cached(Digest key) {
        return Optional.ofNullable(cache.get(key));
    }

    @Override
    public ROffers look(RPackage.Repositories repositories, List<RPackage> wanted) {
        jobs.add("look");
        return new ROffers(offered.replaceAll("(\\w) (\\d),?", "Package: $1\nVersion: $2\n\n"), repositories);
    }

    @Override
    public Digest install(ROffers.Offer offer, List<Digest> seen, Digest key) {
        jobs.add(offer.it() + " sees " + seen.size());
        cache.put(key, key);
        return key;
    }
}
