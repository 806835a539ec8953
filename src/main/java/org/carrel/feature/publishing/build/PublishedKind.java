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

/// The kinds of published apps, with the tools that build and run each kind. `docs/guide/publishing-packages.md`
/// contains the same table.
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
    /// A Quarto document that uses Shiny for Python. Publishing clients declare this kind as `quarto-shiny` with
    /// the engine `jupyter`.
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
    NOTEBOOK("jupyter-static", Tool.PYTHON, "nbconvert ipykernel", Rendering.NOTEBOOK, Serving.PAGES, "*.ipynb"),
    R_SCRIPT("r-script", Tool.R, "", Rendering.R_SCRIPT, Serving.PAGES, "main.R *.R"),
    PYTHON_SCRIPT("python-script", Tool.PYTHON, "", Rendering.PYTHON_SCRIPT, Serving.PAGES, "main.py *.py");

    private static final int MAX_SHOWN_LENGTH = 40;

    private final String word;
    private final Optional<Tool> language;
    private final List<String> packages;
    private final Rendering rendering;
    private final Serving serving;
    private final List<String> defaultEntries;

    /// How the build and each scheduled run produce the pages.
    enum Rendering {
        NONE,
        RMARKDOWN,
        QUARTO,
        QUARTO_SHINY,
        QUARTO_PYTHON_SHINY,
        NOTEBOOK,
        R_SCRIPT,
        PYTHON_SCRIPT;

        /// Returns the verb for messages.
        String verb() {
            return this == R_SCRIPT || this == PYTHON_SCRIPT ? "Running" : "Rendering";
        }

        /// The argument of `render.sh`.
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// The command that a session runs. If `arguments` is empty, the app runs as Carrel's built-in `shiny` kind
    /// instead.
    /// @param script the script to insert as the program's first argument
    /// @param arguments the program and its remaining arguments
    record Serving(String script, List<String> arguments) {
        static final Serving SHINY = new Serving("", List.of());
        static final Serving PAGES = new Serving("pages.pl", List.of("perl", "{socket}"));

        List<String> command(Path scripts) {
            List<String> command = new ArrayList<>(arguments);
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

    PublishedKind(String word, String packages, Rendering rendering, Serving serving, String defaultEntries) {
        this(word, null, packages, rendering, serving, defaultEntries);
    }

    PublishedKind(
            String word,
            @Nullable Tool language,
            String packages,
            Rendering rendering,
            Serving serving,
            String defaultEntries) {
        this.word = word;
        this.language = Optional.ofNullable(language);
        this.packages = split(packages);
        this.rendering = rendering;
        this.serving = serving;
        this.defaultEntries = split(defaultEntries);
    }

    private static List<String> split(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    static Optional<PublishedKind> find(String word) {
        return Stream.of(values()).filter(mode -> mode.word.equals(word)).findFirst();
    }

    static PublishedKind of(String word) throws PublishRefusal {
        String shown =
                word.substring(0, Math.min(word.length(), MAX_SHOWN_LENGTH)).replaceAll("\\p{Cc}", "?");
        return find(word)
                .orElseThrow(() -> PublishRefusal.badRequest((word.isEmpty()
                                ? "manifest.json does not specify the `appmode` field"
                                : "the `appmode` value " + shown + " is not supported")
                        + "; the supported values are: "
                        + Stream.of(values()).map(PublishedKind::word).collect(Collectors.joining(", "))));
    }

    /// Returns the value of `appmode` in a manifest.
    String word() {
        return word;
    }

    /// Returns whether this kind always needs the tool, regardless of the manifest.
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

    /// Returns the packages that this kind requires, whether or not the bundle lists them.
    List<String> packages(Tool tool) {
        if (tool == Tool.QUARTO) return List.of();
        if (this == QUARTO) return tool == Tool.R ? List.of("rmarkdown") : List.of("nbclient", "ipykernel", "pyyaml");
        if (this == NOTEBOOK && tool == Tool.R) return List.of("IRkernel");
        return needs(tool) ? packages : List.of();
    }

    Rendering rendering() {
        return rendering;
    }

    Serving serving() {
        return serving;
    }

    /// Returns whether sessions of this kind serve only static files. Such sessions need neither R nor Python, and
    /// run none of the publisher's code.
    boolean isStatic() {
        return serving.equals(Serving.PAGES);
    }

    /// Returns whether the entry point can be an object in a Python module instead of a file.
    boolean hasModuleEntry() {
        return defaultEntries.contains("app.py");
    }

    /// Returns file name patterns such as `*.Rmd`, most likely first. If the manifest names no main file, these
    /// patterns find it. They are case-insensitive.
    List<String> defaultEntries() {
        return defaultEntries;
    }
}
