package org.carrel.config.detection;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Detects the framework and the entrypoint of a Python file from its source text, without running it.
record PythonSource(String text) {
    /// Maps imported modules to frameworks. Each framework is listed before the frameworks that it is built on.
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
        // These calls are more reliable than imports, because a notebook can import any framework and Gradio apps
        // import FastAPI.
        if (containsPattern("^app\\h*=\\h*marimo\\.App\\(")) return Optional.of(BundleKind.MARIMO);
        if (imports("gradio") && text.contains(".launch(") && application().isEmpty())
            return Optional.of(BundleKind.GRADIO);
        return FRAMEWORKS.stream()
                .filter(one -> imports(one.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /// Returns the entrypoint for the manifest, in the format that rsconnect-python uses.
    String entrypoint(Entrypoint entrypoint) {
        String module = entrypoint.file().replaceAll("(/__init__)?\\.py$", "").replace('/', '.');
        if (List.of(BundleKind.STREAMLIT, BundleKind.PANEL, BundleKind.BOKEH, BundleKind.MARIMO)
                .contains(entrypoint.mode())) return entrypoint.file();
        if (entrypoint.mode() == BundleKind.PYTHON_SHINY && entrypoint.object().isEmpty() && isShinyExpress())
            return "shiny.express.app:" + asIdentifier(entrypoint.file());
        return entrypoint
                .object()
                .or(this::application)
                .map(object -> module + ":" + object)
                .orElse(module);
    }

    /// Returns the name of the variable that holds the web application, such as `app` in `app = Flask(…)`. If the
    /// file creates several applications, the last one is chosen, because it mounts the earlier ones.
    private Optional<String> application() {
        return APPLICATION.matcher(text).results().map(it -> it.group(1)).reduce((_, later) -> later);
    }

    boolean importsFile(String file) {
        return imports(Pattern.quote(file.replaceAll("\\.py$", "")));
    }

    private boolean isShinyExpress() {
        return imports("shiny\\.express") || containsPattern("^from\\h+shiny\\h+import\\h.*\\bexpress\\b");
    }

    private boolean imports(String modules) {
        return containsPattern("^\\h*(?:from|import)\\h+(?:[\\w.]+\\h*,\\h*){0,9}(?:" + modules + ")\\b");
    }

    private boolean containsPattern(String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find();
    }

    /// Escapes a file name as Shiny Express does. For example, `app.py` becomes `app_2e_py`.
    private static String asIdentifier(String file) {
        return Pattern.compile("^[0-9]|[^A-Za-z0-9]")
                .matcher(file)
                .replaceAll(other -> "_" + Integer.toHexString(other.group().codePointAt(0)) + "_");
    }
}
