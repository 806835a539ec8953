package org.carrel.feature.publishing.build;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.jspecify.annotations.Nullable;

/// The kinds of apps that clients send, and what each is made and run with. `docs/guide/publishing-packages.md` has the
/// same table.
enum PublishedKind {
    SHINY("shiny", Tool.R, "shiny", Rendering.NONE, Serving.SHINY, ""),
    PLUMBER("api", Tool.R, "plumber", Rendering.NONE, Serving.r("plumber"), "entrypoint.R plumber.R"),
    RMD_SHINY("rmd-shiny", Tool.R, "shiny rmarkdown", Rendering.NONE, Serving.SHINY, "index.Rmd *.Rmd"),
    RMD("rmd-static", Tool.R, "rmarkdown", Rendering.RMARKDOWN, Serving.PAGES, "index.Rmd *.Rmd"),
    PAGES("static", "", Rendering.NONE, Serving.PAGES, "index.html index.htm *.html *.pdf"),
    QUARTO(
            "quarto-static",
            "",
            Rendering.QUARTO,
            Serving.PAGES,
            "index.qmd *.qmd *.Rmd *.ipynb *.md _quarto.yml _quarto.yaml"),
    QUARTO_SHINY(
            "quarto-shiny", Tool.R, "shiny rmarkdown", Rendering.QUARTO_SHINY, Serving.r("quarto"), "index.qmd *.qmd"),
    /// Clients send it as `quarto-shiny` with the engine `jupyter`.
    QUARTO_PYTHON_SHINY(
            "quarto-python-shiny",
            Tool.PYTHON,
            "shiny nbclient ipykernel pyyaml",
            Rendering.QUARTO_PYTHON_SHINY,
            Serving.python("shiny"),
            "index.qmd *.qmd"),
    FLASK("python-api", "werkzeug", Serving.python("wsgi")),
    FASTAPI("python-fastapi", "uvicorn", Serving.python("asgi")),
    PYTHON_SHINY("python-shiny", "shiny", Serving.python("shiny")),
    DASH("python-dash", "dash", Serving.python("dash")),
    STREAMLIT("python-streamlit", "streamlit", Serving.python("streamlit")),
    BOKEH("python-bokeh", "bokeh", Serving.python("bokeh")),
    PANEL("python-panel", "panel", Serving.python("panel")),
    GRADIO("python-gradio", "gradio", Serving.python("gradio")),
    MARIMO("python-marimo", "marimo", Serving.python("marimo")),
    VOILA("jupyter-voila", Tool.PYTHON, "voila ipykernel", Rendering.NONE, Serving.python("voila"), "*.ipynb"),
    NOTEBOOK("jupyter-static", Tool.PYTHON, "nbconvert ipykernel", Rendering.NOTEBOOK, Serving.PAGES, "*.ipynb");

    private static final int SHOWN_MOST = 40;

    private final String word;
    private final Optional<Tool> language;
    private final List<String> packages;
    private final Rendering rendering;
    private final Serving serving;
    private final List<String> usualEntries;

    /// What is done once, by the build.
    enum Rendering {
        NONE,
        RMARKDOWN,
        QUARTO,
        QUARTO_SHINY,
        QUARTO_PYTHON_SHINY,
        NOTEBOOK;

        /// The argument of `render.sh`.
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// What a session runs: `words` with `script` as the second; with none it is Carrel's own kind `shiny`.
    record Serving(String script, List<String> words) {
        static final Serving SHINY = new Serving("", List.of());
        static final Serving PAGES = new Serving("pages.pl", List.of("perl", "{socket}"));

        List<String> command(Path scripts) {
            List<String> command = new ArrayList<>(words);
            command.add(1, scripts.resolve(script).toString());
            return command;
        }

        static Serving r(String kind) {
            return new Serving("serve.R", List.of("Rscript", kind, "{socket}"));
        }

        static Serving python(String kind) {
            return new Serving("serve.py", List.of("python3", kind, "{socket}", "{prefix}"));
        }
    }

    PublishedKind(String word, String packages, Serving serving) {
        this(word, Tool.PYTHON, packages, Rendering.NONE, serving, "app.py main.py *.py");
    }

    PublishedKind(String word, String packages, Rendering rendering, Serving serving, String usualEntries) {
        this(word, null, packages, rendering, serving, usualEntries);
    }

    PublishedKind(
            String word,
            @Nullable Tool language,
            String packages,
            Rendering rendering,
            Serving serving,
            String usualEntries) {
        this.word = word;
        this.language = Optional.ofNullable(language);
        this.packages = words(packages);
        this.rendering = rendering;
        this.serving = serving;
        this.usualEntries = words(usualEntries);
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    static Optional<PublishedKind> find(String word) {
        return Stream.of(values()).filter(mode -> mode.word.equals(word)).findFirst();
    }

    static PublishedKind of(String word) throws PublishRefusal {
        String shown = word.substring(0, Math.min(word.length(), SHOWN_MOST)).replaceAll("\\p{Cc}", "?");
        return find(word)
                .orElseThrow(() -> new PublishRefusal(
                        400,
                        (word.isEmpty()
                                        ? "manifest.json does not specify the `appmode` field"
                                        : "the `appmode` value " + shown + " is not supported")
                                + "; the supported values are: "
                                + Stream.of(values()).map(PublishedKind::word).collect(Collectors.joining(", "))));
    }

    /// `appmode` in a manifest
    String word() {
        return word;
    }

    /// Whatever its manifest says.
    boolean needs(Tool tool) {
        return tool == Tool.QUARTO
                ? this == QUARTO || this == QUARTO_SHINY || this == QUARTO_PYTHON_SHINY
                : language.equals(Optional.of(tool));
    }

    /// Whether the framework learns its URL prefix at startup, rather than from each request.
    boolean hasFixedPrefix() {
        return this == DASH || this == GRADIO || this == VOILA;
    }

    boolean needsPandoc() {
        return this == RMD || this == RMD_SHINY;
    }

    /// Which it can't do without, whether or not the bundle names them.
    List<String> packages(Tool tool) {
        if (tool == Tool.QUARTO) return List.of();
        if (this == QUARTO) return tool == Tool.R ? List.of("rmarkdown") : List.of("nbclient", "ipykernel", "pyyaml");
        return needs(tool) ? packages : List.of();
    }

    Rendering rendering() {
        return rendering;
    }

    Serving serving() {
        return serving;
    }

    /// Its sessions need neither R nor Python, and run nothing of its publisher's.
    boolean isPages() {
        return serving.equals(Serving.PAGES);
    }

    /// Whether it begins with an object in a module of Python's, rather than with a file.
    boolean beginsWithModule() {
        return usualEntries.contains("app.py");
    }

    /// Names of its main file where the manifest names none, the likeliest first, in any case; `*` stands for any
    /// beginning.
    List<String> usualEntries() {
        return usualEntries;
    }
}
