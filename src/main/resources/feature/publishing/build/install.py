"""Installs the requirements, and then the packages given as arguments, into result/_python.

pip runs in a virtual environment that can see the machine's packages. The ones that it uses are listed in
result/.machine, with one line `name version` for each.

CARREL_REQUIREMENTS  the requirements file, or empty for none
CARREL_INDEX         a URL or directory that replaces all indexes
"""

import codecs
import importlib.util
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from urllib.parse import unquote, urlsplit

TMP = Path(os.environ["TMPDIR"])
ENVIRONMENT = TMP / "environment"
INDEX = os.environ.get("CARREL_INDEX", "")
SATISFIED = re.compile(r"Requirement already satisfied: ([\w.-]+).* in (/\S+) .*\(([^()\s]+)\)$")
LOCAL_PATH = re.compile(r"^([\w.-]+) *@ *(file:///[^\s$]+)(?!\S)", re.MULTILINE)
NAMES_INDEX = re.compile(r"^\s*(-i|--index-url|--extra-index-url)\b.*$", re.MULTILINE)


def pip(words, from_machine):
    if INDEX.startswith("file://"):
        words = ["--no-index", "--find-links", INDEX, *words]
    elif INDEX:
        words = ["--index-url", INDEX, *words]
    quiet = ["--no-input", "--no-cache-dir", "--disable-pip-version-check", "--progress-bar", "off"]
    command = [ENVIRONMENT / "bin/python", "-m", "pip", "install", *quiet, *words]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace") as process:
        for line in process.stdout:
            print(line, end="")
            found = SATISFIED.match(line)
            if found and not found[2].startswith(str(TMP)):
                from_machine[found[1]] = found[3]
    if process.returncode:
        sys.exit(1)


def without_foreign_path(line: "re.Match[str]") -> str:
    """In a conda environment, `pip freeze` prints the directories in which the packages were built."""
    if os.path.exists(unquote(urlsplit(line[2]).path)):
        return line[0]
    print(f"The path given for {line[1]} does not exist on the server, so any version of {line[1]} is accepted.")
    return line[1]


def adapt_requirements(file: Path) -> None:
    content = file.read_bytes()
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    text = LOCAL_PATH.sub(without_foreign_path, content.decode("utf-16" if is_wide else "utf-8-sig", "replace"))
    file.write_text(NAMES_INDEX.sub("", text) if INDEX else text, "utf-8")


def keep_wheel_data(target: Path) -> None:
    """Jupyter's templates and extensions are installed outside of site-packages."""
    target.mkdir()
    for name in ("share", "etc"):
        if (ENVIRONMENT / name).is_dir():
            shutil.move(str(ENVIRONMENT / name), target / name)


def create_environment(has_pip: bool) -> None:
    """Carrel starts Python through a link. An environment that is created through a link looks for Python's library
    at the path that Python was compiled for, which is wrong if Python was unpacked or moved elsewhere."""
    options = ["--system-site-packages", *(["--without-pip"] if has_pip else [])]
    subprocess.run([os.path.realpath(sys.executable), "-I", "-m", "venv", *options, ENVIRONMENT], check=True)


def main():
    has_pip = importlib.util.find_spec("pip") is not None
    if not has_pip and importlib.util.find_spec("ensurepip") is None:
        sys.exit("pip: not found")
    create_environment(has_pip)
    from_machine = {}
    requirements = os.environ["CARREL_REQUIREMENTS"]
    if requirements:
        adapt_requirements(Path(requirements))
        pip(["--requirement", requirements], from_machine)
    if sys.argv[1:]:
        pip(sys.argv[1:], from_machine)
    shutil.move(str(next(ENVIRONMENT.glob("lib/python*/site-packages"))), TMP / "result/_python")
    keep_wheel_data(TMP / "result/_python/wheel-data")
    (TMP / "result/.machine").write_text("".join(f"{name} {version}\n" for name, version in from_machine.items()))


main()
