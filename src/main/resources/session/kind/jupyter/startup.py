"""Part of each session's Jupyter configuration (JupyterDriver). It skips slow searches and shortens socket paths."""

import glob
import itertools
import os
import sys


def may_use_language_servers() -> bool:
    """At every start, jupyter-lsp runs npm, R and Julia to look for language servers. Only an extension uses them."""
    from jupyter_core.paths import jupyter_path

    # Extensions that were compiled into JupyterLab, or that are in other directories, cannot be examined.
    if has_own_directories() or any(glob.glob(glob.escape(path) + "/*") for path in jupyter_path("lab", "extensions")):
        return True
    return any(
        mentions_language_servers(manifest)
        for directory in jupyter_path("labextensions")
        for pattern in ("/*/package.json", "/@*/*/package.json")
        for manifest in glob.glob(glob.escape(directory) + pattern)
    )


def mentions_language_servers(manifest: str) -> bool:
    try:
        with open(manifest, "rb") as file:
            return any(b"lsp" in line for line in file)
    except OSError:
        return False


def has_own_directories() -> bool:
    options = " ".join(sys.argv)
    return "JUPYTERLAB_DIR" in os.environ or any(name in options for name in ("labextensions", "app-dir", "app_dir"))


def warn_about_missing_bytecode() -> None:
    """uv installs packages without bytecode, and a session cannot write it into a shared installation."""
    import jupyter_core

    bytecode = getattr(jupyter_core.__spec__, "cached", None)
    if bytecode and not os.path.exists(bytecode):
        packages = os.path.dirname(os.path.dirname(jupyter_core.__file__))
        command = sys.executable + " -m compileall -q " + packages
        print("Jupyter starts slowly, because it is not compiled. An administrator can run:", command, file=sys.stderr)


def shorten_kernel_sockets() -> None:
    """Numbers the kernels' sockets. Jupyter's own names have 49 bytes, and a whole path may have only 107.

    The setting `KernelManager.ip` cannot be used, because kernels that start together would get the same sockets.
    """
    from jupyter_client.connect import ConnectionFileMixin

    numbers = itertools.count(1)
    write = ConnectionFileMixin.write_connection_file

    def write_with_short_name(manager: ConnectionFileMixin, *arguments: object, **options: object) -> None:
        if manager.transport == "ipc" and manager.ip.endswith("-ipc"):
            manager.ip = os.path.join(os.path.dirname(manager.ip), str(next(numbers)))
        write(manager, *arguments, **options)

    ConnectionFileMixin.write_connection_file = write_with_short_name
