package org.carrel.config.detection;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Recognizes the files in which conda, Binder and other tools list packages. Carrel does not read these files, so it
/// says what to use instead. Source: repo2docker, "Configuration Files".
public final class UnreadPackageFiles {
    private static final String CONDA = "List Python packages in requirements.txt (in the conda environment, run"
            + " `pip list --format=freeze > requirements.txt`), and R packages in renv.lock.";
    private static final String R_SCRIPT = "List R packages in renv.lock: install them, and run `renv::snapshot()`.";
    private static final String PIP = "To keep its versions, export them to requirements.txt.";

    private static final Map<String, String> ADVICE = Map.of(
            "environment.yml", CONDA,
            "environment.yaml", CONDA,
            "install.R", R_SCRIPT,
            "Pipfile", PIP,
            "Pipfile.lock", PIP,
            "poetry.lock", PIP,
            "uv.lock", PIP,
            "apt.txt", "Ask an administrator to install these system packages.",
            "runtime.txt", "To require a version of R or Python, use manifest.json.",
            "postBuild", "Run the script yourself, and publish the files that it creates.");

    private static final List<String> BINDER_FOLDERS = List.of("binder/", ".binder/");
    private static final Pattern CONDA_CONTENT = Pattern.compile("(?m)^(dependencies:|@EXPLICIT)");
    private static final Pattern R_CONTENT = Pattern.compile("(?m)^install\\.packages\\(");

    private UnreadPackageFiles() {}

    /// Returns a message for each such file in an app.
    /// @param isPresent tests a path within the app
    public static List<String> in(Predicate<String> isPresent) {
        Map<String, String> byPath = new HashMap<>(ADVICE);
        for (String folder : BINDER_FOLDERS) {
            ADVICE.forEach((name, advice) -> byPath.put(folder + name, advice));
            byPath.put(folder + "requirements.txt", "Copy the file to the app's top-level directory.");
        }
        return byPath.entrySet().stream()
                .filter(file -> isPresent.test(file.getKey()))
                .map(file -> message(file.getKey(), file.getValue()))
                .sorted()
                .toList();
    }

    public static Optional<String> byName(String name) {
        return in(name::equals).stream().findFirst();
    }

    /// Recognizes a file that was uploaded in place of a `requirements.txt` or a `renv.lock`.
    public static Optional<String> byContent(String text) {
        if (CONDA_CONTENT.matcher(text).find()) return Optional.of(message("conda's files", CONDA));
        return R_CONTENT.matcher(text).find() ? byName("install.R") : Optional.empty();
    }

    private static String message(String file, String advice) {
        return "Carrel does not read " + file + ". " + advice;
    }
}
