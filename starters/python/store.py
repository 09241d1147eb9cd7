"""A stand-in for your library. It keeps its state in memory, and appends each change to a file as one line of JSON."""

import json
import os
import threading
from pathlib import Path


class Store:
    def __init__(self, directory):
        self._directory = Path(directory)
        self._writing = threading.RLock()
        # Only a file that this store has written is appended to, because any other may end with a partial line.
        self._file = None
        self._state = {
            # only kv
            "pairs": {},
            # only log
            "vote": [0, 0],
            "first": 1,
            # only log queue
            "values": [],
            # end only
        }
        if "data" in os.listdir(directory):
            for change in read_changes(self._directory / "data"):
                self._apply(*change)

    def close(self):
        file, self._file = self._file, None
        if file is not None:
            os.close(file)

    def rewrite(self):
        """Replaces the file atomically with one that holds the whole state in its first line."""
        with self._writing:
            self._rewrite()

    def _rewrite(self):
        self.close()
        temporary = self._directory / "data.tmp"
        file = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o666)
        try:
            append_change(file, ["restore", self._state])
            temporary.replace(self._directory / "data")
            sync_directory(self._directory)
        except OSError:
            os.close(file)
            raise
        self._file = file

    # only kv
    def get(self, key):
        return self._state["pairs"].get(key)

    def keys(self):
        return list(self._state["pairs"])

    def put(self, pairs):
        self._commit("put", pairs)

    def delete(self, key):
        self._commit("delete", key)

    # only log
    def read(self):
        return self._state["first"], self._state["values"]

    def append(self, index, added):
        with self._writing:
            if index != self._state["first"] + len(self._state["values"]):
                raise ValueError(f"index {index} does not follow the last entry")
            self._commit("append", added)

    def truncate(self, index):
        self._commit("truncate", index)

    def compact(self, index):
        if index > self._state["first"]:
            self._commit("compact", index)

    def install_snapshot(self, index):
        self._commit("compact", index + 1)

    def vote(self):
        return self._state["vote"]

    def set_vote(self, term, node):
        self._commit("vote", [term, node])

    # only queue
    def push(self, value):
        self._commit("append", [value])

    def pop(self):
        if not self._state["values"]:
            return None
        oldest = self._state["values"][0]
        self._commit("pop", None)
        return oldest

    # end only
    def _commit(self, name, argument):
        with self._writing:
            if self._file is None:
                self._rewrite()
            try:
                append_change(self._file, [name, argument])
            except OSError:
                # Nobody knows what the file holds now, so the next change begins a new one.
                self.close()
                raise
            self._apply(name, argument)

    def _apply(self, name, argument):
        state = self._state
        if name == "restore":
            state.update(argument)
        # only kv
        elif name == "put":
            state["pairs"].update(argument)
        elif name == "delete":
            state["pairs"].pop(argument, None)
        # only log queue
        elif name == "append":
            state["values"].extend(argument)
        # only log
        elif name == "truncate":
            del state["values"][argument - state["first"] :]
        elif name == "compact":
            del state["values"][: argument - state["first"]]
            state["first"] = argument
        elif name == "vote":
            state["vote"] = argument
        # only queue
        elif name == "pop":
            del state["values"][0]
        # end only


def read_changes(path):
    """A crash can leave the last line incomplete. Its change was not acknowledged."""
    changes = []
    try:
        for line in path.read_bytes().split(b"\n")[:-1]:
            changes.append(json.loads(line.decode()))
    except ValueError:
        pass
    return changes


def append_change(file, change):
    line = (json.dumps(change) + "\n").encode()
    while line:
        line = line[os.write(file, line) :]
    os.fsync(file)


def sync_directory(path):
    directory = os.open(path, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)
