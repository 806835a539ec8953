"""Writes the dependencies in pyproject.toml to result/requirements.txt. The project itself is not installed."""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path

try:
    import tomllib
except ImportError:  # before Python 3.11
    from pip._vendor import tomli as tomllib


def poetry_clause(clause: str) -> str:
    """Translates one version constraint of Poetry to PEP 440."""
    found = re.fullmatch(r"([~^])((\d+(?:\.\d+)*).*)", clause)
    if not found:
        return "==" + clause if clause[0].isdigit() else clause
    parts = found[3].split(".")
    # A caret keeps the first part that is not zero, and a tilde keeps the minor version.
    fixed = 2 if found[1] == "~" else next((i + 1 for i, part in enumerate(parts) if int(part)), len(parts))
    return f">={found[2]},=={'.'.join(parts[:fixed])}.*"


def unsupported(name: str) -> SystemExit:
    return SystemExit(f"Error: pip cannot install {name} as pyproject.toml describes it; add a requirements.txt")


def poetry_requirement(name: str, details: str | dict | list) -> str:
    if isinstance(details, str):
        details = {"version": details}
    if "version" not in details or "source" in details or "|" in details["version"]:
        raise unsupported(name)
    extras = f"[{','.join(details['extras'])}]" if details.get("extras") else ""
    clauses = [poetry_clause(one) for one in details["version"].replace(" ", "").split(",") if one.strip("*")]
    return name + extras + ",".join(clauses) + ("; " + details["markers"] if "markers" in details else "")


def normalized_name(requirement: str) -> str:
    return re.sub(r"[-_.]+", "-", re.split(r"[^\w.-]", requirement.strip())[0]).lower()


def dependencies(settings: dict) -> list[str]:
    project, tools = settings.get("project", {}), settings.get("tool", {})
    if "dependencies" in project:
        # The public index may have an unrelated package with the name of a private one.
        private = set(map(normalized_name, tools.get("uv", {}).get("sources", {})))
        for name in map(normalized_name, project["dependencies"]):
            if name in private:
                raise unsupported(name)
        return project["dependencies"]
    return [
        poetry_requirement(name, details)
        for name, details in tools.get("poetry", {}).get("dependencies", {}).items()
        if name != "python" and not (isinstance(details, dict) and details.get("optional"))
    ]


def main() -> None:
    try:
        found = dependencies(tomllib.loads(Path("pyproject.toml").read_text("utf-8-sig")))
    except ValueError as error:
        sys.exit(f"Error: pyproject.toml is not valid TOML: {error}")
    if not found:
        print("pyproject.toml lists no dependencies.")
    Path(os.environ["TMPDIR"], "result/requirements.txt").write_text("".join(line + "\n" for line in found), "utf-8")


main()
