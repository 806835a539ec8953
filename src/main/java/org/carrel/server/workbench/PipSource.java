package org.carrel.server.workbench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Installs the workbench into a virtual environment, from the index that pip's own configuration names.
/// @param lock a requirements file with hashes, whose header lists the versions of Python that it has wheels for
record PipSource(InstallHost host, PackageLock lock) implements WorkbenchSource {
    /// Debian has no `ensurepip` without this package.
    private static final List<String> VENV = List.of("python3-venv");
    /// Prints the version, whether the Python can create an environment, and the path that survives an upgrade.
    private static final String QUERY = "import importlib.util, os, sys; print('%d.%d' % sys.version_info[:2],"
            + " bool(importlib.util.find_spec('ensurepip')), os.path.realpath(sys.executable))";

    private record Python(String version, boolean hasPip, String program) {}

    @Override
    public String name() {
        return "pip";
    }

    @Override
    public boolean hasClient() throws InterruptedException {
        return findPython().filter(Python::hasPip).isPresent();
    }

    @Override
    public void install(Path prefix, Path scratch) throws IOException, InterruptedException {
        Python python = findOrInstallPython();
        host.output().accept("installing JupyterLab with pip, for Python " + python.version());
        Path requirements = Files.writeString(scratch.resolve("requirements.txt"), lock.text());
        Map<String, String> variables = Map.of("TMPDIR", scratch.toString());
        try {
            host.run(List.of(python.program(), "-I", "-m", "venv", prefix.toString()), variables);
            host.run(pipCommand(prefix, requirements), variables);
        } catch (IOException failed) {
            String message = String.valueOf(failed.getMessage());
            // pip reports an unreachable index as one that has no versions.
            boolean isUnreachable = message.contains("from versions: none");
            throw new IOException(
                    "pip failed: " + (isUnreachable ? "no index with the packages responded" : message), failed);
        }
    }

    private static List<String> pipCommand(Path prefix, Path requirements) {
        return List.of(
                prefix.resolve("bin/python").toString(),
                "-I",
                "-m",
                "pip",
                "install",
                "--quiet",
                "--require-hashes",
                // Building a source package would download and run tools that have no hashes.
                "--only-binary=:all:",
                "--no-deps",
                "--no-user",
                "--no-input",
                "--no-cache-dir",
                "--disable-pip-version-check",
                "--timeout=7",
                "--retries=1",
                "--requirement=" + requirements);
    }

    private Python findOrInstallPython() throws IOException, InterruptedException {
        Optional<Python> python = findPython();
        boolean hasNoPython = host.forSessions("python3").findAny().isEmpty();
        if ((hasNoPython || python.filter(it -> !it.hasPip()).isPresent())
                && host.packages().canInstall()) {
            host.output().accept("installing " + VENV.getFirst() + " with apt-get");
            if (host.packages().install(VENV) == 0) python = findPython();
        }
        if (python.isEmpty()) throw new IOException("pip needs Python " + String.join(" or ", lock.header("Python")));
        if (!python.get().hasPip()) throw new IOException("pip needs the package " + VENV.getFirst());
        return python.get();
    }

    /// Prefers a Python that can create an environment, and then the default Python.
    private Optional<Python> findPython() throws InterruptedException {
        List<String> versions = lock.header("Python");
        List<Path> programs = Stream.concat(
                        Stream.of("python3"), versions.reversed().stream().map(it -> "python" + it))
                .flatMap(host::forSessions)
                .distinct()
                .toList();
        Optional<Python> withoutPip = Optional.empty();
        for (Path program : programs) {
            Optional<Python> python = inspect(program).filter(it -> versions.contains(it.version()));
            if (python.filter(Python::hasPip).isPresent()) return python;
            if (withoutPip.isEmpty()) withoutPip = python;
        }
        return withoutPip;
    }

    private Optional<Python> inspect(Path program) throws InterruptedException {
        try {
            String[] fields = host.run(List.of(program.toString(), "-I", "-c", QUERY), Map.of())
                    .split(" ", 3);
            if (fields.length < 3) return Optional.empty();
            return Optional.of(new Python(fields[0], fields[1].equals("True"), fields[2]));
        } catch (IOException broken) {
            return Optional.empty();
        }
    }
}
