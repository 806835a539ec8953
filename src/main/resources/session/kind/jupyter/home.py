"""The start of each session's Jupyter configuration (JupyterDriver). It runs as the session's user."""

import os
import re
import subprocess
import sys

R_TIMEOUT_SECONDS = 20


def is_mounted(directory: str) -> bool:
    """In a container, only a mounted directory outlives the session."""
    return os.path.isdir(directory) and os.stat(directory).st_dev != os.stat("/").st_dev


def root_directory(app_directory: str, app_name: str, is_kept: bool) -> str:
    """The user's home, which gets a link to the app's files. A writable `path` that is kept is a shared workspace."""
    home = os.path.expanduser("~")
    if not app_directory:
        return home
    try:
        names = [name for name in os.listdir(app_directory) if not name.startswith(".")]
        if is_kept and "carrel.yaml" not in names and os.access(app_directory, os.W_OK):
            return app_directory
        if set(names) - {"carrel.yaml"}:
            link = os.path.join(home, app_name + "-files")
            # The directory changes with each revision of an app's source.
            if os.path.islink(link):
                os.remove(link)
            os.symlink(app_directory, link)
    except OSError as error:
        print("Could not link the app's files into the home directory:", error, file=sys.stderr)
    return home


def enter_directory(root: str, app_directory: str) -> None:
    """Terminals open in the server's working directory, which Carrel may delete with the session."""
    # A relative root in the app's `command` refers to the app's directory, and Jupyter resolves it later.
    if app_directory and re.search(r"(root|notebook)[-_]dir[= ][^/]", " ".join(sys.argv)):
        return
    try:
        os.chdir(root)
    except OSError as error:
        print("Could not enter the home directory:", error, file=sys.stderr)


def prepare_kernel_environment() -> None:
    # Unlike the server, kernels and terminals prefer the user's own packages (sitecustomize.py).
    os.environ.pop("CARREL_JUPYTER_SERVER", None)
    # `!pip install` must find the pip of the virtual or conda environment that the default kernel runs in.
    programs = os.path.dirname(sys.executable)
    if programs not in os.get_exec_path():
        os.environ["PATH"] = os.environ["CARREL_PATH"] = os.pathsep.join([programs, *os.get_exec_path()])


def create_r_libraries() -> None:
    """R ignores a personal library that does not exist, and a kernel cannot ask the user whether to create it."""
    from jupyter_client.kernelspec import KernelSpecManager

    commands = [kernel["spec"]["argv"] for kernel in KernelSpecManager().get_all_specs().values()]
    code = 'dir.create(sub(":.*", "", Sys.getenv("R_LIBS_USER")), showWarnings = FALSE, recursive = TRUE)'
    for program in {command[0] for command in commands if command and os.path.basename(command[0]) == "R"}:
        try:
            subprocess.run(
                [program, "--slave", "--no-init-file", "-e", code],
                env={**os.environ, "R_DEFAULT_PACKAGES": "NULL"},
                timeout=R_TIMEOUT_SECONDS,
                check=True,
            )
        except (OSError, subprocess.SubprocessError) as error:
            print("Could not create the personal R library:", error, file=sys.stderr)
