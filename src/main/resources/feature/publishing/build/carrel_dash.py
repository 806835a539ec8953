"""Runs Dash apps below a session's prefix, also those that were written for the root of a host.

Dash takes its prefix once, at startup. The gateway accepts the prefix on a session's own origin too, so Dash always
gets it. The path in the address bar may or may not start with the prefix, and callbacks must not see the difference.
"""

import functools
import json
import sys
from pathlib import Path
from typing import Any

# Keeps links such as dcc.Link(href="/page") inside the session, so that the page can be reloaded.
KEEP_PREFIX = """((prefix) => {
  if (!location.pathname.startsWith(prefix + "/")) return;
  const push = history.pushState.bind(history);
  const leaves = (url) => /^[/](?![/])/.test(url) && !url.startsWith(prefix + "/");
  history.pushState = (state, title, url) => push(state, title, leaves(url) ? prefix + url : url);
})(%s);"""


def set_prefix(prefix: str) -> list[Any]:
    """Puts the prefix before the base path of every Dash app. Apps are added to the result as they are created."""
    import dash

    apps = []
    original = dash.Dash.__init__

    @functools.wraps(original)
    def initialize(app: Any, *arguments: Any, **options: Any) -> None:
        base = options.pop("url_base_pathname", None) or options.get("routes_pathname_prefix") or "/"
        options.update(routes_pathname_prefix=base, requests_pathname_prefix=prefix + base)
        original(app, *arguments, **options)
        apps.append(app)

    dash.Dash.__init__ = initialize
    return apps


def expects_prefix() -> bool:
    """Whether the app's own code uses Dash's functions for running below a prefix."""
    files = (Path(getattr(module, "__dict__", {}).get("__file__") or "/") for module in list(sys.modules.values()))
    own = (file for file in files if Path.cwd() in file.parents and "site-packages" not in file.parts)
    return any(file.is_file() and b"relative_path" in file.read_bytes() for file in own)


def adapt(app: Any, prefix: str) -> None:
    """Call this after the app's code has run."""
    import flask

    base = app.config.routes_pathname_prefix
    is_expected = expects_prefix()
    app.index_string = app.index_string.replace(
        "{%config%}", "{%config%}<script>" + KEEP_PREFIX % json.dumps(prefix) + "</script>"
    )

    @app.server.before_request
    def normalize_paths() -> Any:
        request = flask.request
        if request.path == "/" and request.url_rule is None:
            return flask.redirect(request.script_root + base + request.full_path[1:].rstrip("?"))
        if request.path == base + "_dash-update-component" and request.is_json:
            # Flask keeps the parsed body, so Dash sees these changes.
            for item in request.json.get("inputs", []) + request.json.get("state", []):
                if isinstance(item, dict) and item.get("property") == "pathname" and item.get("value"):
                    needs_prefix = is_expected or item["id"] == "_pages_location"
                    item["value"] = (prefix if needs_prefix else "") + item["value"].removeprefix(prefix)
        return None
