"""Orders the packages of every Python in a session: the user's own, then the app's environment, then the machine's.

PYTHONPATH cannot do this. It would hide the user's packages, ignore .pth files, and apply to every version of Python.
Python 2 loads this module too, so the types are in comments.
"""

import gc
import importlib
import os
import site
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def take_site_directory(directory):  # type: (str) -> list[str]
    """Returns the directory and those that its .pth files add, and leaves them out of sys.path."""
    others = [path for path in sys.path if path != directory]
    if directory not in sys.path:
        site.addsitedir(directory)
    taken = [path for path in sys.path if path not in others]
    sys.path[:] = others
    return taken


def personal_paths():  # type: () -> list[str]
    """Returns the user's directories that still need a position in sys.path."""
    if sys.flags.no_user_site or not os.environ.get("CARREL_PERSONAL_PACKAGES"):
        return []
    if site.getusersitepackages() in sys.path and not is_shared_jupyter_server():
        return []
    try:
        # Otherwise, a notebook would need a restart after the user's first `pip install`.
        os.makedirs(site.getusersitepackages(), exist_ok=True)
    except OSError:
        return []
    # A virtual environment turns this off. pip reads it to decide whether it may install into the home.
    site.ENABLE_USER_SITE = True
    return take_site_directory(site.getusersitepackages())


def environment_paths():  # type: () -> list[str]
    environment = os.environ.get("CARREL_PYTHON_ENVIRONMENT", "")
    directory = os.path.join(environment, "python-%d.%d" % sys.version_info[:2], "_python")
    return take_site_directory(directory) if environment and os.path.isdir(directory) else []


def is_shared_jupyter_server():  # type: () -> bool
    """A Jupyter that the user has installed needs the user's packages, so it does not count."""
    program = getattr(sys, "argv", [""])[0]
    return bool(os.environ.get("CARREL_JUPYTER_SERVER")) and not program.startswith(site.getuserbase() + os.sep)


def is_in_home():  # type: () -> bool
    return os.path.realpath(sys.prefix).startswith(os.path.realpath(os.path.expanduser("~")) + os.sep)


def is_writable_python_of_app():  # type: () -> bool
    """Packages in such a Python would be lost with the container, or would reach all users of the machine."""
    # A conda installation keeps its other environments in `envs`.
    programs = {os.path.join(prefix, "bin") for prefix in (sys.prefix, sys.prefix.split("/envs/")[0])}
    return (
        not programs.isdisjoint(os.environ.get("CARREL_PATH", "").split(os.pathsep))
        and os.access(sys.prefix, os.W_OK)
        and not is_in_home()
        # A user's login script may activate the user's own environment on another file system, such as /scratch.
        and os.stat(sys.prefix).st_dev == os.stat("/").st_dev
    )


def send_pip_to_home():  # type: () -> None
    """pip installs into the home if os.access() says that site-packages is read-only.

    PIP_USER=1 would break --target, --prefix and the virtual environments of child processes.
    """
    if not os.path.basename(getattr(sys, "argv", [""])[0]).startswith(("pip", "-m")) or "install" not in sys.argv:
        return
    access = os.access

    def access_for_pip(path, mode, **options):  # type: (str, int, bool) -> bool
        is_refused = mode == os.W_OK and "pip" in sys.modules and path in site.getsitepackages()
        return not is_refused and access(path, mode, **options)

    setattr(os, "access", access_for_pip)


def warn_about_conda_install():  # type: () -> None
    """conda cannot add packages to an environment without writing to it."""
    arguments = getattr(sys, "argv", [""])
    if os.path.basename(arguments[0]) not in ("conda", "mamba") or arguments[1:2] != ["install"]:
        return
    named = [value for flag, value in zip(arguments, arguments[1:]) if flag in ("-n", "--name", "-p", "--prefix")]
    if (named + [os.environ.get("CONDA_PREFIX", "base")])[0] in ("base", sys.prefix):
        sys.stderr.write(
            "Carrel: this environment is outside your home, so your next session may not have these packages."
            " To keep them, use `pip install`, or `conda create --name NAME PACKAGE...`.\n"
        )


def order_packages():  # type: () -> None
    is_virtual = sys.prefix != sys.base_prefix
    if is_virtual and is_in_home():
        return  # The user's own virtual environment stays isolated.
    is_isolated = is_virtual and not site.ENABLE_USER_SITE
    may_extend = bool(os.environ.get("CARREL_EXTEND_VENVS")) and not os.access(sys.prefix, os.W_OK)
    if is_writable_python_of_app():
        may_extend = True
        send_pip_to_home()
        warn_about_conda_install()
    personal = personal_paths() if may_extend or not is_isolated else []
    environment = environment_paths()
    if is_shared_jupyter_server():
        # The server must start whatever the user has installed, but it can still find the user's extensions.
        first, last = [], personal + environment
    elif is_isolated:
        # pip refuses to override the packages of a virtual environment, so leftovers must not do so either.
        first, last = environment, personal
    else:
        first, last = personal + environment, []
    # PYTHONPATH comes before the standard library, even if it names one of the machine's directories.
    explicit = {os.path.abspath(path) for path in os.environ.get("PYTHONPATH", "").split(os.pathsep)}
    machine = set(site.getsitepackages()) - explicit
    position = next((index for index, path in enumerate(sys.path) if path in machine), len(sys.path))
    sys.path[position:position] = first
    sys.path.extend(last)


def defer_import(name, function):  # type: (str, str) -> None
    """Makes `from NAME import FUNCTION` free. The module is loaded by the first call, or by any other use."""
    from importlib.util import find_spec

    spec = None if name in sys.modules else find_spec(name)
    if spec is None:
        return
    placeholder = type(sys)(name)

    def load(attribute):  # type: (str) -> Any
        if sys.modules.get(name) is placeholder:
            del sys.modules[name]
        return getattr(importlib.import_module(name), attribute)

    # Python and `inspect` read these attributes without using the module.
    vars(placeholder).update(__spec__=spec, __file__=spec.origin, __path__=spec.submodule_search_locations)
    vars(placeholder).update({"__getattr__": load, function: lambda *args, **named: load(function)(*args, **named)})
    sys.modules[name] = placeholder


class SkipYarnConfiguration:
    """JupyterLab asks yarn for its registry while it is imported, and for every page. Only a rebuild needs that."""

    def find_spec(self, name, path, target=None):  # type: (str, Any, Any) -> None
        """Python calls this before each import. It finds nothing, and only waits until the module is loaded."""
        commands = sys.modules.get("jupyterlab.commands")
        if getattr(getattr(commands, "_yarn_config", None), "__name__", "") != "_yarn_config":
            return
        original, app_directory = getattr(commands, "_yarn_config"), getattr(commands, "get_app_dir")

        def read_if_needed(*args):  # type: (Any) -> Any
            can_rebuild = "app-dir" in " ".join(sys.argv).replace("_", "-") or os.access(app_directory(), os.W_OK)
            return original(*args) if can_rebuild else {"yarn config": {}, "npm config": {}}

        setattr(commands, "_yarn_config", read_if_needed)


def speed_up_jupyter_server():  # type: () -> None
    """Jupyter reads its configuration after its imports, which is too late for this (docs/adr/0102)."""
    # jsonschema imports this module, which takes half of the start to build parsers that Jupyter does not use.
    defer_import("rfc3987_syntax", "is_valid_syntax")
    sys.meta_path.insert(0, SkipYarnConfiguration())
    # Imports create many objects and little garbage.
    gc.set_threshold(50000)


def run_dash_below_preview_path(module):  # type: (Any) -> None
    """Dash's pages need their public path. No variable can supply it, because the path contains the port."""
    import functools

    run = getattr(module.Dash, "run", None)
    if run is None:
        return

    @functools.wraps(run)
    def run_for_preview(app, *args, **named):  # type: (Any, Any, Any) -> Any
        template = os.environ.get("CARREL_PREVIEW_PATH")
        if template and app.config.get("requests_pathname_prefix") == vars(app).get("_carrel_path", "/"):
            port = named.get("port") or (args[1] if len(args) > 1 else None) or os.environ.get("PORT", "8050")
            app._carrel_path = template.replace("{port}", str(port))
            # Dash locks this setting after its constructor, and bypasses the lock in the same way (_jupyter.py).
            dict.__setitem__(app.config, "requests_pathname_prefix", app._carrel_path)
            if hasattr(module, "jupyter_dash"):
                named.setdefault("jupyter_server_url", "")  # A notebook's frame then uses the editor's host.
        return run(app, *args, **named)

    module.Dash.run = run_for_preview


class PreviewDash:
    def find_spec(self, name, path, target=None):  # type: (str, Any, Any) -> Any
        if name != "dash.dash":
            return None
        from importlib.machinery import PathFinder, SourceFileLoader

        class Loader(SourceFileLoader):
            def exec_module(self, module):  # type: (Any) -> None
                SourceFileLoader.exec_module(self, module)
                if hasattr(module, "Dash"):
                    run_dash_below_preview_path(module)

        spec = PathFinder.find_spec(name, path)
        if spec is None or not isinstance(spec.loader, SourceFileLoader):
            return None
        spec.loader = Loader(name, spec.loader.path)
        return spec


def import_hidden_module():  # type: () -> None
    """Python imports only the first sitecustomize, but the machine or the app may have one too."""
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        importlib.import_module(__name__)
    except ImportError as error:
        if getattr(error, "name", __name__) != __name__:
            raise
    finally:
        sys.modules.setdefault(__name__, this)


if sys.version_info[0] >= 3:
    order_packages()
if sys.version_info >= (3, 7) and os.environ.get("CARREL_JUPYTER_SERVER"):
    speed_up_jupyter_server()
if sys.version_info >= (3, 7) and os.environ.get("CARREL_PREVIEW_PATH"):
    sys.meta_path.insert(0, PreviewDash())
import_hidden_module()
