"""Pins the newest packages of the workbench, and rewrites the locks in src/main/resources/server/workbench.

    python3.11 src/build/workbench/renew_locks.py [conda] [pip]

The conda locks need micromamba. Run the script with the oldest Python in PYTHONS, because pip selects the
dependencies for the Python that runs it.
"""

import hashlib
import json
import subprocess
import sys
import tempfile
from operator import itemgetter
from pathlib import Path

COMMON_PACKAGES = [
    "jupyterlab", "jupyter-server-proxy", "ipykernel", "ipywidgets", "nbgitpuller", "numpy", "pandas", "scipy",
]
PACKAGES = [*COMMON_PACKAGES, "matplotlib"]
# On conda-forge, the package matplotlib also installs Qt.
CONDA_PACKAGES = ["python=3.13", "pip", *COMMON_PACKAGES, "matplotlib-base", "jupyter-resource-usage"]
PYTHONS = ["3.11", "3.12", "3.13", "3.14"]
CONDA_PLATFORMS = {"x86_64": "linux-64", "aarch64": "linux-aarch64"}
# RHEL 8 has the oldest C library that the wheels must fit.
MAX_GLIBC_MINOR = 28
LOCKS = Path(__file__).resolve().parents[2] / "main/resources/server/workbench"
HEADER = "# To renew this file, run src/build/workbench/renew_locks.py.\n"


def renew_conda(processor: str) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        command = ["micromamba", "create", "--dry-run", "--json", "--yes", "--override-channels"]
        command += ["--channel=conda-forge", f"--platform={CONDA_PLATFORMS[processor]}", f"--prefix={scratch}/env"]
        plan = json.loads(subprocess.check_output(command + CONDA_PACKAGES))
    packages = sorted(plan["actions"]["LINK"], key=itemgetter("fn"))
    lines = [f"{package['sha256']}  {package['fn']}\n" for package in packages]
    (LOCKS / f"conda-{processor}.txt").write_text(HEADER + "".join(lines))


def download(arguments: list[str]) -> dict[str, str]:
    """Returns the hash of each wheel by its pin, or nothing if a wheel is missing."""
    with tempfile.TemporaryDirectory() as scratch:
        command = [sys.executable, "-m", "pip", "download", "--quiet", "--only-binary=:all:", f"--dest={scratch}"]
        if subprocess.call(command + arguments) != 0:
            return {}
        return {
            "==".join(wheel.name.lower().split("-")[:2]): hashlib.sha256(wheel.read_bytes()).hexdigest()
            for wheel in Path(scratch).iterdir()
        }


def renew_pip(processor: str, pins: list[str]) -> None:
    platforms = [f"manylinux_2_{minor}" for minor in range(MAX_GLIBC_MINOR, 4, -1)] + ["manylinux2014"]
    options = ["--no-deps", *(f"--platform={platform}_{processor}" for platform in platforms)]
    wheels = {python: download([*options, f"--python-version={python}", *pins]) for python in PYTHONS}
    pythons = [python for python in PYTHONS if wheels[python]]
    print(f"pip on {processor} has wheels for these versions of Python: {pythons}")
    if not pythons:
        return
    lines = [f"# Python: {' '.join(pythons)}\n"]
    for pin in pins:
        hashes = sorted({wheels[python][pin] for python in pythons})
        lines.append(" \\\n    ".join([pin, *(f"--hash=sha256:{value}" for value in hashes)]) + "\n")
    (LOCKS / f"pip-{processor}.txt").write_text(HEADER + "".join(lines))


def main(clients: list[str]) -> None:
    if "conda" in clients:
        for processor in CONDA_PLATFORMS:
            renew_conda(processor)
    if "pip" in clients:
        pins = sorted(download(PACKAGES))
        if not pins:
            sys.exit("pip could not download the packages")
        for processor in CONDA_PLATFORMS:
            renew_pip(processor, pins)


if __name__ == "__main__":
    main(sys.argv[1:] or ["conda", "pip"])
