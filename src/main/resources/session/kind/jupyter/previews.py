"""Sets up jupyter-server-proxy for previews, as part of the configuration (JupyterDriver, docs/adr/0149)."""

import inspect
import os
import sys
from typing import Any


def own_ports() -> "set[int]":
    """Returns the ports on which only this user listens. proc_net(5) describes the columns; 0A means LISTEN."""
    own: set[int] = set()
    foreign: set[int] = set()
    for table in filter(os.path.exists, ("/proc/self/net/tcp", "/proc/self/net/tcp6")):
        with open(table) as lines:
            for row in map(str.split, lines):
                if row[3] == "0A":
                    (own if int(row[7]) == os.geteuid() else foreign).add(int(row[1].split(":")[1], 16))
    return own - foreign


def restrict_to_own_ports(handlers: Any) -> None:
    """Servers that the configuration names, and other hosts that it allows, are left to the administrator."""
    from tornado.web import HTTPError

    prepare = handlers.ProxyHandler.prepare

    async def prepare_and_check(handler: Any) -> None:
        prepared = prepare(handler)
        if inspect.isawaitable(prepared):
            await prepared
        if type(handler) not in (handlers.LocalProxyHandler, handlers.RemoteProxyHandler):
            return
        host, port = ["localhost", *handler.path_args][-3:-1]
        if host in ("localhost", "127.0.0.1") and int(port) not in own_ports():
            raise HTTPError(403, "None of your programs is listening on port %s.", port)

    handlers.ProxyHandler.prepare = prepare_and_check


def serve_port_list(proxy: Any) -> None:
    """Adds a page of links at `proxy/`, because most programs print an address that is valid only on the server."""
    from jupyter_server.base.handlers import JupyterHandler
    from tornado.web import authenticated

    first_ephemeral_port = 32768
    setup_handlers = proxy.setup_handlers

    class PortList(JupyterHandler):
        @authenticated
        def get(self) -> None:
            # Kernels have ephemeral ports, which serve no pages.
            ports = sorted(port for port in own_ports() if port < first_ephemeral_port)
            links = "".join(f'<p><a href="{port}/">Open port {port}</a></p>' for port in ports)
            self.finish(
                '<!DOCTYPE html><html lang="en"><title>Previews</title><body style="font-family: sans-serif">'
                "<h1>Previews</h1>" + (links or "<p>Start a web app, and then reload this page.</p>")
            )

    def setup_all_handlers(web_app: Any, *arguments: Any) -> None:
        setup_handlers(web_app, *arguments)
        web_app.add_handlers(".*", [(web_app.settings["base_url"] + "proxy/", PortList)])

    proxy.setup_handlers = setup_all_handlers


def enable_previews(config: Any, server: Any, classic: bool) -> None:
    if not os.environ.get("CARREL_PREVIEW_PATH"):
        return
    try:
        import jupyter_server_proxy

        restrict_to_own_ports(jupyter_server_proxy.handlers)
        serve_port_list(jupyter_server_proxy)
    except Exception as error:  # The package may be missing, or be a broken copy in the user's home.
        print("Previews are off, because jupyter-server-proxy could not be loaded:", error, file=sys.stderr)
        # Tools would otherwise show links that lead nowhere.
        for name, value in list(os.environ.items()):
            if value.startswith(server.base_url + "proxy/"):
                del os.environ[name]
        return
    (server.nbserver_extensions if classic else server.jpserver_extensions).update({"jupyter_server_proxy": True})
    if classic:
        # The proxy authenticates with jupyter-server's code, which in version 2 ignores the notebook's token.
        config.IdentityProvider.token = server.token
    # Only a named server can have an entry in the launcher, and it needs an address, although this one is never used.
    entry = {"title": "Previews", "path_info": "proxy/", "category": "Other"}
    config.ServerProxy.servers.update({"carrel-previews": {"unix_socket": os.devnull, "launcher_entry": entry}})
