package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.FormData;
import com.microsoft.playwright.options.RequestOptions;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.carrel.api.Json;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The scenario `published-kinds`: each kind of app is published to a Carrel that runs as root, and is opened in a
/// browser, both below a path prefix and on its own origin. By default, only the kinds that Debian has packages for
/// are tested. `kinds=all python=VERSION` adds the others. For those, install Quarto, and install a Python with the
/// other frameworks in `/opt/python/VERSION`.
@Needs({Thing.ROOT, Thing.RMARKDOWN, Thing.CHROMIUM})
@LongScenario("published-kinds")
class PublishedKindsTest {
    private static final String PYTHON = System.getProperty("carrel.python", "");
    private static final String SHINY_CHUNK = "```{r}\ntextOutput('sum')\n```\n\n";
    private static final String NOTEBOOK = """
            {"nbformat": 4, "nbformat_minor": 4,
             "metadata": {"kernelspec": {"name": "python3", "display_name": "Python", "language": "python"}},
             "cells": [{"cell_type": "code", "metadata": {}, "outputs": [], "execution_count": null,
                        "source": "print('sum', 40 + 2)"}]}""";

    private static RunningCarrel carrel;
    private static PublishClient client;
    private static Playwright playwright;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        // no index is asked
        carrel = RunningCarrel.up("publishing: {users: [ada], cran: /var/empty, pypi: /var/empty}\n");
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
        opens(app, "data.csv", "404 Not Found");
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
        shows(
                "rmd-shiny",
                "b.Rmd",
                "",
                Map.of(
                        "a.Rmd", head + "another\n",
                        "b.Rmd", head + "```{r echo=FALSE}\nrenderText(paste('sum', 40 + 2))\n```\n"));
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
    void more_shiny_for_python() throws Exception {
        showsMore("python-shiny", "shiny.express.app:app_2e_py", "app.py", """
                from shiny.express import render
                @render.text
                def total(): return f"sum {40 + 2}"
                """);
    }

    @Test
    void more_dash() throws Exception {
        showsMore("python-dash", "app", "app.py", """
                import dash
                app = dash.Dash(__name__)
                app.layout = dash.html.P(f"sum {40 + 2}")
                """);
    }

    @Test
    void more_streamlit() throws Exception {
        showsMore("python-streamlit", "app.py", "app.py", "import streamlit\nstreamlit.write(f'sum {40 + 2}')\n");
    }

    @Test
    void more_bokeh() throws Exception {
        showsMore("python-bokeh", "app", "app.py", """
                from bokeh import io, models
                io.curdoc().add_root(models.Div(text=f"sum {40 + 2}"))
                """);
    }

    @Test
    void more_panel() throws Exception {
        showsMore("python-panel", "app", "app.py", "import panel\npanel.pane.Str(f'sum {40 + 2}').servable()\n");
    }

    @Test
    void more_gradio() throws Exception {
        showsMore("python-gradio", "app", "app.py", """
                import gradio
                with gradio.Blocks(analytics_enabled=False) as demo:
                    demo.load(lambda: f"sum {40 + 2}", outputs=gradio.Markdown())
                demo.launch()
                """);
    }

    @Test
    void more_voila() throws Exception {
        showsMore("jupyter-voila", "a.ipynb", "a.ipynb", NOTEBOOK);
    }

    @Test
    void more_notebook() throws Exception {
        showsMore("jupyter-static", "a.ipynb", "a.ipynb", NOTEBOOK);
    }

    @Test
    void more_quarto() throws Exception {
        showsMore("quarto-static", "a.qmd", "a.qmd", "---\ntitle: A\n---\n```{r}\ncat('sum', 40 + 2)\n```\n");
    }

    @Test
    void more_quarto_with_shiny() throws Exception {
        showsMore(
                "quarto-shiny",
                "a.qmd",
                "a.qmd",
                "---\ntitle: A\nserver: shiny\n---\n" + SHINY_CHUNK
                        + "```{r}\n#| context: server\noutput$sum <- renderText(paste('sum', 40 + 2))\n```\n");
    }

    private static void showsMore(String mode, String entry, String file, String text) throws Exception {
        assumeTrue(
                System.getProperty("carrel.kinds").equals("all"),
                "needs kinds=all python=VERSION, Quarto, and a Python with the frameworks in /opt/python/VERSION");
        shows(mode, entry, "", Map.of(file, text));
    }

    private static void shows(String mode, String entry, String path, Map<String, String> files) throws Exception {
        opens(publish(mode, entry, files), path, "sum 42");
    }

    /// @return the app
    private static String publish(String mode, String entry, Map<String, String> files) throws Exception {
        Map<String, Object> manifest = new HashMap<>(Map.of("metadata", Map.of("appmode", mode, "entrypoint", entry)));
        if (mode.matches("(python|jupyter).*")) manifest.put("python", Map.of("version", PYTHON));
        Map<String, String> all = new HashMap<>(files);
        all.put("manifest.json", Json.text(manifest));
        String app = mode + "-" + files.size();
        String guid = client.create(app);
        client.setVariables(guid, Map.of("FORTY", "40"));
        PublishClient.Ended ended = client.publish(guid, all);
        assertThat(ended.error()).as(String.join("\n", ended.lines())).isEmpty();
        return app;
    }

    private static void opens(String app, String path, String text) throws Exception {
        String session = carrel.start("ada", app, "default").get("id").asText();
        int port = URI.create(carrel.portal()).getPort();
        for (String host : new String[] {"127.0.0.1", "localhost"})
            try (Page page = browser.newPage()) {
                // pages name scripts of the web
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
                    page.getByText(text).first().waitFor();
                } catch (TimeoutError unseen) {
                    throw new AssertionError(
                            page.url() + " shows " + page.innerText("body") + "\n"
                                    + carrel.send("ada", "GET", "/api/v1/sessions/" + session + "/logs", "")
                                            .body(),
                            unseen);
                }
            }
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + session, "");
        carrel.awaitState("ada", session, "ended");
    }
}
