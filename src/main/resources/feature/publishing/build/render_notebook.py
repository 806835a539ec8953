"""Runs the notebook CARREL_ENTRY with a kernel of its language: render_notebook.py OUTPUT_DIRECTORY"""
import json
import os
import re
import subprocess
import sys
from pathlib import Path

NUMBER = r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?"
HIDING_OPTIONS = {
    "NONE": [],
    "TAGGED": ["--TagRemovePreprocessor.enabled=True", "--TagRemovePreprocessor.remove_input_tags=hide_input"],
    "ALL": ["--no-input"],
}


def language_of(metadata: dict) -> str:
    """NotebookLanguage.java reads the same fields, to decide whether the build needs R."""
    kernel = metadata.get("kernelspec", {})
    named = kernel.get("language") or metadata.get("language_info", {}).get("name")
    language = (named or ("r" if kernel.get("name") == "ir" else "python")).lower()
    return "python" if "python" in language else language


def kernel_for(language: str, preferred: str) -> str:
    """The notebook's kernel name comes from the publisher's computer, so it only decides between equal kernels."""
    if language == "python":
        return "python3"
    if language == "r":
        return register_r_kernel()
    from jupyter_client.kernelspec import KernelSpecManager

    kernels = KernelSpecManager().get_all_specs()
    names = sorted(name for name, kernel in kernels.items() if kernel["spec"]["language"].lower() == language)
    if not names:
        sys.exit(f"Error: the server has no Jupyter kernel for {language}; ask an administrator to install one")
    return preferred if preferred in names else names[0]


def register_r_kernel() -> str:
    """A kernel that is already registered may start another R than the one for which the packages were built."""
    data = Path(os.environ["TMPDIR"], "carrel-jupyter")
    directory = data / "kernels/carrel-r"
    directory.mkdir(parents=True)
    command = ["R", "--slave", "-e", "IRkernel::main()", "--args", "{connection_file}"]
    (directory / "kernel.json").write_text(json.dumps({"argv": command, "display_name": "R", "language": "R"}))
    os.environ["JUPYTER_PATH"] = os.pathsep.join(filter(None, [str(data), os.environ.get("JUPYTER_PATH")]))
    return directory.name


def converted(name: str, value: object, default: str) -> object:
    """Converts a value to the type of the default, which is given as source code."""
    if not isinstance(value, str):
        return json.dumps(value) if default.startswith(("'", '"')) and not isinstance(value, list) else value
    if re.fullmatch(NUMBER + "L?", default.replace("_", "")):
        if re.fullmatch(NUMBER, value):
            return int(value) if value.lstrip("+-").isdigit() else float(value)
    elif default.lower() in ("true", "false"):
        if value.lower() in ("true", "false"):
            return value.lower() == "true"
    else:
        return value
    sys.exit(f"Error: the parameter {name} needs a value like {default}, but is {value}")


def r_literal(value: object) -> str:
    if isinstance(value, list):
        return "c(" + ", ".join(map(r_literal, value)) + ")"
    return str(value).upper() if isinstance(value, bool) else json.dumps(value, ensure_ascii=False)


def add_parameters(cells: list, language: str, values: dict) -> None:
    """Assigns the values in a new cell after the one that is tagged `parameters`, which is papermill's convention."""
    literal = {"python": ascii, "r": r_literal}.get(language)
    if not literal:
        sys.exit("Error: only Python and R notebooks can have parameters; remove their values")
    # A cell from an earlier run of papermill would override the values.
    cells[:] = [cell for cell in cells if "injected-parameters" not in cell["metadata"].get("tags", [])]
    declaring = next((cell for cell in cells if "parameters" in cell["metadata"].get("tags", [])), {"source": ""})
    defaults = dict(re.findall(r"(?m)^([\w.]+) *(?::[^=\n]+)?(?:=|<-)([^#\n]*)", "".join(declaring["source"])))
    lines = ["# Parameters of this run"]
    for name, value in values.items():
        if name not in defaults:
            sys.exit(f"Error: the notebook has no parameter {name}; assign it in a cell with the tag `parameters`,"
                     " or remove its value")
        lines.append(f"{name} = {literal(converted(name, value, defaults[name].strip()))}")
    # The new cell has the same tags, so it is hidden if the defaults are.
    added = {**declaring, "source": "\n".join(lines)}
    if "id" in added:
        added["id"] = "carrel-parameters"
    cells.insert(cells.index(declaring) + 1, added)


def main() -> int:
    source = Path(os.environ["CARREL_ENTRY"])
    original = source.read_bytes()
    try:
        notebook = json.loads(original)
    except ValueError as invalid:
        sys.exit(f"Error: {source} is not a valid notebook: {invalid}")
    metadata = notebook.get("metadata", {})
    language = language_of(metadata)
    kernel = kernel_for(language, metadata.get("kernelspec", {}).get("name", ""))
    values = json.loads(os.environ.get("CARREL_PARAMETERS") or "{}")
    if values:
        add_parameters(notebook.get("cells", []), language, values)
        source.write_text(json.dumps(notebook))
    status = subprocess.call([
        sys.executable, "-m", "nbconvert", *HIDING_OPTIONS[os.environ["CARREL_HIDDEN_INPUT"]], "--execute",
        f"--ExecutePreprocessor.kernel_name={kernel}", "--to=html", f"--output-dir={sys.argv[1]}", f"./{source}"])
    if values:
        source.write_bytes(original)
    # Report a signal as a shell does, so that Carrel recognizes an exceeded limit.
    return status if status >= 0 else 128 - status


sys.exit(main())
