"""A log in SQLite, with the HTTP interface of store.mjs. Arguments: DIR PORT SYNCHRONOUS JOURNAL_MODE."""
import json
import sqlite3
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

directory, port, synchronous, journal_mode = sys.argv[1:]
db = sqlite3.connect(f"{directory}/log.db", isolation_level=None)
db.execute(f"PRAGMA synchronous={synchronous}")
db.execute(f"PRAGMA journal_mode={journal_mode}")
db.execute("CREATE TABLE IF NOT EXISTS records (id INTEGER PRIMARY KEY, topic TEXT, value TEXT)")


def handle(path, request):
    if path == "/create":
        return {}
    if path == "/append":
        row = db.execute("INSERT INTO records (topic, value) VALUES (?, ?)", (request["topic"], request["value"]))
        return {"offset": row.lastrowid}
    query = "SELECT id, value FROM records WHERE topic = ? AND id >= ? ORDER BY id"
    records = [{"offset": id, "value": value} for id, value in db.execute(query, (request["topic"], request["from"]))]
    return {"records": records, "end": records[-1]["offset"] + 1 if records else request["from"]}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            body = json.dumps(handle(self.path, request)).encode()
        except sqlite3.Error as error:
            sys.exit(f"error: {error}")
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


HTTPServer(("127.0.0.1", int(port)), Handler).serve_forever()
