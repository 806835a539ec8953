"""Serves the app in the working directory on a socket: python3 serve.py KIND SOCKET PREFIX

CARREL_ENTRY is a file or a module, optionally followed by `:object`. The gateway removes the session's prefix from
each path and sends it in X-Forwarded-Prefix.
"""

from __future__ import annotations

import importlib
import importlib.metadata
import importlib.util
import inspect
import os
import runpy
import site
import socket
import sys
from pathlib import Path
from typing import Any, Callable

KIND, SOCKET, PREFIX = sys.argv[1:]
ENTRY = os.environ["CARREL_ENTRY"]
OBJECTS = ("app", "application", "demo")
FACTORIES = ("create_app", "make_app")


def module_name() -> str:
    return ENTRY.partition(":")[0].removesuffix(".py").replace("/", ".")


def load() -> Any:
    module = importlib.import_module(module_name())
    # Shiny Express creates its app only when the attribute is requested.
    return find_app(lambda name: getattr(module, name, None))


def run_as_main() -> dict[str, Any]:
    """Runs the app as `python app.py` does, including the code below `if __name__ == "__main__"`."""
    return runpy.run_module(module_name(), run_name="__main__", alter_sys=True)


def find_app(look_up: Callable[[str], Any]) -> Any:
    name, _, attribute = ENTRY.partition(":")
    for candidate in [attribute] if attribute else OBJECTS + FACTORIES:
        found = look_up(candidate)
        if found is not None:
            return found() if candidate in FACTORIES else found
    sys.exit(f"Error: {name} has no object named {attribute or 'app'}; set the entrypoint to module:object")


def script():
    name = ENTRY.partition(":")[0]
    return name if os.path.exists(name) else name + ".py"


def wsgi(app):
    from werkzeug.serving import make_server

    def forwarded(environ, start_response):
        environ["SCRIPT_NAME"] = environ.get("HTTP_X_FORWARDED_PREFIX", "").rstrip("/")
        environ["wsgi.url_scheme"] = environ.get("HTTP_X_FORWARDED_PROTO", "http")
        return app(environ, start_response)

    make_server("unix://" + SOCKET, 0, forwarded, threaded=True).serve_forever()


def path_holds_root():
    """ASGI requires the prefix in the path, but Starlette before 0.33 expects the path without it."""
    try:
        return tuple(map(int, importlib.metadata.version("starlette").split(".")[:2])) >= (0, 33)
    except importlib.metadata.PackageNotFoundError:
        return True


def asgi(app):
    import uvicorn

    holds_root = path_holds_root()

    async def forwarded(scope, receive, send):
        if scope["type"] != "lifespan":
            root = dict(scope["headers"]).get(b"x-forwarded-prefix", b"").rstrip(b"/")
            scope["root_path"] = root.decode()
            if holds_root:
                scope["path"] = root.decode() + scope["path"]
                scope["raw_path"] = root + scope["raw_path"]
        await app(scope, receive, send)

    # Only the gateway can reach the socket.
    uvicorn.run(forwarded, uds=SOCKET, forwarded_allow_ips="*", access_log=False)


def dash() -> None:
    from dash import Dash

    # An import would have to list this directory, which a session may not do.
    spec = importlib.util.spec_from_file_location("carrel_dash", os.path.dirname(__file__) + "/carrel_dash.py")
    carrel_dash = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(carrel_dash)
    apps = carrel_dash.set_prefix(PREFIX)

    def serve(app: Any, *_: Any, **__: Any) -> None:
        for created in apps:
            if created.server:
                carrel_dash.adapt(created, PREFIX)
        wsgi(getattr(app, "server", app))

    # Many apps call this without checking __name__, and it would listen on a port.
    Dash.run = Dash.run_server = lambda *_, **__: None
    variables = vars(importlib.import_module(module_name()))
    if not apps and ":" not in ENTRY and not any(name in variables for name in FACTORIES):
        Dash.run = Dash.run_server = serve
        variables = run_as_main()
    serve(find_app({"app": apps[-1] if apps else None, **variables}.get))


def flask() -> None:
    if importlib.util.find_spec("flask"):
        # As with `flask run`, a call of app.run() must not listen on a port.
        importlib.import_module("flask").Flask.run = lambda *_, **__: None
    wsgi(load())


def shiny():
    from shiny import express

    is_express = ":" not in ENTRY and express.is_express_app(script(), ".")
    asgi(express.wrap_express_app(Path(script()).resolve()) if is_express else load())


def gradio():
    import fastapi
    import gradio

    launch_signature = inspect.signature(gradio.Blocks.launch)
    supported = set(inspect.signature(gradio.mount_gradio_app).parameters) - {"server_name", "server_port", "root_path"}

    def launch(blocks: Any, *arguments: Any, **keywords: Any) -> None:
        options = {**dict(zip(list(launch_signature.parameters)[1:], arguments)), **keywords}
        # Gradio 6 still accepts a theme and styles in Blocks(), but only its own launch() applies them.
        for name in supported - set(options):
            if getattr(blocks, "_deprecated_" + name, None) is not None:
                options[name] = getattr(blocks, "_deprecated_" + name)
        ignored = sorted(set(options) - supported)
        if "auth" in ignored and options["auth"]:
            sys.exit("Error: this Gradio version cannot check the app's own password here; upgrade Gradio")
        if ignored:
            print("Carrel ignores these arguments of launch():", ", ".join(ignored))
        passed = {name: value for name, value in options.items() if name in supported}
        asgi(gradio.mount_gradio_app(fastapi.FastAPI(), blocks, path="/", root_path=PREFIX, **passed))
        sys.exit()

    # The real method would listen on a port. Its arguments include the app's password and theme.
    gradio.Blocks.launch = launch
    is_package = os.path.isdir(module_name().replace(".", "/")) and not os.path.isfile(script())
    launch(load() if is_package else find_app(run_as_main().get))


def marimo() -> None:
    from marimo import create_asgi_app

    asgi(create_asgi_app().with_app(path="", root=script()).build())


def streamlit():
    address = "unix://" + SOCKET
    # The newer server has no setting for a socket, and a session that listens on a port would have no network.
    if importlib.util.find_spec("streamlit.web.server.routes") is None:
        from streamlit.web.server.starlette import starlette_server

        address = "127.0.0.1"
        if not hasattr(starlette_server, "_bind_socket"):
            sys.exit("Error: this Streamlit version cannot use a socket; put streamlit<=1.65 in the requirements")
        starlette_server._bind_socket = lambda *_: socket.create_server(SOCKET, family=socket.AF_UNIX)
    sys.argv = ["streamlit", "run", script(), "--server.address", address, "--server.headless", "true"]
    sys.argv += ["--server.fileWatcherType", "none", "--browser.gatherUsageStats", "false"]
    runpy.run_module("streamlit", run_name="__main__")


def bokeh() -> None:
    from bokeh.command.util import build_single_handler_application

    serve_bokeh({"/": build_single_handler_application(bokeh_source())}, [])


def panel() -> None:
    from panel.io import application, server

    def serve(panels: Any, **options: Any) -> None:
        if any(value for name, value in options.items() if "auth" in name):
            sys.exit("Error: Carrel cannot use the sign-in options of panel.serve(); remove them")
        apps = application.build_applications(panels, title=options.get("title"))
        serve_bokeh({"/": next(iter(apps.values())), **apps}, server.get_static_routes(options.get("static_dirs") or {}))

    source = Path(script()).read_bytes() if os.path.isfile(script()) else b""
    if b".servable(" not in source and (b".serve(" in source or b".show(" in source):
        # Both calls end in this function, which would listen on a port.
        server.get_server = serve
        run_as_main()
    serve_bokeh({"/": application.build_single_handler_application(bokeh_source())}, server.get_static_routes({}))


def bokeh_source() -> str:
    """With main.py, the whole directory is the app, including its templates, theme and hooks."""
    return os.path.dirname(os.path.abspath(script())) if os.path.basename(script()) == "main.py" else script()


def serve_bokeh(apps: dict[str, Any], patterns: list[Any]) -> None:
    from bokeh.server.server import BaseServer
    from bokeh.server.tornado import BokehTornado
    from tornado import httpserver, ioloop, netutil, web

    if apps["/"].static_path:
        # Templates refer to these files by the name that the directory had on the author's computer.
        patterns.append((r"/(?!static/)[^/]+/static/(.*)", web.StaticFileHandler, {"path": apps["/"].static_path}))
    # the gateway has checked the origin
    routes = BokehTornado(apps, extra_websocket_origins=["*"], extra_patterns=patterns)
    server = httpserver.HTTPServer(routes, xheaders=True)
    server.add_socket(netutil.bind_unix_socket(SOCKET, mode=0o660))
    BaseServer(ioloop.IOLoop.current(), routes, server).run_until_shutdown()
    sys.exit()


def voila():
    from tornado import httpserver, ioloop, netutil
    from voila.app import Voila

    class OnSocket(Voila):
        def listen(self):
            server = httpserver.HTTPServer(self.app, xheaders=True)
            server.add_socket(netutil.bind_unix_socket(SOCKET, mode=0o660))
            ioloop.IOLoop.current().start()

    OnSocket.launch_instance([ENTRY, "--no-browser", f"--Voila.base_url={PREFIX}/", "--Voila.server_url=/"])


def main():
    # Allow the session's user and the directory's group, which is the gateway's.
    os.umask(0o007)
    sys.path[0] = os.getcwd()
    sys.argv = [script()]
    if KIND in ("bokeh", "panel"):
        # Otherwise, pages would ask for their scripts above the prefix.
        os.environ.setdefault("BOKEH_RESOURCES", "inline")
    # The main file imports its neighbors, and a project with a src directory imports its own package.
    sys.path += [os.path.abspath(path) for path in (os.path.dirname(module_name().replace(".", "/")), "src")]
    # reads the .pth files there, which PYTHONPATH doesn't
    for directory in filter(None, os.environ.get("PYTHONPATH", "").split(":")):
        site.addsitedir(directory)
    {
        "wsgi": flask,
        "asgi": lambda: asgi(load()),
        "dash": dash,
        "shiny": shiny,
        "gradio": gradio,
        "marimo": marimo,
        "streamlit": streamlit,
        "voila": voila,
        "bokeh": bokeh,
        "panel": panel,
    }[KIND]()


if __name__ == "__main__":
    main()
