package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;

/// Tells an administrator how to install missing R or Python packages. A Debian package is named only if apt knows it.
/// @param debianPackages the names of the R and Python packages in apt's lists
record InstallAdvice(Set<String> debianPackages) {
    private static final Duration APT_TIMEOUT = Duration.ofSeconds(15);
    private static final List<String> PIP = List.of("pip");
    /// Matches the directory of an app that `carrel apply` has distributed.
    private static final Pattern REVISION_COPY = Pattern.compile("/revisions/(trees|apps)/[0-9a-f]{64}(/|$)");
    /// The names on PyPI of common packages that are imported under another name.
    private static final Map<String, String> DISTRIBUTIONS = Map.of(
            "sklearn",
            "scikit-learn",
            "skimage",
            "scikit-image",
            "PIL",
            "pillow",
            "yaml",
            "pyyaml",
            "cv2",
            "opencv-python",
            "bs4",
            "beautifulsoup4",
            "dotenv",
            "python-dotenv",
            "dateutil",
            "python-dateutil");

    /// Holds the advice lazily, so that apt is queried only once, when a package is first missing.
    private static final class ThisMachine {
        static final InstallAdvice ADVICE = new InstallAdvice(askApt());
    }

    static InstallAdvice ofThisMachine() {
        return ThisMachine.ADVICE;
    }

    private static Set<String> askApt() {
        Set<String> names = new HashSet<>();
        try {
            ChildProgram.of(List.of("apt-cache", "pkgnames")).streamLines(APT_TIMEOUT, name -> {
                if (name.startsWith("r-") || name.startsWith("python3-")) names.add(name);
            });
        } catch (IOException _) {
            // The advice also works without the names of Debian's packages.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Set.copyOf(names);
    }

    /// Returns installation advice that completes the sentence "ask an administrator to …".
    String instruction(InstalledTool tool, List<String> packages) {
        List<String> others = withoutDebianPackage(tool, packages);
        if (others.isEmpty()) return "run: " + aptCommand(tool, packages);
        return "install " + String.join(", ", others) + " for " + tool.program()
                + (others.size() == packages.size() ? "" : ", and run: " + aptCommand(tool, packages));
    }

    /// Returns a shell command that installs the missing packages for an app that runs from a directory.
    String command(InstalledTool tool, List<String> packages, BundleFiles app) {
        if (withoutDebianPackage(tool, packages).isEmpty()) return aptCommand(tool, packages);
        if (tool.tool() == Tool.R)
            return quoted(tool.program()) + " -e 'install.packages(c(\"" + String.join("\", \"", packages) + "\"))'";
        // pip refuses to change the system's Python (PEP 668).
        boolean lacksPip =
                !tool.missing(PIP).isEmpty() && withoutDebianPackage(tool, PIP).isEmpty();
        String prefix = lacksPip ? aptCommand(tool, PIP) + " && " : "";
        if (!REVISION_COPY.matcher(app.root().toString()).find())
            return prefix + "cd " + quoted(app.root()) + " && " + pipCommand(tool, ".venv", packages)
                    + (app.has("requirements.txt") ? " -r requirements.txt" : "");
        // The next revision replaces the copy. Also, Carrel's user can change it, so root must not run Python in it.
        String environment = "/opt/venvs/python-" + tool.version().text();
        return prefix + pipCommand(tool, environment, packages)
                + " # Do this on every node, with all packages of the app. Then set `env: {PATH: \"" + environment
                + "/bin:" + String.join(":", MachineTools.PATH) + "\"}` for the app, and run `carrel apply`";
    }

    private static String pipCommand(InstalledTool python, String environment, List<String> packages) {
        return quoted(python.program()) + " -m venv --system-site-packages --without-pip " + environment + " && "
                + environment + "/bin/python3 -m pip install "
                + packages.stream()
                        .map(name -> DISTRIBUTIONS.getOrDefault(name, name))
                        .collect(Collectors.joining(" "));
    }

    static String quoted(Path path) {
        String text = path.toString();
        return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private List<String> withoutDebianPackage(InstalledTool tool, List<String> packages) {
        return packages.stream()
                .filter(name -> debianPackage(tool, name).isEmpty())
                .toList();
    }

    private String aptCommand(InstalledTool tool, List<String> packages) {
        return packages.stream()
                .flatMap(name -> debianPackage(tool, name).stream())
                .collect(Collectors.joining(" ", "apt-get install ", ""));
    }

    private Optional<String> debianPackage(InstalledTool tool, String name) {
        // Other installations of R and Python do not see Debian's packages.
        if (!tool.program().startsWith("/usr/bin")) return Optional.empty();
        String suffix = name.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^python-", "");
        return (tool.tool() == Tool.R ? Stream.of("r-cran-", "r-bioc-") : Stream.of("python3-"))
                .map(prefix -> prefix + suffix)
                .filter(debianPackages::contains)
                .findFirst();
    }
}
