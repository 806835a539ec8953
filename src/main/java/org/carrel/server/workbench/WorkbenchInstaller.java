package org.carrel.server.workbench;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.server.host.InstallProgress;
import org.carrel.session.kind.JupyterDriver;

/// Gives the machine a Jupyter. It uses the first of these that works: a JupyterLab that is installed already, the
/// workbench from conda-forge, the workbench from pip, and the distribution's notebook.
public final class WorkbenchInstaller {
    /// The terminal of Debian 12's notebook needs node-xterm; see terminal.py.
    static final List<String> NOTEBOOK = List.of("jupyter-notebook", "python3-ipykernel", "python3-pip", "node-xterm");

    /// Loads the server, the Python kernel and the terminal, and with them their compiled libraries.
    private static final String CHECK = "import jupyterlab.labapp, ipykernel.kernelapp, terminado";

    /// These files would turn the port proxy on everywhere. A session turns it on where it is safe (previews.py).
    private static final List<String> PROXY_SWITCHES = List.of(
            "etc/jupyter/jupyter_server_config.d/jupyter-server-proxy.json",
            "etc/jupyter/jupyter_notebook_config.d/jupyter-server-proxy.json");

    private final InstallHost host;
    private final Workbench workbench;
    private final List<WorkbenchSource> sources;

    public WorkbenchInstaller(InstallHost host, Workbench workbench) {
        this(host, workbench, bundledSources(host));
    }

    WorkbenchInstaller(InstallHost host, Workbench workbench, List<WorkbenchSource> sources) {
        this.host = host;
        this.workbench = workbench;
        this.sources = sources;
    }

    private static List<WorkbenchSource> bundledSources(InstallHost host) {
        return Stream.<WorkbenchSource>concat(
                        PackageLock.bundled("conda").stream().map(lock -> new CondaSource(host, lock)),
                        PackageLock.bundled("pip").stream().map(lock -> new PipSource(host, lock)))
                .toList();
    }

    /// Returns the program of the workbench, or else of another JupyterLab that sessions can run.
    public Optional<Path> findLab() {
        if (workbench.isInstalled()) return Optional.of(workbench.lab());
        return host.forSessions("jupyter-lab", JupyterDriver.DIRECTORIES)
                .filter(JupyterDriver::isUsableLab)
                .findFirst();
    }

    /// Returns the `command` with which an app gets that JupyterLab. It is empty if Carrel's own search is enough.
    public List<String> command() {
        return findLab().stream()
                .filter(lab -> !JupyterDriver.DIRECTORIES.contains(String.valueOf(lab.getParent())))
                .map(Path::toString)
                .toList();
    }

    /// Returns whether the machine has a Jupyter, or can get one without a system package.
    public boolean worksWithoutApt() throws InterruptedException {
        if (findLab().or(this::findNotebook).isPresent()) return true;
        for (WorkbenchSource source : sources) if (source.hasClient()) return true;
        return false;
    }

    /// Returns the Python that runs the Jupyter of a new app.
    public Optional<Path> findPython() throws IOException {
        Optional<Path> jupyter = findLab().or(this::findNotebook);
        if (jupyter.isEmpty()) return Optional.empty();
        return Optional.of(jupyter.get().toRealPath().resolveSibling("python3"))
                .filter(Files::isExecutable)
                .or(() -> host.forSessions("python3").findFirst());
    }

    private Optional<Path> findNotebook() {
        return host.forSessions("jupyter-notebook", JupyterDriver.DIRECTORIES).findFirst();
    }

    /// Installs JupyterLab if it is missing, or updates the workbench to the packages that this Carrel pins. The
    /// installed workbench keeps working if this method fails or is interrupted.
    /// @throws IOException if the update failed, or if the machine is left without any Jupyter
    public void installOrUpdate() throws IOException, InterruptedException {
        if (!workbench.isInstalled() && findLab().isPresent()) {
            host.output().accept("using the JupyterLab in " + findLab().orElseThrow());
            return;
        }
        List<String> failures = new ArrayList<>();
        try (Closeable _ = workbench.lock();
                Loop _ = InstallProgress.show("JupyterLab", host.output())) {
            // The installation that an update replaces stays until the next run, for sessions that are just starting.
            workbench.removeUnused();
            if (isUpToDate()) {
                host.output().accept("JupyterLab in " + workbench.directory() + " is up to date");
                return;
            }
            Optional<String> earlier = workbench.sourceName();
            for (WorkbenchSource source : sources) {
                // Another source has another Python, which would not find the users' personal packages.
                if (earlier.isPresent() && !earlier.get().equals(source.name())) continue;
                try {
                    installFrom(source);
                    host.output().accept("JupyterLab is installed in " + workbench.directory());
                    return;
                } catch (IOException failed) {
                    failures.add(String.valueOf(failed.getMessage()));
                }
            }
        }
        String reasons =
                sources.isEmpty() ? "Carrel has no list of packages for this processor" : String.join("; ", failures);
        if (workbench.isInstalled())
            throw new IOException("could not update JupyterLab, so the installed version stays in use: " + reasons);
        useNotebook("could not install JupyterLab: " + reasons);
    }

    private boolean isUpToDate() throws IOException {
        Optional<String> installed = workbench.digest();
        return sources.stream()
                .anyMatch(it -> installed.equals(Optional.of(it.lock().digest())));
    }

    private void installFrom(WorkbenchSource source) throws IOException, InterruptedException {
        Path draft = workbench.createDraft();
        try {
            Path prefix = draft.resolve("env");
            Path scratch = Files.createDirectory(draft.resolve("scratch"));
            source.install(prefix, scratch);
            PrivateDirectory.remove(scratch);
            host.run(List.of(prefix.resolve("bin/python").toString(), "-I", "-c", CHECK), Map.of());
            new RKernel(host).addTo(prefix);
            for (String file : PROXY_SWITCHES) Files.deleteIfExists(prefix.resolve(file));
            workbench.activate(prefix, source);
        } catch (IOException failed) {
            if (!workbench.isCurrent(draft)) workbench.remove(draft);
            throw failed;
        }
    }

    private void useNotebook(String failure) throws IOException, InterruptedException {
        boolean hasNotebook = findNotebook().isPresent();
        if (!hasNotebook && !host.packages().canInstall()) throw new IOException(failure);
        host.output().accept(failure);
        if (hasNotebook) {
            host.output().accept("using the Jupyter Notebook that is installed");
            return;
        }
        host.output().accept("installing the distribution's Jupyter Notebook instead");
        int status = host.packages().install(NOTEBOOK);
        if (status != 0)
            throw new IOException("could not install Jupyter Notebook: apt-get failed with exit status " + status);
    }
}
