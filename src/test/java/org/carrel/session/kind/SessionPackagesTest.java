package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.session.kind.ScriptSession.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.Author;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the real R and Python through the script that starts a session.
class SessionPackagesTest {
    private static final String PYTHON_PACKAGES = """
    version=$(python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
    own=$(python3 -m site --user-site) shared=$CARREL_PYTHON_ENVIRONMENT/python-$version/_python
    mkdir -p "$shared"
    origin() { "$1" -c "import $2; print(getattr($2, 'origin', 'machine'))" 2>/dev/null || echo missing; }
    """;
    private final KindDriver driver = new JupyterDriver();

    @TempDir(factory = OnRootFileSystem.class)
    private Path directory;

    private List<String> run(String script, Map<String, String> variables) throws Exception {
        return new ScriptSession(directory, Author.UNKNOWN).run(script, variables);
    }

    private KindDriver.Plan wrap(KindDriver.Plan plan, KindDriver kind) {
        var site = new KindDriver.Site(
                KindContract.ID, directory.toString(), new Endpoint.Unix("/s"), "/", KindContract.SECRET);
        return SessionPackages.wrap(plan, kind, KindContract.app(kind, Optional.empty(), List.of()), site);
    }

    @Test
    void sessions_without_a_home_or_without_a_command_start_as_before() {
        assertThat(wrap(plan(List.of("R")), new ShinyDriver(true))).isEqualTo(plan(List.of("R")));
        assertThat(wrap(plan(List.of()), driver)).isEqualTo(plan(List.of()));
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void only_the_jupyter_server_prefers_the_packages_of_the_machine() throws Exception {
        assertThat(run(PYTHON_PACKAGES + """
    echo 'origin = "app"' >"$shared/traitlets.py"
    origin python3 traitlets
    echo 'origin = "user"' | tee "$own/extension.py" >"$own/traitlets.py"
    origin python3 traitlets
    export CARREL_JUPYTER_SERVER=1
    origin python3 traitlets
    origin python3 extension
    """, Map.of())).containsExactly("app", "user", "machine", "user");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void jupyterlab_runs_yarn_only_if_the_user_can_rebuild_it() throws Exception {
        assertThat(run(PYTHON_PACKAGES + """
    mkdir jupyterlab
    touch jupyterlab/__init__.py jupyterlab/other.py
    echo 'def _yarn_config(log): return "yarn"' >jupyterlab/commands.py
    echo 'def get_app_dir(): return "lab"' >>jupyterlab/commands.py
    code='from jupyterlab import commands, other; print(commands._yarn_config(None) == "yarn")'
    python3 -c "$code"
    mkdir lab
    python3 -c "$code"
    """, Map.of("CARREL_JUPYTER_SERVER", "1")))
                .containsExactly("False", "True");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void only_the_jupyter_server_defers_the_slow_import() throws Exception {
        assertThat(run(PYTHON_PACKAGES + """
    echo 'print("loaded"); is_valid_syntax = max; origin = "app"' >"$shared/rfc3987_syntax.py"
    code='from rfc3987_syntax import is_valid_syntax as check; print("started"); print(check(1, 2))'
    python3 -c "$code" | xargs
    export CARREL_JUPYTER_SERVER=1
    python3 -c "$code" | xargs
    origin python3 rfc3987_syntax | xargs
    """, Map.of()))
                .containsExactly("loaded started 2", "started loaded 2", "loaded app");
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void jupyter_looks_for_language_servers_only_if_an_extension_uses_them() throws Exception {
        Path functions = Path.of("src/main/resources/session/kind/jupyter/startup.py");
        assertThat(run("""
    extension=$HOME/.local/share/jupyter/labextensions/@course/hints
    mkdir -p "$extension"
    for dependency in notebook lsp; do
        printf '{"dependencies": {"@jupyterlab/%s": "4"}}' $dependency >"$extension/package.json"
        { cat "$FUNCTIONS"; echo 'print(may_use_language_servers())'; } | python3
    done
    """, Map.of("FUNCTIONS", functions.toAbsolutePath().toString())))
                .containsExactly("False", "True");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void own_virtual_environments_and_other_versions_ignore_the_environment() throws Exception {
        assertThat(run(PYTHON_PACKAGES + """
    echo 'origin = "app"' >"$shared/tides.py"
    python3 -m venv --without-pip project
    origin project/bin/python tides
    mv "${shared%/*}" "$CARREL_PYTHON_ENVIRONMENT/python-3.1"
    origin python3 tides
    """, Map.of())).containsExactly("missing", "missing");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void an_unusable_home_does_not_stop_python_or_the_sitecustomize_of_the_app() throws Exception {
        Path app = Files.createDirectory(directory.resolve("app"));
        Path file = Files.writeString(app.resolve("sitecustomize.py"), "print('customized')");
        assertThat(run("python3 -c 'print(1)'", Map.of("HOME", file.toString(), "PYTHONPATH", app.toString())))
                .containsExactly("customized", "1");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void python_keeps_its_order_of_paths() throws Exception {
        List<String> paths = run(PYTHON_PACKAGES + """
    unset CARREL_PYTHON_ENVIRONMENT
    echo "$HOME" >"$own/project.pth"
    machine=$(python3 -c 'import site; print(site.getsitepackages()[0])')
    for path in "$machine" "$PYTHONPATH:$machine"; do PYTHONPATH=$path python3 -c 'import sys; print(sys.path)'; done
    """, Map.of());
        assertThat(paths.get(1)).isEqualTo(paths.get(0));
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void only_jupyter_adds_personal_packages_to_a_shared_virtual_environment() throws Exception {
        String script = PYTHON_PACKAGES + """
    echo 'origin = "user"' >"$own/tides.py"
    [ -d ../venv ] || python3 -m venv --without-pip ../venv
    chmod a-w ../venv
    # Root could otherwise write to the virtual environment.
    [ "$(id -u)" != 0 ] || restrict='setpriv --bounding-set=-all --inh-caps=-all'
    shared_python() { $restrict ../venv/bin/python "$@"; }
    unset CARREL_JUPYTER_SERVER
    origin shared_python tides
    chmod u+w ../venv
    """;
        assertThat(run(script, Map.of("CARREL_JUPYTER_SERVER", "1"))).containsExactly("user");
        assertThat(run(script, Map.of())).containsExactly("missing");
    }

    @Test
    void a_personal_jupyterlab_does_not_replace_the_jupyter_of_an_image() throws Exception {
        Path finder = Path.of("src/main/resources/session/kind/jupyter/find-jupyter.sh")
                .toAbsolutePath();
        assertThat(run("""
    mkdir -p .local/bin image
    echo 'echo user' >.local/bin/jupyter-lab
    echo 'echo image' >image/jupyter-notebook
    chmod +x .local/bin/* image/*
    PATH=$HOME/image:${PATH##*:} /bin/sh "$FINDER" auto
    """, Map.of("FINDER", finder.toString()))).containsExactly("image");
    }

    @Test
    @Needs(Needs.Thing.R)
    void the_personal_library_is_the_first_library_of_r() throws Exception {
        assertThat(run("Rscript --default-packages=base -e 'cat(.libPaths()[1])'", Map.of()))
                .singleElement()
                .asString()
                .startsWith(directory + "/home/R/");
    }

    /// The first line is Rocker's. The second line also ignores the session's variables.
    @ParameterizedTest
    @ValueSource(strings = {"R_LIBS=${R_LIBS-'%s'}", "R_LIBS=%s"})
    @Needs(Needs.Thing.R)
    void a_personal_package_wins_if_the_image_sets_r_libs(String line) throws Exception {
        Path site = Files.createDirectory(directory.resolve("site-library"));
        Path settings = Files.writeString(
                directory.resolve("Renviron.site"), line.formatted(site) + "\nR_LIBS_SITE=" + site + "\n");
        Path profile = Files.writeString(directory.resolve("Rprofile.site"), "options(image = 'rocker')\n");
        var image = Map.of(
                "R_ENVIRON", settings.toString(), "R_PROFILE", profile.toString(), "R_DEFAULT_PACKAGES", "utils");
        run("""
    mkdir tides && touch tides/NAMESPACE
    printf 'Package: tides\\nVersion: 1.0\\n' >tides/DESCRIPTION
    R CMD INSTALL --no-test-load -l ../site-library tides
    printf 'Package: tides\\nVersion: 2.0\\n' >tides/DESCRIPTION
    Rscript -e 'install.packages("tides", repos = NULL, INSTALL_opts = "--no-test-load")'
    """, image);
        assertThat(site.resolve("tides/DESCRIPTION")).content().contains("Version: 1.0");
        assertThat(run("Rscript -e 'cat(format(packageVersion(\"tides\")), getOption(\"image\"))'", image))
                .containsExactly("2.0 rocker");
    }

    /// As in Jupyter's images, the session's uid owns the Python on the PATH, which is not a virtual environment.
    @Test
    @Needs(Needs.Thing.PIP)
    void pip_installs_into_the_home_if_the_python_of_the_image_is_writable() throws Exception {
        assertThat(run("""
    library=$(python3 -c 'import os; print(os.path.dirname(os.__file__))')
    for prefix in ../conda own-conda; do
        mkdir -p $prefix/bin $prefix/lib $prefix/local/lib/${library##*/}/dist-packages
        cp /usr/bin/python3 $prefix/bin/python && ln -s $library $prefix/lib/
    done
    python3 -m venv --without-pip own-venv
    mkdir tides-1.dist-info && touch tides.py tides-1.dist-info/RECORD
    printf 'Metadata-Version: 2.1\\nName: tides\\nVersion: 1\\n' >tides-1.dist-info/METADATA
    printf 'Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\n' >tides-1.dist-info/WHEEL
    python3 -m zipfile -c tides-1-py3-none-any.whl tides.py tides-1.dist-info && rm -r tides.py tides-1.dist-info
    ln -s /usr/lib/python3/dist-packages/pip .
    export PIP_BREAK_SYSTEM_PACKAGES=1 PIP_NO_INDEX=1 PIP_QUIET=2
    own-venv/bin/python -m pip install *.whl
    own-conda/bin/python -m pip install *.whl
    python -m pip install --target target *.whl
    python -m pip install *.whl
    touch conda
    for name in base mine; do python conda install -n $name tides 2>&1 | sed "s/.*next session.*/warned: $name/"; done
    find .. -name tides.py | cut -d / -f 2,3
    """, Map.of("PATH", directory + "/conda/bin:/usr/bin:/bin")))
                .containsExactlyInAnyOrder(
                        "home/.local", "home/own-venv", "home/own-conda", "home/target", "warned: base");
    }
}
