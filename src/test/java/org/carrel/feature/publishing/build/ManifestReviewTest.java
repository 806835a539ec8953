package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestReviewTest {
    @TempDir
    Path bundle;

    private List<String> review(String mode, String fields) throws Exception {
        Path file = Files.writeString(
                bundle.resolve("manifest.json"), "{\"metadata\": {\"appmode\": \"" + mode + "\"}, " + fields + "}");
        return ManifestReview.of(ClientManifest.read(Files.readAllBytes(file)), new BundleFiles(bundle));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shiny         | "users": {"ada": {"hash": "x"}}                         | Warning | users
            quarto-static | "jupyter": {"hide_all_input": true}                     | Warning | hide_all_input
            static        | "jupyter": {"hide_tagged_input": true}                  | Warning | hide_tagged_input
            shiny         | "environment": {"environment_management": {"r": false}} | Warning | management
            shiny         | "environment": {"image": "r:4"}                         | Note    | environment.image
            python-api    | "packages": {"here": {}}                                | Note    | packages
            python-api    | "python": {"package_manager": {"name": "uv"}}           | Note    | name
            python-api    | "python": {"newer": 1}                                  | Note    | python.newer
            """)
    void reports_a_field_that_has_no_effect(String mode, String fields, String severity, String name) throws Exception {
        assertThat(review(mode, fields))
                .singleElement()
                .asString()
                .startsWith(severity)
                .contains(name + "`");
    }

    @Test
    void does_not_report_the_fields_that_apply() throws Exception {
        assertThat(review("jupyter-static", """
                "version": 1, "users": null, "files": {"a.ipynb": {}}, "jupyter": {"hide_all_input": true},
                "environment": {"image": "", "prebuilt": false, "environment_management": {"python": true}},
                "python": {"version": "3.11.2", "package_manager": {"name": "pip", "package_file": "r.txt"}}
                """)).isEmpty();
    }

    @Test
    void a_conda_file_is_reported_and_is_refused_as_the_list_of_packages() throws Exception {
        Files.writeString(bundle.resolve("environment.yml"), "name: lab\ndependencies:\n  - pandas\n");
        assertThat(review("python-api", "\"version\": 1"))
                .singleElement()
                .asString()
                .contains("environment.yml", "requirements.txt");
        assertThatThrownBy(() -> review(
                        "python-api", "\"python\": {\"package_manager\": {\"package_file\": \"environment.yml\"}}"))
                .hasMessageContainingAll("conda", "requirements.txt");
    }
}
