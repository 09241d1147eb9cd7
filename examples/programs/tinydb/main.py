"""An adapter for TinyDB, whose JSON storage fsyncs each write."""

from protocol import serve
from tinydb import TinyDB, where

db: TinyDB


def handle(request: list[str]) -> list[str] | None:
    global db
    match request:
        case ["describe"]:
            return ["kv", "durable"]
        case ["open", directory]:
            db = TinyDB(f"{directory}/db.json")
        case ["close"]:
            db.close()
        case ["put", key, value]:
            db.upsert({"key": key, "value": value}, where("key") == key)
        case ["get", key]:
            return [document["value"] for document in db.search(where("key") == key)]
        case ["delete", key]:
            db.remove(where("key") == key)
        case _:
            raise NotImplementedError
    return None


serve(handle)
