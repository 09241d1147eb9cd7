"""A key-value server on PySyncObj with a journal.

Usage: main.py DIR HTTP_ADDRESS RAFT_ADDRESS PEER...
A request is a POST to /state, /get or /put, whose body is the JSON list of its arguments.
"""

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated

ROLES = ["follower", "candidate", "leader"]
REQUEST_TIMEOUT_SECONDS = 60
TICK_SECONDS = 0.02


class Store(SyncObj):
    def __init__(self, directory: str, address: str, peers: list[str]) -> None:
        conf = SyncObjConf(
            journalFile=f"{directory}/journal",
            fullDumpFile=f"{directory}/dump",
            # The log is short, so that a node that falls behind soon needs a snapshot.
            logCompactionMinEntries=20,
            commandsWaitLeader=False,
            connectionRetryTime=0.5,
            appendEntriesUseBatch=False,
            autoTick=False,
        )
        super().__init__(address, peers, conf)
        self.values: dict[str, str] = {}

    @replicated
    def put(self, key: str, value: str) -> None:
        self.values[key] = value

    # A read goes through the log too, so that it is linearizable.
    @replicated
    def get(self, key: str) -> str | None:
        return self.values.get(key)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        arguments = json.loads(self.rfile.read(int(self.headers["content-length"])))
        body = self.state() if self.path == "/state" else self.call(arguments)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def state(self) -> dict:
        status = store.getStatus()
        return {"role": ROLES[status["state"]], "term": status["raft_term"]}

    def call(self, arguments: list[str]) -> dict:
        method = {"/get": store.get, "/put": store.put}[self.path]
        try:
            return {"value": method(*arguments, sync=True, timeout=REQUEST_TIMEOUT_SECONDS)}
        except SyncObjException as error:
            return {"error": error.errorCode}

    def log_message(self, *_: object) -> None:
        """Requests are not logged."""


class Server(ThreadingHTTPServer):
    request_queue_size = 128


directory, http_address, raft_address, *peers = sys.argv[1:]
store = Store(directory, raft_address, peers)
host, port = http_address.split(":")
threading.Thread(target=Server((host, int(port)), Handler).serve_forever, daemon=True).start()
while True:
    store.doTick(TICK_SECONDS)
