package org.carrel.config.detection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What kind of app a directory holds, and where it begins, told from its files. Where several files could be the
/// beginning and none has a usual name, the publisher is asked.
/// @param file   its path
/// @param object that a Python server is to run, where the publisher named one
record Entrypoint(BundleKind mode, String file, Optional<String> object) {
    private static final String PLUMBER = "(plumber|entrypoint)\\.r";
    private static final String SHINY = "(app|server)\\.r";
    private static final String DOCUMENT = ".*\\.[rq]md";
    private static final String PYTHON = ".*\\.py";
    private static final String NOTEBOOK = ".*\\.ipynb";
    private static final String PAGE = ".*\\.html?";
    private static final String QUARTO_PROJECT = "_quarto\\.ya?ml";
    /// the first that some file at the top has, and that is an app, decides
    private static final List<String> IN_ORDER =
            List.of(PLUMBER, "app\\.r", PYTHON, DOCUMENT, SHINY, NOTEBOOK, PAGE, QUARTO_PROJECT);

    /// Where Python projects keep their main file if it is not in the top-level directory.
    static final List<String> NESTED_MAIN_FILES = List.of(
            "app/main.py", "app/app.py", "app/__init__.py", "src/app.py", "src/main.py", "src/streamlit_app.py");

    private static final int MAX_COMPARED_MODULES = 30;
    private static final List<String> USUAL_NAMES =
            List.of("entrypoint", "index", "app", "main", "streamlit_app", "api", "application", "home");
    private static final Pattern WIDGETS = Pattern.compile("(?:import|from) (?:ipywidgets|ipyvuetify|bqplot)\\b");
    private static final Pattern FRONT_MATTER = Pattern.compile("(?s)\\A\\s*---\\h*\\R(.*?)\\R(?:---|\\.\\.\\.)");
    private static final Pattern SHINY_RUNTIME =
            Pattern.compile("(?m)^(?:runtime:|server:(?:\\s+type:)?)\\h*[\"']?shiny");

    /// @param kind  as the publisher said it
    /// @param named likewise: a file, or `module:object`
    static Entrypoint of(AppFiles files, Optional<BundleKind> kind, Optional<String> named)
            throws IOException, UnpublishableException {
        Optional<String> object = named.filter(it -> it.matches("[^:]+:\\w+")).map(it -> it.split(":")[1]);
        String file = named.isPresent() ? existing(files, named.get()) : found(files, kind);
        BundleKind mode = kind.isPresent()
                ? kind.get()
                : modeOf(files, file)
                        .orElseThrow(() -> new UnpublishableException(
                                "Could not detect the kind of app from " + file + ". Specify the kind with --kind."));
        if (mode != BundleKind.STATIC && !file.matches("(?i)" + namesOf(mode)))
            throw new UnpublishableException("The main file of a " + mode.word() + " app cannot be " + file
                    + (mode == BundleKind.SHINY
                            ? ". The app needs an app.R or server.R file in its top-level directory."
                            : ". Specify a different --kind or --entrypoint."));
        return new Entrypoint(mode, file, object);
    }

    /// @param named a file, a module or `module:object`
    static Stream<String> possibleFiles(String named) {
        String path = named.replaceAll("^\\./|:\\w+$", "");
        return Stream.of(path, path.replace('.', '/') + ".py", path.replace('.', '/') + "/__init__.py");
    }

    static boolean hasUsualName(String file) {
        return USUAL_NAMES.contains(
                file.substring(0, Math.max(0, file.lastIndexOf('.'))).toLowerCase(Locale.ROOT));
    }

    private static String existing(AppFiles files, String named) throws UnpublishableException {
        return possibleFiles(named)
                .filter(files::has)
                .findFirst()
                .orElseThrow(() -> new UnpublishableException("--entrypoint " + named
                        + " is not one of the app's files. Specify a path relative to the app's directory."));
    }

    private static String found(AppFiles files, Optional<BundleKind> kind) throws IOException, UnpublishableException {
        List<String> candidates = candidates(files, kind);
        if (!candidates.isEmpty()) return oneOf(files, candidates);
        List<String> scripts = files.atTop(PYTHON);
        String reason = kind.isEmpty() && !scripts.isEmpty()
                ? scripts.getFirst() + " does not import a web framework that Carrel recognizes."
                : "The top-level directory must contain an app.R, server.R, plumber.R, .Rmd, .qmd, .ipynb, .html or"
                        + " .py file.";
        throw new UnpublishableException("No " + kind.map(it -> it.word() + " ").orElse("") + "app found in "
                + files.file("") + ". " + reason + " To choose the main file, specify --entrypoint and --kind.");
    }

    /// The files that could be the main file.
    static List<String> candidates(AppFiles files, Optional<BundleKind> kind) throws IOException {
        for (String names : kind.map(it -> List.of(namesOf(it))).orElse(IN_ORDER)) {
            List<String> all = files.atTop(names);
            List<String> fitting = fitting(files, all, kind);
            // a server.R beside a document that is only rendered is the app
            if (kind.isEmpty() && names.equals(DOCUMENT) && isShinyWithNotes(files, fitting)) continue;
            if (!fitting.isEmpty()) return fitting;
            if (kind.isPresent() && !all.isEmpty()) return all;
        }
        List<String> nested =
                fitting(files, NESTED_MAIN_FILES.stream().filter(files::has).toList(), kind);
        if (!nested.isEmpty()) return List.of(nested.getFirst());
        // Flask's tutorial creates the app in a package that is named after the project.
        if (kind.orElse(BundleKind.FLASK) != BundleKind.FLASK) return List.of();
        return fitting(
                files,
                files.sizes().keySet().stream()
                        .filter(path -> path.matches("\\w+/__init__\\.py"))
                        .toList(),
                Optional.of(BundleKind.FLASK));
    }

    private static List<String> fitting(AppFiles files, List<String> paths, Optional<BundleKind> kind)
            throws IOException {
        List<String> fitting = new ArrayList<>();
        for (String file : paths) {
            Optional<BundleKind> mode = modeOf(files, file);
            if (kind.isPresent() ? mode.equals(kind) : mode.isPresent()) fitting.add(file);
        }
        if (fitting.size() > 1) fitting.removeIf(file -> file.matches(QUARTO_PROJECT));
        return fitting;
    }

    private static boolean isShinyWithNotes(AppFiles files, List<String> documents) throws IOException {
        for (String document : documents) if (hasShinyRuntime(files, document)) return false;
        return !files.atTop(SHINY).isEmpty();
    }

    private static String oneOf(AppFiles files, List<String> candidates) throws IOException, UnpublishableException {
        if (candidates.size() == 1) return candidates.getFirst();
        for (String usual : USUAL_NAMES)
            for (String file : candidates) if (file.matches("(?i)" + usual + "\\.\\w+")) return file;
        List<String> notImported = new ArrayList<>(candidates);
        if (candidates.size() <= MAX_COMPARED_MODULES && candidates.getFirst().matches(PYTHON))
            for (String file : candidates) notImported.removeIf(new PythonSource(files.beginningOf(file))::importsFile);
        if (notImported.size() == 1) return notImported.getFirst();
        throw new UnpublishableException("The app's main file could be " + candidates.get(0) + " or "
                + candidates.get(1) + ". Choose one with --entrypoint.");
    }

    private static String namesOf(BundleKind mode) {
        return switch (mode) {
            case SHINY -> SHINY;
            case PLUMBER -> ".*\\.r";
            case RMD, RMD_SHINY -> ".*\\.rmd";
            case QUARTO, QUARTO_SHINY -> ".*\\.([rq]md|ipynb|md)|" + QUARTO_PROJECT;
            case NOTEBOOK, VOILA -> NOTEBOOK;
            case STATIC -> PAGE;
            case PYTHON_SHINY, STREAMLIT, DASH, FASTAPI, FLASK, GRADIO, PANEL, BOKEH, MARIMO -> PYTHON;
        };
    }

    private static Optional<BundleKind> modeOf(AppFiles files, String file) throws IOException {
        if (file.matches("(?i)" + PLUMBER)) return Optional.of(BundleKind.PLUMBER);
        if (file.matches("(?i)" + SHINY)) return Optional.of(BundleKind.SHINY);
        if (file.matches("(?i)" + PYTHON)) return new PythonSource(files.beginningOf(file)).framework();
        if (file.matches("(?i)" + NOTEBOOK))
            return Optional.of(
                    WIDGETS.matcher(files.beginningOf(file)).find() ? BundleKind.VOILA : BundleKind.NOTEBOOK);
        if (file.matches(QUARTO_PROJECT)) return Optional.of(BundleKind.QUARTO);
        if (file.matches("(?i)" + PAGE)) return Optional.of(BundleKind.STATIC);
        if (!file.matches("(?i)" + DOCUMENT)) return Optional.empty();
        boolean isQuarto =
                file.matches("(?i).*\\.qmd") || !files.atTop(QUARTO_PROJECT).isEmpty();
        if (hasShinyRuntime(files, file)) return Optional.of(isQuarto ? BundleKind.QUARTO_SHINY : BundleKind.RMD_SHINY);
        return Optional.of(isQuarto ? BundleKind.QUARTO : BundleKind.RMD);
    }

    private static boolean hasShinyRuntime(AppFiles files, String document) throws IOException {
        return FRONT_MATTER
                .matcher(files.beginningOf(document))
                .results()
                .anyMatch(head -> SHINY_RUNTIME.matcher(head.group(1)).find());
    }
}
