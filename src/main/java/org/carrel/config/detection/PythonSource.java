package org.carrel.config.detection;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// What the text of a Python file tells without running it.
record PythonSource(String text) {
    /// by the module that is imported; those that are built on others stand before them
    private static final List<Map.Entry<String, BundleKind>> FRAMEWORKS = List.of(
            Map.entry("shiny", BundleKind.PYTHON_SHINY),
            Map.entry("streamlit", BundleKind.STREAMLIT),
            Map.entry("dash", BundleKind.DASH),
            Map.entry("fastapi|starlette|quart|litestar", BundleKind.FASTAPI),
            Map.entry("flask|bottle", BundleKind.FLASK),
            Map.entry("gradio", BundleKind.GRADIO),
            Map.entry("panel", BundleKind.PANEL),
            Map.entry("bokeh", BundleKind.BOKEH));

    private static final Pattern APPLICATION = Pattern.compile("(?m)^(\\w+)\\h*(?::[^=\\n]+)?=\\h*(?:\\w+\\.)?"
            + "(?:App|Dash|FastAPI|Starlette|Quart|Litestar|Flask|Bottle)\\(");

    Optional<BundleKind> framework() {
        // These calls say more than the imports: a notebook can import any framework, and Gradio apps import FastAPI.
        if (finds("^app\\h*=\\h*marimo\\.App\\(")) return Optional.of(BundleKind.MARIMO);
        if (imports("gradio") && text.contains(".launch(") && application().isEmpty())
            return Optional.of(BundleKind.GRADIO);
        return FRAMEWORKS.stream()
                .filter(one -> imports(one.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /// What a manifest says a server is to run, as rsconnect-python writes it.
    String entrypoint(Entrypoint start) {
        String module = start.file().replaceAll("(/__init__)?\\.py$", "").replace('/', '.');
        if (List.of(BundleKind.STREAMLIT, BundleKind.PANEL, BundleKind.BOKEH, BundleKind.MARIMO)
                .contains(start.mode())) return start.file();
        if (start.mode() == BundleKind.PYTHON_SHINY && start.object().isEmpty() && isShinyExpress())
            return "shiny.express.app:" + asIdentifier(start.file());
        return start.object()
                .or(this::application)
                .map(object -> module + ":" + object)
                .orElse(module);
    }

    /// The last one that is made: it has the others mounted in it.
    private Optional<String> application() {
        return APPLICATION.matcher(text).results().map(it -> it.group(1)).reduce((_, later) -> later);
    }

    boolean importsFile(String file) {
        return imports(Pattern.quote(file.replaceAll("\\.py$", "")));
    }

    private boolean isShinyExpress() {
        return imports("shiny\\.express") || finds("^from\\h+shiny\\h+import\\h.*\\bexpress\\b");
    }

    private boolean imports(String modules) {
        return finds("^\\h*(?:from|import)\\h+(?:[\\w.]+\\h*,\\h*){0,9}(?:" + modules + ")\\b");
    }

    private boolean finds(String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find();
    }

    /// `app.py` is `app_2e_py` to Shiny Express.
    private static String asIdentifier(String file) {
        return Pattern.compile("^[0-9]|[^A-Za-z0-9]")
                .matcher(file)
                .replaceAll(other -> "_" + Integer.toHexString(other.group().codePointAt(0)) + "_");
    }
}
