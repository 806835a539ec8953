package org.carrel.session.kind;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.domain.app.App;

/// Describes the settings files that editors load only with `sessions.editor-settings` (docs/adr/0147).
public final class EditorSettings {
    /// With the value `1`, the editors' scripts load the files.
    public static final String VARIABLE = "CARREL_EDITOR_SETTINGS";

    private static final List<String> JUPYTER_FILES = List.of(
            "jupyter_server_config.py",
            "jupyter_server_config.json",
            "jupyter_notebook_config.py",
            "jupyter_notebook_config.json");

    private EditorSettings() {}

    /// Returns the places on this machine where an administrator may have such a file for the app.
    public static List<Path> sharedFiles(App app) {
        if (!AppLocation.usesLocalPrograms(app)) return List.of();
        if (app.kind().equals(VsCodeDriver.ID)) return paths(app, "CODE_SERVER_CONFIG");
        if (!app.kind().equals(JupyterDriver.ID)) return List.of();
        // `jupyter --paths` prints these directories.
        List<Path> directories = new ArrayList<>(List.of(Path.of("/etc/jupyter"), Path.of("/usr/local/etc/jupyter")));
        Path program = Path.of(new JupyterDriver().command(app).getFirst());
        for (Path prefix : JupyterPackages.prefixes(program)) directories.add(prefix.resolve("etc/jupyter"));
        directories.addAll(paths(app, "JUPYTER_CONFIG_DIR"));
        directories.addAll(paths(app, "JUPYTER_CONFIG_PATH"));
        return directories.stream()
                .flatMap(directory -> JUPYTER_FILES.stream().map(directory::resolve))
                .toList();
    }

    private static List<Path> paths(App app, String variable) {
        return Stream.of(app.environment().getOrDefault(variable, "").split(":", -1))
                .filter(path -> path.startsWith("/"))
                .map(Path::of)
                .toList();
    }
}
