package org.carrel.e2e.editors;

import java.nio.file.Path;

/// The same few lines in each language of an editor's console. They use only double quotes, so a shell can quote them.
enum Language {
    R,
    PYTHON;

    String write(String file, String expression) {
        return (this == R
                        ? "cat(try(%2$s), \"\\n\", file = \"%1$s\")"
                        : "print(%2$s, file=open(\"%1$s\", \"w\"), flush=True)")
                .formatted(file, expression);
    }

    String variable(String name) {
        return (this == R ? "Sys.getenv(\"%s\")" : "__import__(\"os\").getenv(\"%s\", \"\")").formatted(name);
    }

    /// Returns the value that each of the `TinyPackages` has.
    String packageValue(String name) {
        return (this == R ? "%s::built" : "__import__(\"%s\").built").formatted(name);
    }

    /// Returns a shell command.
    String install(String name) {
        return (this == R
                        ? "Rscript -e 'install.packages(\"%s\", repos = \"file://%s\")'"
                        : "pip install %s --no-index --find-links %s")
                .formatted(name, ClassServer.REPOSITORY);
    }

    /// Waits without using the CPU.
    String waitFor(Path file) {
        return (this == R
                        ? "while (!file.exists(\"%s\")) Sys.sleep(1)"
                        : "while not __import__(\"os\").path.exists(\"%s\"): __import__(\"time\").sleep(1)")
                .formatted(file);
    }

    String allocateFourGigabytes() {
        return this == R ? "large <- rep(1.5, 5e8)" : "large = b\"x\" * 4_000_000_000";
    }
}
