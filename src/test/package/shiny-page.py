"""Opens the app `counter` through the local node, and clicks until an answer is wrong or the WebSocket closes.

Usage: shiny-page.py USER:PASSWORD. Prints R's answer to each click. Never reconnects.
"""
import base64
import itertools
import json
import sys
import time
import urllib.request

import websocket

NODE = "127.0.0.1:8080"
TIMEOUT_SECONDS = 600
# Under emulation, waking the privileged starter can take most of the default start-timeout. A later start finds it awake.
MAX_STARTS = 3


def call(path, authorization, body=None):
    headers = {"Authorization": authorization, "Content-Type": "application/json"}
    request = urllib.request.Request(f"http://{NODE}/api/v1/{path}", body and json.dumps(body).encode(), headers)
    with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
        return json.load(response)


password = "Basic " + base64.b64encode(sys.argv[1].encode()).decode()
token = "Bearer " + call("tokens", password, {"scopes": ["use"]})["token"]
for attempt in range(MAX_STARTS):
    session = call("sessions", token, {"app": "counter"})
    while session["state"] not in ("ready", "ended"):
        time.sleep(2)
        session = call("sessions/" + session["id"], token)
    if "not ready within" not in (session.get("reason") or ""):
        break
assert session["state"] == "ready", session

page = websocket.create_connection(f"ws://{NODE}/s/{session['id']}/websocket/", TIMEOUT_SECONDS, header={"Authorization": token})
page.send(json.dumps({"method": "init", "data": {}}))
for click in itertools.count(1):
    page.send(json.dumps({"method": "update", "data": {"click": click}}))
    message = {}
    while "custom" not in message:
        message = json.loads(page.recv())
    answer = message["custom"]["answer"]
    assert answer["clicks"] == click, answer
    print(answer["architecture"], answer["pid"], click, flush=True)
    time.sleep(3)
