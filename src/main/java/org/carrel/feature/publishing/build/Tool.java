package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// What apps are run or rendered with, of which a machine may have several versions.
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
    private final List<String> question;

    Tool(String title, String debian, List<String> programs, List<String> question) {
        this.title = title;
        this.debian = debian;
        this.programs = programs;
        this.question = question;
    }

    /// in a release's runtime
    String word() {
        return title.toLowerCase(Locale.ROOT);
    }

    /// below `/opt`, where each version has a directory, as Posit's builds lie
    String directory() {
        return this == R ? title : word();
    }

    /// the main one first
    List<String> programs() {
        return programs;
    }

    /// Words for its main program, which then prints its version, and where its packages lie, a line each.
    List<String> question() {
        return question;
    }

    /// @param there versions
    String lacking(String wanted, List<Dotted> there) {
        String place = "/opt/" + directory() + "/VERSION";
        if (there.isEmpty())
            return title + " is not installed; ask an administrator to "
                    + (debian.isEmpty() ? "install it in " + place : "run: apt-get install " + debian);
        return "the app requires " + title + " " + wanted + ", but this server only has "
                + there.stream().map(Dotted::text).distinct().collect(Collectors.joining(", "))
                + ". Change the app to use an installed version, or ask an"
                + " administrator to install the required version in " + place;
    }

    @Override
    public String toString() {
        return title;
    }
}
