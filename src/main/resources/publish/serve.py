"""Serves the app in the working directory on a socket: python3 serve.py KIND SOCKET PREFIX

CARREL_ENTRY is a file or a module, perhaps with `:object` behind it. The gateway takes the session's prefix off each
path, and names it in X-Forwarded-Prefix.
"""

import importlib
import importlib.metadata
import importlib.util
import os
import runpy
import site
import socket
import sys

KIND, SOCKET, PREFIX = sys.argv[1:]
ENTRY = os.environ["CARREL_ENTRY"]
OBJECTS = ("app", "application", "demo")
FACTORIES = ("create_app", "make_app")


def load():
    name, _, attribute = ENTRY.partition(":")
    module = importlib.import_module(name.removesuffix(".py").replace("/", "."))
    for candidate in [attribute] if attribute else OBJECTS + FACTORIES:
        found = getattr(module, candidate, None)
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
    """As ASGI says it; Starlette before 0.33 wants it without."""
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

    # nobody but the gateway reaches the socket
    uvicorn.run(forwarded, uds=SOCKET, forwarded_allow_ips="*", access_log=False)


def dash():
    os.environ.setdefault("DASH_REQUESTS_PATHNAME_PREFIX", PREFIX + "/")
    os.environ.setdefault("DASH_ROUTES_PATHNAME_PREFIX", "/")
    app = load()
    wsgi(getattr(app, "server", app))


def shiny():
    from pathlib import Path

    from shiny import express

    is_express = ":" not in ENTRY and express.is_express_app(script(), ".")
    asgi(express.wrap_express_app(Path(script()).resolve()) if is_express else load())


def gradio():
    import fastapi
    import gradio

    # apps call it as they do on their author's computer, where it takes a port and stays
    gradio.Blocks.launch = lambda *_, **__: None
    asgi(gradio.mount_gradio_app(fastapi.FastAPI(), load(), path="/", root_path=PREFIX))


def streamlit():
    address = "unix://" + SOCKET
    # Its newer server takes no socket by the settings, and on a port the session would have no network.
    if importlib.util.find_spec("streamlit.web.server.routes") is None:
        from streamlit.web.server.starlette import starlette_server

        address = "127.0.0.1"
        if not hasattr(starlette_server, "_bind_socket"):
            sys.exit("Error: this Streamlit version cannot use a socket; put streamlit<=1.65 in the requirements")
        starlette_server._bind_socket = lambda *_: socket.create_server(SOCKET, family=socket.AF_UNIX)
    sys.argv = ["streamlit", "run", script(), "--server.address", address, "--server.headless", "true"]
    sys.argv += ["--server.fileWatcherType", "none", "--browser.gatherUsageStats", "false"]
    runpy.run_module("streamlit", run_name="__main__")


def bokeh(handlers="bokeh.command.util"):
    # pages would ask for the scripts above the prefix
    os.environ.setdefault("BOKEH_RESOURCES", "inline")
    from bokeh.server.server import BaseServer
    from bokeh.server.tornado import BokehTornado
    from tornado import httpserver, ioloop, netutil

    app = importlib.import_module(handlers).build_single_handler_application(script())
    # the gateway has checked the origin
    routes = BokehTornado({"/": app}, extra_websocket_origins=["*"])
    server = httpserver.HTTPServer(routes, xheaders=True)
    server.add_socket(netutil.bind_unix_socket(SOCKET, mode=0o660))
    BaseServer(ioloop.IOLoop.current(), routes, server).run_until_shutdown()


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
    # for its user, and for the group of its directory, which is the gateway's
    os.umask(0o007)
    sys.path[0] = os.getcwd()
    # reads the .pth files there, which PYTHONPATH doesn't
    site.addsitedir(os.environ["PYTHONPATH"])
    {
        "wsgi": lambda: wsgi(load()),
        "asgi": lambda: asgi(load()),
        "dash": dash,
        "shiny": shiny,
        "gradio": gradio,
        "streamlit": streamlit,
        "voila": voila,
        "bokeh": bokeh,
        "panel": lambda: bokeh("panel.io.application"),
    }[KIND]()


if __name__ == "__main__":
    main()
