package org.carrel.config.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.config.catalog.ShinyFiles.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShinyFilesTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "app.R, CODE",
        "App.r, CODE",
        "ui.r SERVER.R, CODE",
        "server.R www/index.html, CODE",
        "server.R, NONE",
        "ui.R, NONE",
        "report.Rmd, DOCUMENT",
        "index.rmd server.R, DOCUMENT",
        "report.Rmd app.R, CODE",
        "_child.Rmd, NONE",
        "report.qmd, QUARTO",
        "README.md, NONE"
    })
    void detects_the_kind_from_file_names_ignoring_case(String files, Kind kind) throws IOException {
        for (String file : files.split(" ")) {
            Files.createDirectories(directory.resolve(file).getParent());
            Files.writeString(directory.resolve(file), "---\nruntime: shiny\n---\n");
        }
        assertThat(ShinyFiles.in(directory).kind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "---\nruntime: shiny\n---\n",
                "\uFEFF\r\n---\r\ntitle: Lake\r\nruntime: \"shiny\"  # live\r\noutput: x\r\n---\r\n",
                "---\noutput: flexdashboard::flex_dashboard\nruntime: shiny_prerendered\n...\n",
                "---\nserver: shiny\n---\n",
                "---\nserver:\n  type: shiny\n---\n"
            })
    void a_document_is_an_app_if_its_header_specifies_shiny(String text) throws IOException {
        Files.writeString(directory.resolve("README.Rmd"), "---\ntitle: Notes\n---\n");
        Path document = Files.writeString(directory.resolve("lake.Rmd"), text);
        assertThat(ShinyFiles.in(directory)).isEqualTo(new ShinyFiles(Kind.DOCUMENT, List.of(document)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "---\ntitle: Notes\noutput: github_document\n---\nruntime: shiny\n",
                "---\nruntime: static\n---\n",
                "---\n# runtime: shiny\ntitle: \"runtime: shiny\"\n---\n",
                "How to write one:\n\n---\nruntime: shiny\n---\n",
                "---\nruntime: shiny\n"
            })
    void other_documents_are_not_apps(String text) throws IOException {
        Files.writeString(directory.resolve("README.Rmd"), text);
        Files.writeString(directory.resolve("paper.qmd"), text);
        assertThat(ShinyFiles.in(directory).kind()).isEqualTo(Kind.NONE);
    }

    @Test
    void finds_an_app_in_a_directory_with_very_many_files() throws IOException {
        for (int i = 0; i < 30_000; i++) Files.createFile(directory.resolve("data" + i));
        for (String name : List.of("app.R", "app.r")) {
            Path app = Files.createFile(directory.resolve(name));
            assertThat(ShinyFiles.in(directory)).as(name).isEqualTo(new ShinyFiles(Kind.CODE, List.of(app)));
            Files.delete(app);
        }
    }
}
