package org.carrel.config.detection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.json.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how `carrel publish` creates a bundle from a directory.
class BundleTest {
    private static final Bundle.Hints NONE = new Bundle.Hints(Optional.empty(), Optional.empty(), false);

    @TempDir
    Path app = Path.of("/");

    @TempDir
    Path elsewhere = Path.of("/");

    private void write(String path, String text) throws IOException {
        Files.createDirectories(app.resolve(path).getParent());
        Files.writeString(app.resolve(path), text);
    }

    /// @param files semicolon-separated entries of the form `path=text` or `path`, in which `~` stands for a line
    ///     break
    private void writeAll(String files) throws IOException {
        for (String file : files.split(";"))
            write(
                    file.split("=", 2)[0],
                    (file + "=").split("=", 2)[1].replaceAll("=$", "").replace('~', '\n'));
    }

    private static Bundle.Hints hints(String kind, String entrypoint) {
        return new Bundle.Hints(Optional.ofNullable(kind), Optional.ofNullable(entrypoint), false);
    }

    private Map<String, String> bundledFiles(Bundle.Hints hints) throws Exception {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        Bundle.of(app, hints).writeTo(archive, _ -> {});
        Map<String, String> files = new TreeMap<>();
        try (var tar = new TarArchiveInputStream(
                new GZIPInputStream(new ByteArrayInputStream(archive.toByteArray())), "UTF-8")) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry())
                files.put(entry.getName(), new String(tar.readAllBytes(), StandardCharsets.UTF_8));
        }
        return files;
    }

    private JsonNode manifest(Bundle.Hints hints) throws Exception {
        return Json.readTree(bundledFiles(hints).get("manifest.json").getBytes(StandardCharsets.UTF_8));
    }

    private void assertRejected(Bundle.Hints hints, String expectedMessage) {
        assertThatThrownBy(() -> Bundle.of(app, hints))
                .isInstanceOf(UnpublishableException.class)
                .hasMessageContaining(expectedMessage);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app.R;notes.Rmd;tool.py=import flask                        |       |        | shiny            | entrypoint   | app.R
            ui.R;server.R;README.Rmd                                    |       |        | shiny            | entrypoint   | server.R
            plumber.R;entrypoint.R                                      |       |        | api              | entrypoint   | entrypoint.R
            a.Rmd=---~title: A~---~runtime: shiny;a.html;h.py=import os |       |        | rmd-static       | primary_rmd  | a.Rmd
            a.Rmd=---~runtime: shiny_prerendered~---;server.R           |       |        | rmd-shiny        | primary_rmd  | a.Rmd
            a.qmd=---~server:~  type: shiny~---                         |       |        | quarto-shiny     | primary_rmd  | a.qmd
            a.Rmd;index.Rmd;_quarto.yml                                 |       |        | quarto-static    | primary_rmd  | index.Rmd
            about.html;index.html                                       |       |        | static           | primary_html | index.html
            a.ipynb                                                     |       |        | jupyter-static   | entrypoint   | a.ipynb
            web.py=import os, flask~site = flask.Flask(__name__)        |       |        | python-api       | entrypoint   | web:site
            main.py=from fastapi import FastAPI~api: FastAPI = FastAPI()|       |        | python-fastapi   | entrypoint   | main:api
            app.py=import flask, dash~s = flask.Flask()~d = dash.Dash(s)|       |        | python-dash      | entrypoint   | app:d
            app.py=from shiny import App~app = App(ui, server)          |       |        | python-shiny     | entrypoint   | app:app
            my_app.py=from shiny.express import ui                      |       |        | python-shiny     | entrypoint   | shiny.express.app:my_5f_app_2e_py
            home.py=import streamlit as st;app.py=import dashboards     |       |        | python-streamlit | entrypoint   | home.py
            n.py=import marimo~app = marimo.App()~  import bokeh        |       |        | python-marimo    | entrypoint   | n.py
            export.R=print(1)                                           | r-script |     | r-script         | entrypoint   | export.R
            export.py=print(1)                                          | python-script | | python-script   | entrypoint   | export.py
            a.ipynb=import ipywidgets                                   |       |        | jupyter-voila    | entrypoint   | a.ipynb
            _quarto.yml;script.R                                        |       |        | quarto-static    | primary_rmd  | _quarto.yml
            a.py=import streamlit;b.py=import streamlit, a              |       |        | python-streamlit | entrypoint   | b.py
            run.py;app/__init__.py=import flask                         |       |        | python-api       | entrypoint   | app
            flaskr/__init__.py=import flask;tests/__init__.py           |       |        | python-api       | entrypoint   | flaskr
            app.R;index.html                                            | static|        | static           | primary_html | index.html
            app.py=from site import app                                 | flask |        | python-api       | entrypoint   | app
            a.Rmd;b.Rmd                                                 |       | ./b.Rmd| rmd-static       | primary_rmd  | b.Rmd
            s/w.py=import flask                                         |       | s.w:go | python-api       | entrypoint   | s.w:go
            """)
    void detects_the_app_type_and_entrypoint_from_the_files(
            String files, String kind, String entrypoint, String mode, String field, String value) throws Exception {
        writeAll(files);
        JsonNode metadata = manifest(hints(kind, entrypoint)).path("metadata");
        assertThat(metadata.path("appmode").asText()).isEqualTo(mode);
        assertThat(metadata.path(field).asText()).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x.py                                              |       |          | x.py does not import a web framework
            data.csv                                          |       |          | No app found
            index.html                                        | shiny |          | No shiny app found
            a.Rmd;b.Rmd                                       |       |          | could be a.Rmd or b.Rmd
            app.R                                             | java  |          | --kind must be one of: shiny, plumber
            app.R                                             |       | ../app.R | not one of the app's files
            app.R;tides.R                                     | shiny | tides.R  | needs an app.R
            x.py                                              |       | x.py     | Specify the kind with --kind
            app.R;renv.lock={~,                               |       |          | renv.lock:2 is not valid JSON
            index.html;manifest.json={"icons":[]}             |       |          | Rename the file
            app.R;manifest.json={"metadata":{"appmode":"api"}}| shiny |          | Omit --kind
            """)
    void explains_why_an_app_cannot_be_detected(String files, String kind, String entrypoint, String expectedMessage)
            throws Exception {
        writeAll(files);
        assertRejected(hints(kind, entrypoint), expectedMessage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void reads_package_lists_in_the_encodings_that_the_server_accepts(String encoding) throws Exception {
        write("report.qmd", "Text");
        Charset charset = Charset.forName(encoding);
        Files.writeString(app.resolve("requirements.txt"), "\uFEFF# course\r\nsix\r\ntoml\r\n", charset);
        Files.writeString(app.resolve("renv.lock"), "\uFEFF{\"Packages\": {\"here\": {}}}", charset);
        assertThat(Bundle.of(app, NONE).contents().packages())
                .containsExactly("1 for R, from renv.lock", "2 for Python, from requirements.txt");
    }

    @ParameterizedTest
    @CsvSource({"environment.yml, requirements.txt", "install.R, renv.lock", ".binder/requirements.txt, top-level"})
    void says_what_to_use_instead_of_a_package_list_that_is_not_read(String file, String advice) throws Exception {
        writeAll("report.ipynb={};" + file);
        assertThat(Bundle.of(app, NONE).contents().notes())
                .singleElement()
                .asString()
                .contains(file, advice);
    }

    @Test
    void excludes_secrets_libraries_and_tool_files() throws Exception {
        writeAll(
                "app.R;renv.lock={};www/Q3 Umsätze.csv;.git/HEAD;.Rproj.user/a;renv/library/a;rsconnect/a.dcf;.Rhistory;"
                        + ".RData;.Renviron;sub/.env;.env.local;py/pyvenv.cfg;__pycache__/a.pyc;r.Rmd;r_cache/a;tile_cache/a");
        assertThat(bundledFiles(NONE))
                .containsOnlyKeys("manifest.json", "app.R", "renv.lock", "www/Q3 Umsätze.csv", "r.Rmd", "tile_cache/a");
        assertThat(Bundle.of(app, NONE).contents().leftOut())
                .containsEntry("py/", "installed packages")
                .containsEntry("sub/.env", "may contain secrets; use --env instead");
    }

    @Test
    void ignore_patterns_are_relative_to_the_ignore_file() throws Exception {
        writeAll("app.R;.rscignore=raw/\r~*.log~www/big (1).bin;raw/a;a.log;www/a.log;www/big (1).bin;www/raw;"
                + "www/.rscignore=x;www/x;x");
        assertThat(bundledFiles(NONE)).containsOnlyKeys("manifest.json", "app.R", "www/a.log", "www/raw", "x");
    }

    @Test
    void packages_come_from_lock_files_or_else_from_the_server() throws Exception {
        write("app.R", "");
        assertThat(Bundle.of(app, NONE).contents().packages())
                .containsExactly("only the packages installed on the server, because the app has no renv.lock");
        write("renv.lock", "{\"R\": {\"Version\": \"4.2.2\"}, \"Packages\": {\"shiny\": {}, \"R6\": {}}}");
        assertThat(Bundle.of(app, NONE).contents().packages()).containsExactly("2 for R, from renv.lock");
        assertThat(manifest(NONE).path("platform").asText()).isEqualTo("4.2.2");
        writeAll("app.py;requirements.txt=# ours~flask~~--pre");
        assertThat(Bundle.of(app, hints("flask", null)).contents().packages())
                .containsExactly("1 for Python, from requirements.txt");
    }

    @Test
    void detects_quarto_engines_from_the_code_chunks() throws Exception {
        writeAll("index.qmd=text;posts/a.qmd=```{python}~```~```{r}~```");
        assertThat(manifest(NONE).at("/quarto/engines")).hasToString("[\"knitr\"]");
        writeAll("index.qmd=```{python}~```");
        assertThat(manifest(NONE).at("/quarto/engines")).hasToString("[\"jupyter\",\"knitr\"]");
    }

    @Test
    void an_existing_manifest_determines_the_uploaded_files() throws Exception {
        String manifest = "{\"metadata\":{\"appmode\":\"nodejs\"},\"files\":{\"a.js\":{},\"www/b\":{}},\"new\":1}";
        writeAll("a.js;www/b;www/c;www-old/d;manifest.json=" + manifest);
        assertThat(bundledFiles(NONE))
                .containsOnlyKeys("a.js", "www/b", "manifest.json")
                .containsValue(manifest);
        Path outside = Files.writeString(elsewhere.resolve("key"), "");
        write("manifest.json", manifest.replace("a.js", app.relativize(outside).toString()));
        assertRejected(NONE, "/key\", which was not found in");
    }

    @Test
    void links_are_followed_but_only_within_the_app_unless_allowed() throws Exception {
        writeAll("app.R;data/a=inside");
        Files.createSymbolicLink(app.resolve("www"), Path.of("data"));
        assertThat(bundledFiles(NONE)).containsEntry("www/a", "inside");
        Files.createSymbolicLink(app.resolve("key"), Files.writeString(elsewhere.resolve("key"), "outside"));
        assertRejected(NONE, "--follow-links");
        assertThat(bundledFiles(new Bundle.Hints(Optional.empty(), Optional.empty(), true)))
                .containsEntry("key", "outside");
        Files.delete(elsewhere.resolve("key"));
        assertRejected(NONE, "which does not exist");
        write(".rscignore", "key");
        Files.createSymbolicLink(app.resolve("data/up"), Path.of(".."));
        assertRejected(NONE, "data/up/ is a symbolic link to one of its own parent directories");
    }

    @ParameterizedTest
    @CsvSource({"1", "123"})
    void the_upload_fails_if_a_file_changes_size(String then) throws Exception {
        write("app.R", "12");
        Bundle bundle = Bundle.of(app, NONE);
        write("app.R", then);
        assertThatThrownBy(() -> bundle.writeTo(OutputStream.nullOutputStream(), _ -> {}))
                .hasMessageContaining("app.R changed during the upload");
    }
}
