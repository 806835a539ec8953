package org.carrel.config.detection;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;

/// The kinds of apps that can be published, by the word of `--kind` and by that of a manifest.
public enum BundleKind {
    SHINY("shiny", "shiny", Language.R),
    PLUMBER("plumber", "api", Language.R),
    RMD("rmd", "rmd-static", Language.R),
    RMD_SHINY("rmd-shiny", "rmd-shiny", Language.R),
    QUARTO("quarto", "quarto-static", Language.EITHER),
    QUARTO_SHINY("quarto-shiny", "quarto-shiny", Language.EITHER),
    NOTEBOOK("notebook", "jupyter-static", Language.PYTHON),
    VOILA("voila", "jupyter-voila", Language.PYTHON),
    STATIC("static", "static", Language.NONE),
    PYTHON_SHINY("python-shiny", "python-shiny", Language.PYTHON),
    STREAMLIT("streamlit", "python-streamlit", Language.PYTHON),
    DASH("dash", "python-dash", Language.PYTHON),
    FASTAPI("fastapi", "python-fastapi", Language.PYTHON),
    FLASK("flask", "python-api", Language.PYTHON),
    GRADIO("gradio", "python-gradio", Language.PYTHON),
    PANEL("panel", "python-panel", Language.PYTHON),
    BOKEH("bokeh", "python-bokeh", Language.PYTHON),
    MARIMO("marimo", "python-marimo", Language.PYTHON);

    private enum Language {
        R,
        PYTHON,
        EITHER,
        NONE
    }

    private final String word;
    private final String inManifest;
    private final Language language;

    BundleKind(String word, String inManifest, Language language) {
        this.word = word;
        this.inManifest = inManifest;
        this.language = language;
    }

    /// for the help
    public static final class Words implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Arrays.stream(values()).map(BundleKind::word).iterator();
        }
    }

    /// @param word of `--kind`, or of a manifest
    public static Optional<BundleKind> named(String word) {
        return Arrays.stream(values())
                .filter(mode -> mode.word.equals(word) || mode.inManifest.equals(word))
                .findFirst();
    }

    /// The word of `--kind` for that of a manifest; one that only a newer server knows stays as it is.
    public static String wordFor(String inManifest) {
        return named(inManifest).map(BundleKind::word).orElse(inManifest);
    }

    String word() {
        return word;
    }

    String inManifest() {
        return inManifest;
    }

    boolean mayUseR() {
        return language == Language.R || language == Language.EITHER;
    }

    boolean mayUsePython() {
        return language == Language.PYTHON || language == Language.EITHER;
    }

    boolean needsPython() {
        return language == Language.PYTHON;
    }
}
