"""Runs one cell in a new kernel of a JupyterLab on this machine, as the user's browser would, and prints its output.

Usage: notebook-cell.py URL_OF_THE_PAGE CURL_COOKIE_FILE CA_FILE KERNEL CODE
"""

import http.client
import json
import socket
import ssl
import sys
from pathlib import Path
from urllib.parse import urlsplit

import websocket

TIMEOUT_SECONDS = 300

page, cookie_file, authority, kernel, code = sys.argv[1:]
host = urlsplit(page).netloc
kernels = urlsplit(page).path.rpartition("/lab")[0] + "/api/kernels"
rows = [line.removeprefix("#HttpOnly_").split("\t") for line in Path(cookie_file).read_text().splitlines()]
cookies = "; ".join(f"{row[5]}={row[6]}" for row in rows if row[0] == host)


def connect() -> ssl.SSLSocket:
    plain = socket.create_connection(("127.0.0.1", 443), TIMEOUT_SECONDS)
    return ssl.create_default_context(cafile=authority).wrap_socket(plain, server_hostname=host)


def call(method: str, path: str, body: str) -> bytes:
    connection = http.client.HTTPConnection(host)
    connection.sock = connect()
    connection.request(method, path, body, {"Cookie": cookies, "Origin": f"https://{host}"})
    response = connection.getresponse()
    assert response.status < 300, (response.status, response.read())
    return response.read()


started = kernels + "/" + json.loads(call("POST", kernels, json.dumps({"name": kernel})))["id"]
channels = websocket.create_connection(
    f"wss://{host}{started}/channels", TIMEOUT_SECONDS, socket=connect(), cookie=cookies, origin=f"https://{host}"
)
header = {"msg_id": "cell", "msg_type": "execute_request", "session": "test", "username": "test", "version": "5.3"}
content = {"code": code, "silent": False, "store_history": True, "user_expressions": {}, "allow_stdin": False}
request = {"channel": "shell", "header": header, "parent_header": {}, "metadata": {}, "content": content}
channels.send(json.dumps(request))
while True:
    message = json.loads(channels.recv())
    if message["parent_header"].get("msg_id") != "cell":
        continue
    if message["header"]["msg_type"] in ("stream", "error"):
        print(message["content"].get("text") or message["content"].get("evalue"))
    if message["content"].get("execution_state") == "idle":
        break
call("DELETE", started, "")
