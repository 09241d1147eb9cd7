"""An adapter for a table of DuckDB.

It never requests a checkpoint, not even when it closes the database. A checkpoint deletes the WAL, and so would hide
what the next replay of that WAL loses.
"""

import duckdb
from protocol import serve

db: duckdb.DuckDBPyConnection


def handle(request: list[str]) -> list[str] | None:
    global db
    match request:
        case ["describe"]:
            return ["kv", "durable"]
        case ["open", directory]:
            db = duckdb.connect(f"{directory}/db", config={"threads": 1})
            db.execute("PRAGMA disable_checkpoint_on_shutdown")
            db.execute("CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value TEXT)")
        case ["close"]:
            db.close()
        case ["put", key, value]:
            db.execute("INSERT OR REPLACE INTO kv VALUES (?, ?)", [key, value])
        case ["get", key]:
            return [value for (value,) in db.execute("SELECT value FROM kv WHERE key = ?", [key]).fetchall()]
        case _:
            raise NotImplementedError
    return None


serve(handle)
