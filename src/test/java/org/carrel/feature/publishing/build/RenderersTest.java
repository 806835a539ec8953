package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The files, parameters and metadata of reports, with the real rmarkdown, nbconvert and Quarto.
class RenderersTest {
    /// This value changes if any language evaluates it.
    private static final String LIKE_CODE = "!r 6*7 \"+'\\n `r 6*7` $(id)";

    private RenderStep step;

    @BeforeEach
    void createJob(@TempDir Path directory) throws IOException {
        step = new RenderStep(directory);
        step.touch("private.csv", "method.txt");
        step.variables.put("CARREL_PARAMETERS", Json.text(Map.of("port", LIKE_CODE, "days", "21")));
    }

    @Test
    @Needs(Needs.Thing.RMARKDOWN)
    void r_markdown_gets_parameters_and_keeps_its_files_and_metadata() throws Exception {
        step.variables.put(
                "CARREL_PARAMETERS", Json.text(Map.of("port", LIKE_CODE, "days", "21.0", "zip", 3_000_000_000L)));
        step.touch("logo.png");
        step.write("report.Rmd", """
                ---
                output: html_fragment
                params: {port: Brest, days: 1, zip: "01234"}
                rmd_output_metadata: {rsc_output_files: [tides.txt]}
                resource_files: [method.txt, private.csv, "*.png"]
                ---
                ```{r, echo=FALSE}
                cat(params$port, params$days * 2, params$zip, file = "tides.txt")
                rmarkdown::output_metadata$set(rsc_email_suppress_scheduled = TRUE)
                rm(list = ls(globalenv()), envir = globalenv())
                ```
                [Method](method.txt), [source](report.Rmd)
                """);
        assertThat(step.render("rmarkdown", "report.Rmd")).contains("report.Rmd is not published");
        assertThat(step.kept()).containsExactly(".metadata.json", "logo.png", "method.txt", "report.html", "tides.txt");
        assertThat(step.read("tides.txt")).isEqualTo(LIKE_CODE + " 42 3000000000");
        assertThat(step.read(".metadata.json")).contains("\"rsc_email_suppress_scheduled\":true");
    }

    @ParameterizedTest
    @Needs(Needs.Thing.JUPYTER)
    @CsvSource(delimiter = '|', textBlock = """
            python | ALL  | with open("tides.txt", "w") as file: print(port, days * 2, end="", file=file)
            R      | NONE | x <- cat(port, days * 2, file = "tides.txt")
            """)
    void a_notebook_runs_in_its_language_and_keeps_its_files(String language, String hidden, String code)
            throws Exception {
        writeNotebook(language, code);
        step.variables.put("CARREL_HIDDEN_INPUT", hidden);
        String log = step.render("notebook", "report.ipynb");
        assertThat(step.kept()).as(log).contains("method.txt", "report.html").doesNotContain("private.csv");
        assertThat(step.kept().contains("report.ipynb")).isEqualTo(hidden.equals("NONE"));
        assertThat(step.read("tides.txt")).isEqualTo(LIKE_CODE + " 42");
    }

    @ParameterizedTest
    @Needs(Needs.Thing.JUPYTER)
    @CsvSource(delimiter = '|', textBlock = """
            cobol  | {}              | the server has no Jupyter kernel for cobol
            python | {"day": "1"}    | the notebook has no parameter day
            python | {"days": "6*7"} | the parameter days needs a value like 1, but is 6*7
            """)
    void a_notebook_that_cannot_run_says_why(String language, String parameters, String error) throws Exception {
        writeNotebook(language, "");
        step.variables.put("CARREL_PARAMETERS", parameters);
        assertThat(step.render("notebook", "report.ipynb")).contains("Error: " + error);
    }

    @Test
    @LongScenario("published-kinds")
    void a_site_that_renders_beside_its_sources_does_not_publish_them() throws Exception {
        step.variables.remove("CARREL_PARAMETERS");
        step.write("_site.yml", "output_dir: '.'\nexclude: [private.csv]\n");
        step.write("index.Rmd", "---\ntitle: A\n---\n");
        step.touch("helper.R");
        String log = step.render("rmarkdown", "index.Rmd");
        assertThat(step.kept())
                .as(log)
                .filteredOn(name -> !name.startsWith("site_libs/"))
                .containsExactly("index.html", "method.txt");
    }

    @Test
    @LongScenario("published-kinds")
    void quarto_gets_parameters_and_keeps_its_files_and_metadata() throws Exception {
        step.write("report.qmd", """
                ---
                format: email
                email-attachments: [tides.txt]
                resources: [report.qmd]
                params: {port: Brest, days: 1}
                execute: {echo: false}
                ---
                ```{r}
                cat(params$port, as.numeric(params$days) * 2, file = "tides.txt")
                ```
                [Method](method.txt)

                ::: {.email}
                ::: {.subject}
                High tide
                :::
                Hello
                :::
                """);
        String log = step.render("quarto", "report.qmd");
        assertThat(step.kept())
                .as(log)
                .contains("method.txt", "report.html")
                .doesNotContain("private.csv", "report.qmd")
                .noneMatch(name -> name.startsWith("email-preview"));
        assertThat(step.read("tides.txt")).isEqualTo(LIKE_CODE + " 42");
        assertThat(step.read(".metadata.json")).contains("High tide");
    }

    private void writeNotebook(String language, String code) throws IOException {
        step.write("report.ipynb", """
                {"nbformat": 4, "nbformat_minor": 4, "cells": [
                  {"cell_type": "code", "execution_count": null, "outputs": [], "metadata": {"tags": ["parameters"]},
                   "source": ["port = 'Brest'\\n", "days = 1 # at least"]},
                  {"cell_type": "code", "execution_count": null, "outputs": [], "metadata": {}, "source": %s},
                  {"cell_type": "markdown", "metadata": {}, "source": "[a](tides.txt) [b](method.txt) [c](report.ipynb)"}],
                 "metadata": {"kernelspec": {"name": "laptop", "display_name": "Laptop", "language": "%s"}}}
                """.formatted(Json.text(code), language));
    }
}
