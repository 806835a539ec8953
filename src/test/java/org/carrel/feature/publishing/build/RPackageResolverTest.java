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
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.service.BuildLog;
import org.junit.jupiter.api.Test;

class RPackageResolverTest implements RPackageSource {
    private static final RPackage.Repositories CRAN = new RPackage.Repositories(List.of("https://cran.example"));
    private static final RPackage.Repositories OWN = new RPackage.Repositories(List.of("https://ben.example"));

    private final Map<String, RPackage> machine = new HashMap<>();
    private final Map<Digest, Digest> cache = new HashMap<>();
    private final List<String> steps = new ArrayList<>();
    private final BuildLog log = new BuildLog(List.of());
    private String offered = "a 1,a 2,b 1,b 2,c 1";

    @Test
    void installs_each_package_after_its_dependencies_with_only_those_visible() throws Exception {
        provide(rPackage("a 1", CRAN, "Imports", "c (>= 1), utils"), rPackage("b 1", CRAN), rPackage("c 1", CRAN));
        assertThat(steps).containsExactly("look", "c 1 sees 0", "a 1 sees 1", "b 1 sees 0");
    }

    @Test
    void system_and_cached_packages_need_no_build_job() throws Exception {
        machine.put("b", rPackage("b 1.0", new RPackage.Machine()));
        provide(rPackage("a 1", CRAN), rPackage("b 1-0", CRAN));
        assertThat(provide(rPackage("a 1", CRAN), rPackage("b 1-0", CRAN)))
                .extracting(it -> it.archive().isPresent())
                .containsExactly(true, false);
        assertThat(steps).isEmpty();
    }

    @Test
    void packages_built_against_a_private_package_are_not_shared() throws Exception {
        provide(rPackage("a 1", CRAN, "Imports", "b"), rPackage("b 1", CRAN, "Imports", "c"), rPackage("c 1", OWN));
        provide(rPackage("a 1", CRAN, "Imports", "b"), rPackage("b 1", CRAN, "Imports", "c"), rPackage("c 1", CRAN));
        assertThat(steps).contains("a 1 sees 2", "b 1 sees 1", "c 1 sees 0");
    }

    @Test
    void a_new_version_rebuilds_only_the_packages_that_link_to_it() throws Exception {
        provide(rPackage("a 1", CRAN, "Imports", "b"), rPackage("b 1", CRAN), rPackage("c 1", CRAN, "LinkingTo", "b"));
        provide(rPackage("a 1", CRAN, "Imports", "b"), rPackage("b 2", CRAN), rPackage("c 1", CRAN, "LinkingTo", "b"));
        assertThat(steps).containsExactly("look", "b 2 sees 0", "c 1 sees 1");
    }

    @Test
    void substitutes_an_available_version_and_logs_it() throws Exception {
        offered = "a 2,b 2";
        machine.put("b", rPackage("b 1.5", new RPackage.Machine()));
        provide(rPackage("a 1", CRAN), rPackage("b 1", CRAN));
        assertThat(log.all())
                .contains(
                        "a 1 is not in the repository. Using the repository's version 2 instead.",
                        "b 1 is not in the repository. Using the server's version 1.5 instead.");
    }

    @Test
    void rejects_unavailable_packages_and_circular_dependencies_with_an_explanation() {
        assertThatThrownBy(() -> provide(rPackage("Matrix 1", CRAN)))
                .hasMessageContaining("apt-get install r-cran-matrix");
        assertThatThrownBy(() -> provide(rPackage("a 1", new RPackage.Elsewhere("local"))))
                .hasMessageContaining("(local)");
        assertThatThrownBy(() -> provide(rPackage("a 1", CRAN, "Imports", "b"), rPackage("b 1", CRAN, "Depends", "a")))
                .hasMessageContaining("are circular or too deeply nested: a, b");
    }

    private static RPackage rPackage(String named, RPackage.From from, String... field) {
        Map<String, String> fields =
                new HashMap<>(Map.of("Package", named.split(" ")[0], "Version", named.split(" ")[1]));
        if (field.length > 0) fields.put(field[0], field[1]);
        return RPackage.fromDescription(fields, from).orElseThrow();
    }

    private List<InstalledPackage> provide(RPackage... wanted) throws Exception {
        steps.clear();
        SortedMap<String, RPackage> packages = new TreeMap<>();
        for (RPackage one : wanted) packages.put(one.name(), one);
        return new RPackageResolver(new RLock(packages, CRAN), this, "debian 12, R 4.2", log).provide(List.of());
    }

    @Test
    void lists_all_missing_packages_but_suggests_only_existing_debian_packages() {
        assertThatThrownBy(() -> provide(rPackage("attempt 1", CRAN), rPackage("b 1", CRAN), rPackage("limma 1", CRAN)))
                .hasMessageContaining("Also unavailable: limma.")
                .hasMessageEndingWith("install attempt for /usr/bin/R, and run: apt-get install r-bioc-limma");
    }

    @Override
    public String installAdvice(List<String> packages) {
        InstalledTool r = new InstalledTool(Tool.R, Path.of("/usr/bin/R"), new DottedVersion("4.2.2"), List.of());
        return new InstallAdvice(Set.of("r-cran-matrix", "r-bioc-limma")).instruction(r, packages);
    }

    @Override
    public Optional<RPackage> findInstalled(String name) {
        return Optional.ofNullable(machine.get(name));
    }

    @Override
    public Optional<Digest> cached(Digest key) {
        return Optional.ofNullable(cache.get(key));
    }

    @Override
    public RAvailablePackages search(RPackage.Repositories repositories, List<RPackage> wanted) {
        steps.add("look");
        return new RAvailablePackages(
                offered.replaceAll("(\\w) (\\d),?", "Package: $1\nVersion: $2\n\n"), repositories);
    }

    @Override
    public Digest install(RAvailablePackages.Offer offer, List<Digest> seen, Digest key) {
        steps.add(offer.rPackage() + " sees " + seen.size());
        cache.put(key, key);
        return key;
    }
}
