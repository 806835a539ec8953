package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.server.host.MachineSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests parsing of manifests and lock files. The inputs have a byte order mark and CRLF line endings, as on Windows.
class BundleReadingTest {
    private static final String SHINY = "{'metadata': {'appmode': 'shiny'}";

    @TempDir
    Path top;

    @Test
    void portable_binaries_come_before_the_sources() {
        String portable = "https://p.example/cran/__linux__/manylinux_2_28/latest";
        String sources = "https://p.example/cran/latest";
        assertThat(new RRepositories(Optional.empty(), "").of(List.of(portable)).addresses())
                .containsExactly(portable, sources);
        assertThat(new RRepositories(Optional.empty(), "noble")
                        .of(List.of(portable))
                        .addresses())
                .containsExactly("https://p.example/cran/__linux__/noble/latest", portable, sources);
    }

    @Test
    void manifest_packages_prefer_the_binary_repository_for_this_system() throws Exception {
        RPackage it = lock(SHINY + """
                , 'packages': {'a': {'Source': 'CRAN', 'Repository': 'https://p.example/cran/__linux__/jammy/latest/',
                'description': {'Version': '1.0-7', 'Imports': 'b (>=\\n 2.1), stats', 'LinkingTo': 'c'}}}}""").packages().get("a");
        assertThat(it.from())
                .isEqualTo(new RPackage.Repositories(
                        List.of("https://p.example/cran/__linux__/bookworm/latest", "https://p.example/cran/latest")));
        assertThat(it.dependencies().orElseThrow()).hasToString("Dependencies[all={b=2.1, c=0}, linked=[c]]");
    }

    @Test
    void reads_repository_github_and_local_sources_from_an_renv_lock_file() throws Exception {
        Files.write(top.resolve("renv.lock"), windows("""
                {'R': {'Repositories': [{'Name': 'CRAN', 'URL': 'https://c.example'}]}, 'Packages': {
                'a': {'Package': 'a', 'Version': '1', 'Source': 'Repository', 'Repository': 'CRAN', 'Requirements': ['R', 'b']},
                'b': {'Package': 'b', 'Version': '2', 'Source': 'GitHub', 'RemoteHost': 'g.example', 'RemoteUsername': 'u',
                      'RemoteRepo': 'r', 'RemoteSha': '%s'},
                'c': {'Package': 'c', 'Version': '3', 'Source': 'Local'}}}""".formatted("0".repeat(40))));
        assertThat(lock(SHINY + ", 'packages': null}").packages().values())
                .extracting(RPackage::from)
                .containsExactly(
                        new RPackage.Repositories(List.of("https://c.example")),
                        new RPackage.GitHub("https://g.example/repos/u/r/tarball/" + "0".repeat(40), ""),
                        new RPackage.Elsewhere("local"));
    }

    @Test
    void reads_the_bioconductor_release_from_an_renv_lock_file() throws Exception {
        Files.write(top.resolve("renv.lock"), windows("""
                {'Bioconductor': {'Version': '3.16'},
                 'Packages': {'limma': {'Package': 'limma', 'Version': '3.54.2', 'Source': 'Bioconductor'}}}"""));
        assertThat(lock(SHINY + "}").packages().get("limma").from())
                .isEqualTo(new RPackage.Repositories(List.of("Bioconductor-3.16")));
        assertThat(new RRepositories(Optional.of("file:///cran"), "")
                        .withBioconductor(List.of(), "3.16")
                        .addresses())
                .containsExactly("file:///cran");
    }

    @ParameterizedTest
    @CsvSource({"8.10, centos8", "9.4, rhel9"})
    void maps_red_hat_versions_to_package_manager_codenames(String version, String codename) {
        assertThat(MachineSystem.of("ID=rhel\nVERSION_ID=" + version, "amd64").codename())
                .isEqualTo(codename);
    }

    @Test
    void reads_continuation_lines_in_a_packrat_lock_file() throws Exception {
        Files.write(Files.createDirectory(top.resolve("packrat")).resolve("packrat.lock"), windows("""
                Repos: X=https://x.example,
                    CRAN=https://c.example

                Package: a
                Source: CRAN
                Version: 1.2
                Requires: b,
                    c
                """));
        RPackage it = lock(SHINY + "}").packages().get("a");
        assertThat(it.from()).isEqualTo(new RPackage.Repositories(List.of("https://c.example")));
        assertThat(it.dependencies().orElseThrow().linked()).containsExactly("b", "c");
    }

    @Test
    void rejects_invalid_manifests() throws Exception {
        assertThatThrownBy(() -> lock("[")).hasMessageContaining("not a valid JSON");
        assertThatThrownBy(() -> lock("{'metadata': {'appmode': 'nodejs'}}"))
                .hasMessageContaining("the supported values are: shiny, api");
        assertThatThrownBy(() -> lock(SHINY + ", 'packages': {'../a': {'description': {'Version': '1'}}}}"))
                .hasMessageContaining("invalid name");
        Files.writeString(top.resolve("beside.html"), "");
        BundleFiles files = new BundleFiles(Files.createDirectory(top.resolve("app")));
        assertThatThrownBy(() -> files.entry(PublishedKind.PAGES, "../beside.html"))
                .hasMessageContaining("the bundle does not contain");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''    | ''         | 4.2.2
            4.4.1 | ''         | 4.4.1
            4.4.0 | ''         | 4.4.3
            4.3.0 | ''         | 4.4.1
            4.5.0 | ''         | 4.4.3
            3.6.3 | ''         | none
            4.4.1 | ~=4.2.0    | 4.2.2
            4.3.1 | ~=4.3.0    | none
            ''    | >4.3, <4.4.2 | 4.4.1
            """)
    void a_version_requirement_is_binding_and_the_publishers_version_is_preferred(
            String own, String requires, String chosen) throws Exception {
        List<DottedVersion> there =
                Stream.of("4.2.2", "4.4.3", "4.4.1").map(DottedVersion::new).toList();
        VersionRequirement wish =
                VersionRequirement.parse(VersionRequirement.of(own, requires).toString());
        assertThat(wish.choose(there).map(DottedVersion::text).orElse("none")).isEqualTo(chosen);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            flask[async]>=2; python_version > "3" # a/b | true
            --hash=sha256:0a                   | true
            a @ git+https://g.example/a        | true
            -r more.txt                        | false
            -e .                               | false
            wheels/a                           | false
            a-1-py3-none-any.whl               | false
            a @ file:a                         | false
            """)
    void requirements_that_refer_to_local_files_are_not_shared(String line, boolean isShared) {
        String text = BundleFiles.text((line + "\r\n").getBytes(StandardCharsets.UTF_16));
        assertThat(PythonPackages.isSelfContained(PythonPackages.lines(text))).isEqualTo(isShared);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ` * deb: libxml2-dev (Debian, Ubuntu, etc)`                    | apt-get install libxml2-dev
            a.c:1:10: fatal error: curl/curl.h: No such file or directory  | apt-get install libcurl4-openssl-dev
            a.c:1:10: fatal error: odd.h: No such file or directory        | apt-file search odd.h
            /usr/bin/ld: cannot find -lgsl                                 | apt-get install libgsl-dev
            libgdal.so.32: cannot open shared object file: No such file    | apt-get install libgdal-dev
            /bin/bash: line 1: gfortran: command not found                 | apt-get install gfortran
            ! sh: 1: xelatex: not found~Error: LaTeX failed to compile     | apt-get install texlive-xetex
            running lualatex - 1~No TeX installation was detected.         | install texlive-luatex texlive-latex-extra
            sh: 1: make: not found                                         | apt-get install build-essential
            ERROR: configuration failed~SystemRequirements: GNU make, GEOS | apt-get install libgeos-dev
            Error in f() :~  no data~Execution halted                      | Error in f() : no data
            """)
    void a_failure_names_what_to_install(String output, String end) {
        assertThat(BuildDiagnosis.of(List.of(output.split("~")))).endsWith(end);
    }

    @Test
    void the_guide_lists_every_published_kind() throws Exception {
        String guide = Files.readString(Path.of("docs/guide/publishing-packages.md"));
        for (PublishedKind kind : PublishedKind.values()) assertThat(guide).contains("| `" + kind.word() + "` |");
    }

    private RLock lock(String manifest) throws Exception {
        return RLock.read(
                ClientManifest.read(windows(manifest)),
                new BundleFiles(top),
                new RRepositories(Optional.empty(), "bookworm"));
    }

    private static byte[] windows(String text) {
        return ("\uFEFF" + text.replace('\'', '"').replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8);
    }
}
