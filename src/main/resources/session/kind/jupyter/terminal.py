"""Repairs the terminal page of Debian 12's notebook 6.4.12, as part of the configuration (JupyterDriver).

Debian bundled only the entry point of xterm.js into the page's script, so the page stays blank. The package
node-xterm has the missing modules.
"""

import json
import re
import sys
import tempfile
from pathlib import Path

TERMINAL_SCRIPT = "terminal/js/main.min.js"
# The page's definitions of xterm.js and its add-on, if the former starts with an import that nothing resolves.
BROKEN_MODULES = re.compile(
    r"""(?s)\(function \(factory\) \{.{0,300}require\("\./public/Terminal"\).*?(?=define \('terminal/js/terminado')"""
)
XTERM_MODULES = Path("/usr/share/nodejs/xterm/lib")
XTERM_LOADER = """
((modules, loaded) => {
  function load(path) {
    if (!loaded[path]) {
      const module = (loaded[path] = { exports: {} });
      modules[path](module, module.exports, (name) => load(new URL(`${name}.js`, `file://${path}`).pathname));
    }
    return loaded[path].exports;
  }
  define("xterm", [], () => load("/public/Terminal.js").Terminal);
  define("xtermjs-fit", [], () => load("/addons/fit/fit.js"));
})({%s}, {});
"""


def repair_terminal(static_paths: "list[str]") -> None:
    """If the classic notebook's script is broken, adds a directory with a working one to its static paths."""
    from notebook import DEFAULT_STATIC_FILES_PATH

    try:
        script = Path(DEFAULT_STATIC_FILES_PATH, TERMINAL_SCRIPT).read_text("utf-8")
        broken = BROKEN_MODULES.search(script)
        if not broken:
            return
        if not XTERM_MODULES.is_dir():
            print("Terminals stay blank in this notebook; run: apt-get install node-xterm", file=sys.stderr)
            return
        modules = ",".join(
            "%s(module, exports, require) {\n%s\n}"
            % (json.dumps(f"/{file.relative_to(XTERM_MODULES)}"), file.read_text("utf-8"))
            for file in [*XTERM_MODULES.rglob("*.js"), XTERM_MODULES / "addons/fit/fit.js"]
            if not file.name.endswith(".test.js")
        )
        directory = tempfile.mkdtemp(prefix=".notebook-")
        repaired = Path(directory, TERMINAL_SCRIPT)
        repaired.parent.mkdir(parents=True)
        repaired.write_text(script.replace(broken[0], XTERM_LOADER % modules), "utf-8")
        static_paths.append(directory)
    except OSError as error:
        print("Could not repair the terminal page:", error, file=sys.stderr)
