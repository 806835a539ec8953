"""A web app that opens ports and connects to them on request. Its argument is the Unix socket to serve."""

import http.server
import socket
import socketserver
import sys
import threading


def open_socket(protocol: str, address: str) -> socket.socket:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    return socket.socket(family, socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM)


def reply(server: socket.socket) -> None:
    while True:
        try:
            if server.type == socket.SOCK_DGRAM:
                server.sendto(b"note", server.recvfrom(1)[1])
            else:
                with server.accept()[0] as client:
                    client.recv(1)
                    client.send(b"note")
        except OSError:
            pass  # The firewall has refused the reply.


def listen(protocol: str, address: str) -> str:
    server = open_socket(protocol, address)
    server.bind((address, 0))
    if protocol == "tcp":
        server.listen()
    threading.Thread(target=reply, args=(server,), daemon=True).start()
    return str(server.getsockname()[1])


def read(protocol: str, address: str, port: str, source_port: str, seconds: str) -> str:
    with open_socket(protocol, address) as client:
        client.settimeout(int(seconds))
        client.bind(("", int(source_port)))
        try:
            client.connect((address, int(port)))
        except OSError as error:
            return "refused" if isinstance(error, ConnectionRefusedError) else "not connected"
        try:
            client.send(b"?")
            return client.recv(4).decode()
        except OSError:
            return "no reply"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        action, *arguments = self.path[1:].split("/")
        result = listen(*arguments) if action == "listen" else read(*arguments) if action == "read" else ""
        self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Length: {len(result)}\r\n\r\n{result}".encode())


socketserver.ThreadingUnixStreamServer(sys.argv[1], Handler).serve_forever()
