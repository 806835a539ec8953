package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// A program that runs or renders apps. A machine may have several versions of each tool.
enum Tool {
    R(
            "R",
            "r-base-core",
            List.of("R", "Rscript"),
            List.of("--no-echo", "--no-init-file", "-e", "writeLines(c(format(getRversion()), .libPaths()))")),
    PYTHON(
            "Python",
            "python3-pip",
            List.of("python3"),
            List.of(
                    "-Ic",
                    "import platform, site; print(platform.python_version(), *site.getsitepackages(), sep='\\n')")),
    QUARTO("Quarto", "", List.of("quarto"), List.of("--version"));

    private final String title;
    private final String debian;
    private final List<String> programs;
    private final List<String> versionArguments;

    Tool(String title, String debian, List<String> programs, List<String> versionArguments) {
        this.title = title;
        this.debian = debian;
        this.programs = programs;
        this.versionArguments = versionArguments;
    }

    /// Returns the tool's key in a release's runtime properties.
    String word() {
        return title.toLowerCase(Locale.ROOT);
    }

    /// Returns the directory under `/opt` that has one subdirectory per version, as in Posit's builds.
    String directory() {
        return this == R ? title : word();
    }

    /// Returns the tool's executables, with the main one first.
    List<String> programs() {
        return programs;
    }

    /// Returns the arguments that make the main executable print its version and its package directories, one per
    /// line.
    List<String> versionArguments() {
        return versionArguments;
    }

    /// Returns the error message for an unavailable version.
    /// @param installed the installed versions
    String missingVersionMessage(String wanted, List<DottedVersion> installed) {
        String place = "/opt/" + directory() + "/VERSION";
        if (installed.isEmpty())
            return title + " is not installed; ask an administrator to "
                    + (debian.isEmpty() ? "install it in " + place : "run: apt-get install " + debian);
        return "the app requires " + title + " " + wanted + ", but this server only has "
                + installed.stream().map(DottedVersion::text).distinct().collect(Collectors.joining(", "))
                + ". Change the app to use an installed version, or ask an"
                + " administrator to install the required version in " + place;
    }

    @Override
    public String toString() {
        return title;
    }
}
