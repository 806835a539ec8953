package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.FormData;
import com.microsoft.playwright.options.RequestOptions;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The scenario `published-kinds`: each kind of app is both published and copied into the apps directory. Both apps are
/// opened in a browser, below a path prefix and on their own origins. The scenario installs the frameworks.
@Needs({Thing.ROOT, Thing.RMARKDOWN, Thing.CHROMIUM})
@LongScenario("published-kinds")
class PublishedKindsTest {

    private static final String NOTEBOOK = """
            {"nbformat": 4, "nbformat_minor": 4,
             "metadata": {"kernelspec": {"name": "python3", "display_name": "Python", "language": "python"}},
             "cells": [{"cell_type": "code", "metadata": {}, "outputs": [], "execution_count": null,
                        "source": "print('sum', 40 + 2)"}]}""";

    private static RunningCarrel carrel;
    private static PublishClient client;
    private static Playwright playwright;
    private static Browser browser;
    private static int appCount;

    @BeforeAll
    static void start() throws Exception {
        // These settings prevent requests to any package index.
        carrel =
                RunningCarrel.up("publishing: {users: [ada], cran: /var/empty, pypi: /var/empty, start-timeout: 5m}\n");
        client = PublishClient.of(carrel, "ada");
        playwright = Chromium.playwright();
        browser = Chromium.launch(playwright);
    }

    @AfterAll
    static void stop() throws Exception {
        playwright.close();
        carrel.close();
    }

    @Test
    void shiny_whose_profile_activates_renv() throws Exception {
        shows(
                "shiny",
                "",
                "",
                Map.of(".Rprofile", "source(\"renv/activate.R\")\r\noptions(sum = 42)\r\n", "app.R", """
                library(shiny)
                shinyApp(textOutput("sum"), function(input, output) output$sum <- renderText(paste("sum", getOption("sum"))))
                """));
    }

    @Test
    void shiny_with_storage_that_writes_to_its_directory_and_reads_the_config_of_connect() throws Exception {
        String app = publish(
                "shiny", "", Map.of("carrel.yaml", "storage: true\ntitle: ignored\n", "n.txt", "40\n", "app.R", """
                stopifnot(Sys.getenv("R_CONFIG_ACTIVE") == "rsconnect")
                cat("2\\n", file = "n.txt", append = TRUE)
                saveRDS(1, file.path(Sys.getenv("CARREL_DATA_DIR"), "kept.rds"))
                shiny::shinyApp(shiny::p("sum", sum(scan("n.txt"))), function(input, output) {})
                """));
        opensOne(app, "", page -> page.getByText("sum 42").waitFor());
        assertThat(carrel.state().resolve("n/homes")).isDirectoryRecursivelyContaining("glob:**/_data.*/kept.rds");
        assertThat(carrel.get("admin", "/api/v1/homes").toString()).contains("_data.");
        Await.until(
                "the publisher sees the file",
                () -> carrel.get("ada", "/api/v1/apps/" + app + "/written-files")
                        .toString()
                        .contains("n.txt"));
    }

    @Test
    void plumber() throws Exception {
        Map<String, String> files = Map.of("plumber.R", "#* @get /sum\nfunction() paste('sum', 40 + 2)\n");
        String app = publish("api", "", files);
        opens(app, "sum", "sum 42");
        opens(app, "", "/sum");
    }

    @Test
    void r_markdown_is_rendered_with_the_secrets_and_shown_without_its_source() throws Exception {
        String app = publish("rmd-static", "Q3 Umsätze.Rmd", Map.of("Q3 Umsätze.Rmd", """
                ---
                title: Q3
                output: {html_document: {self_contained: false, mathjax: null}}
                ---
                sum `r as.numeric(Sys.getenv("FORTY")) + read.csv("data.csv")$n`
                """, "data.csv", "n\n2\n"));
        opens(app, "", "sum 42");
        opens(app, "data.csv", "not found");
    }

    @Test
    void a_site_of_r_markdown() throws Exception {
        shows(
                "rmd-static",
                "",
                "b.html",
                Map.of(
                        "_site.yml", "name: site\noutput: {html_document: {mathjax: null}}\n",
                        "index.Rmd", "---\ntitle: A\n---\nfirst\n",
                        "b.Rmd", "---\ntitle: B\n---\nsum `r 40 + 2`\n"));
    }

    @Test
    void r_markdown_with_shiny() throws Exception {
        String head = "---\ntitle: A\nruntime: shiny\noutput: {html_document: {mathjax: null}}\n---\n";
        String app = publish(
                "rmd-shiny",
                "b.Rmd",
                Map.of(
                        "a.Rmd", head + "another\n",
                        "b.Rmd", head + "```{r echo=FALSE}\nrenderText(paste('sum', 40 + 2))\n```\n"));
        opensOne(app, "", page -> page.getByText("sum 42").waitFor());
        opensOne("copied-" + app, "b.Rmd", page -> page.getByText("sum 42").waitFor());
    }

    @Test
    void pages() throws Exception {
        shows(
                "static",
                "site/first.html",
                "",
                Map.of(
                        "site/first.html",
                        "<body><script src=a.js></script>",
                        "site/a.js",
                        "document.write('sum ', 40 + 2)"));
    }

    @Test
    void flask() throws Exception {
        shows("python-api", "app:app", "", Map.of("requirements.txt", "flask\n", "app.py", """
                import flask
                app = flask.Flask(__name__)
                app.get("/")(lambda: flask.redirect(flask.url_for("total", _external=True)))
                @app.get("/sum")
                def total(): return f"sum {40 + 2}"
                """));
    }

    @Test
    void fastapi() throws Exception {
        shows("python-fastapi", "main.py", "", Map.of("requirements.txt", "fastapi\n", "main.py", """
                import fastapi
                app = fastapi.FastAPI()
                @app.get("/")
                def first(request: fastapi.Request): return fastapi.responses.RedirectResponse(request.url_for("total"))
                @app.get("/sum")
                def total(): return f"sum {40 + 2}"
                """));
    }

    @Test
    void shiny_for_python() throws Exception {
        responds("python-shiny", "shiny.express.app:app_2e_py", "app.py", """
                from shiny.express import input, render, ui
                ui.input_action_button("add", "Add one")
                @render.text
                def total(): return f"sum {41 + input.add()}"
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "url_base_pathname='/app1/'"})
    void dash_with_pages(String option) throws Exception {
        responds("python-dash", "app", "app.py", """
                import dash
                app = dash.Dash(use_pages=True, pages_folder="", %s)
                link = dash.dcc.Link("Add one", href=app.get_relative_path("/next"))
                dash.register_page("home", path="/", layout=dash.html.P(["sum 41", link]))
                dash.register_page("next", layout=dash.html.P("sum 42"))
                app.layout = dash.page_container
                """.formatted(option));
    }

    @Test
    void dash_that_was_written_for_the_root_of_a_host() throws Exception {
        String app = publish("python-dash", "app", Map.of("app.py", """
                from dash import Dash, Input, Output, dcc, html
                app = Dash(__name__)
                app.layout = html.Div([dcc.Location("url"), dcc.Link("Add one", href="/next"), html.P(id="sum")])
                @app.callback(Output("sum", "children"), Input("url", "pathname"))
                def route(path): return {"/": "sum 41", "/next": "sum 42"}[path]
                app.run(debug=True)
                """));
        opens(app, "", page -> {
            addsOne(page);
            page.reload();
            page.getByText("sum 42").waitFor();
        });
    }

    @Test
    void streamlit() throws Exception {
        responds("python-streamlit", "app.py", "app.py", """
                import streamlit
                streamlit.write(f"sum {41 + streamlit.button('Add one')}")
                """);
    }

    @Test
    void bokeh() throws Exception {
        responds("python-bokeh", "app", "app.py", """
                from bokeh import io, layouts, models
                total, button = models.Div(text="sum 41"), models.Button(label="Add one")
                button.on_click(lambda: total.update(text="sum 42"))
                io.curdoc().add_root(layouts.column(total, button))
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"servable()", "show(port=5006)"})
    void panel(String start) throws Exception {
        String app = publish("python-panel", "app", Map.of("app.py", """
                import panel
                button = panel.widgets.Button(name="Add one")
                reset = panel.widgets.Button(name="Reset", on_click=lambda _: setattr(button, "clicks", 0))
                panel.Column(button, reset, panel.bind(lambda clicks: f"sum {41 + clicks}", button.param.clicks)).%s
                """.formatted(start)));
        opens(app, "", page -> {
            addsOne(page);
            // With show(), Panel serves the same widgets to every page, so the next page would start at 42.
            page.getByText("Reset").click();
            page.getByText("sum 41").waitFor();
        });
    }

    @Test
    void marimo() throws Exception {
        responds("python-marimo", "app.py", "app.py", """
                import marimo
                app = marimo.App()
                @app.cell
                def _():
                    import marimo as mo
                    button = mo.ui.button(value=41, on_click=lambda value: value + 1, label="Add one")
                    button
                    return button, mo
                @app.cell
                def _(button, mo):
                    mo.md(f"sum {button.value}")
                    return
                """);
    }

    @Test
    void gradio_asks_for_its_own_password() throws Exception {
        String app = publish("python-gradio", "app", Map.of("app.py", """
                import gradio
                with gradio.Blocks(analytics_enabled=False) as demo:
                    gradio.Button("Add one").click(lambda: "sum 42", outputs=gradio.Markdown("sum 41"))
                if __name__ == "__main__":
                    demo.launch(auth=("ada", "a word"), server_port=7000)
                """));
        opens(app, "", page -> {
            page.locator("input[type=text]").fill("ada");
            page.locator("input[type=password]").fill("a word");
            page.locator("button").getByText("Login").click();
            addsOne(page);
        });
    }

    @Test
    void voila() throws Exception {
        String code = "import ipywidgets as w; total = w.Label('sum 41'); button = w.Button(description='Add one');"
                + " button.on_click(lambda _: setattr(total, 'value', 'sum 42')); w.VBox([total, button])";
        responds("jupyter-voila", "a.ipynb", "a.ipynb", NOTEBOOK.replace("print('sum', 40 + 2)", code));
    }

    @Test
    void notebook() throws Exception {
        shows("jupyter-static", "a.ipynb", "", Map.of("a.ipynb", NOTEBOOK));
    }

    @Test
    void notebook_in_r_with_a_linked_file() throws Exception {
        shows("jupyter-static", "a.ipynb", "sum.txt", Map.of("a.ipynb", """
                {"nbformat": 4, "nbformat_minor": 4, "metadata": {"language_info": {"name": "R"}}, "cells": [
                  {"cell_type": "code", "metadata": {}, "outputs": [], "execution_count": null,
                   "source": "cat('sum', 40 + 2, file = 'sum.txt')"},
                  {"cell_type": "markdown", "metadata": {}, "source": "[Sum](sum.txt)"}]}
                """));
    }

    @Test
    void quarto_document() throws Exception {
        shows("quarto-static", "a.qmd", "", Map.of("a.qmd", "---\ntitle: A\n---\n```{r}\ncat('sum', 40 + 2)\n```\n"));
    }

    @Test
    void quarto_project_that_renders_a_script() throws Exception {
        shows(
                "quarto-static",
                "",
                "",
                Map.of(
                        "_quarto.yml",
                        "project: {render: [script.py]}\n",
                        "script.py",
                        "# %% [markdown]\n# ---\n# title: A\n# ---\n\n# %%\nprint('sum', 40 + 2)\n"));
    }

    @Test
    void quarto_with_shiny_for_r() throws Exception {
        responds("quarto-shiny", "a.qmd", "a.qmd", """
                ---
                server: shiny
                ---
                ```{r}
                actionButton("add", "Add one")
                textOutput("sum")
                ```
                ```{r}
                #| context: server
                output$sum <- renderText(paste("sum", 41 + input$add))
                ```
                """);
    }

    @Test
    void quarto_with_shiny_for_python() throws Exception {
        responds("quarto-shiny", "a.qmd", "a.qmd", """
                ---
                format: html
                server: shiny
                ---
                ```{python}
                from shiny import render, ui
                ui.input_action_button("add", "Add one")
                ```
                ```{python}
                @render.text
                def total(): return f"sum {41 + input.add()}"
                ```
                """);
    }

    private static void responds(String mode, String entry, String file, String text) throws Exception {
        opens(publish(mode, entry, Map.of(file, text)), "", PublishedKindsTest::addsOne);
    }

    private static void addsOne(Page page) {
        page.getByText("sum 41").first().waitFor();
        page.getByText("Add one", new Page.GetByTextOptions().setExact(true)).click();
        page.getByText("sum 42").first().waitFor();
    }

    private static void shows(String mode, String entry, String path, Map<String, String> files) throws Exception {
        opens(publish(mode, entry, files), path, "sum 42");
    }

    /// Publishes the files, copies them into the apps directory and returns the app's name.
    private static String publish(String mode, String entry, Map<String, String> files) throws Exception {
        Map<String, Object> manifest = Map.of(
                "metadata",
                Map.of("appmode", mode, "entrypoint", entry),
                "quarto",
                Map.of("engines", List.of(files.toString().contains("{r}") ? "knitr" : "jupyter")));
        Map<String, String> all = new HashMap<>(files);
        all.put("manifest.json", Json.text(manifest));
        String app = mode + "-" + ++appCount;
        copyToAppsDirectory(app, entry, files);
        String guid = client.create(app);
        client.setVariables(guid, Map.of("FORTY", "40"));
        PublishClient.TaskResult ended = client.publish(guid, all);
        assertThat(ended.error()).as(String.join("\n", ended.lines())).isEmpty();
        return app;
    }

    /// Copies the app without its manifest, so that Carrel must detect its kind.
    private static void copyToAppsDirectory(String app, String entry, Map<String, String> files) throws Exception {
        Path hidden = carrel.apps().resolve("." + app);
        for (var file : files.entrySet()) {
            Files.createDirectories(hidden.resolve(file.getKey()).getParent());
            Files.writeString(hidden.resolve(file.getKey()), file.getValue());
        }
        Files.writeString(
                hidden.resolve("carrel.yaml"),
                "start-timeout: 5m\nenv: {FORTY: '40'}\n" + (entry.contains("/") ? "entrypoint: " + entry : ""));
        Files.move(hidden, carrel.apps().resolve("copied-" + app));
        Await.until(
                "the app is listed",
                () -> carrel.send("ada", "GET", "/api/v1/apps", "").body().contains("copied-" + app));
    }

    private static void opens(String app, String path, String text) throws Exception {
        opens(app, path, page -> page.getByText(text).first().waitFor());
    }

    private static void opens(String app, String path, Consumer<Page> check) throws Exception {
        opensOne(app, path, check);
        opensOne("copied-" + app, path, check);
    }

    private static void opensOne(String app, String path, Consumer<Page> check) throws Exception {
        String session = carrel.start("ada", app, "default").get("id").asText();
        int port = URI.create(carrel.portal()).getPort();
        for (String host : new String[] {"127.0.0.1", "localhost"})
            try (Page page = browser.newPage()) {
                page.setDefaultTimeout(90_000);
                // Block external requests, because some pages load scripts from the internet.
                page.route(address -> !address.contains(":" + port + "/"), Route::abort);
                String portal = "http://" + host + ":" + port;
                page.request()
                        .post(
                                portal + "/sign-in",
                                RequestOptions.create()
                                        .setHeader("Origin", portal)
                                        .setForm(FormData.create()
                                                .set("user", "ada")
                                                .set("password", RunningCarrel.PASSWORD)));
                page.navigate(portal + "/s/" + session + "/" + path);
                try {
                    check.accept(page);
                } catch (TimeoutError unseen) {
                    // Unlike innerText, the snapshot includes the shadow DOM, which Bokeh and Panel use.
                    throw new AssertionError(
                            app + " at " + page.url() + " shows "
                                    + page.locator("body").ariaSnapshot() + "\n"
                                    + carrel.send("ada", "GET", "/api/v1/sessions/" + session + "/logs", "")
                                            .body(),
                            unseen);
                }
            }
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + session, "");
        carrel.awaitState("ada", session, "ended");
    }
}
