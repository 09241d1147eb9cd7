"""A stand-in for your library. It keeps a list of words in one file, which each write replaces atomically."""

import os
from pathlib import Path


class Store:
    def __init__(self, directory):
        self._directory = Path(directory)
        # The last process may have died between a rename and its sync.
        self._sync_directory()

    def close(self):
        """No file stays open between calls."""

    def rewrite(self):
        self._save(self._load())

    # only kv
    def get(self, key):
        return self._pairs().get(key)

    def keys(self):
        return list(self._pairs())

    def put(self, pairs):
        self._save(word for pair in (self._pairs() | pairs).items() for word in pair)

    def delete(self, key):
        self._save(word for pair in self._pairs().items() if pair[0] != key for word in pair)

    def _pairs(self):
        words = self._load()
        return dict(zip(words[::2], words[1::2]))

    # only log
    def read(self):
        _, first, values = self._log()
        return first, values

    def append(self, index, added):
        vote, first, values = self._log()
        if index != first + len(values):
            raise ValueError(f"index {index} does not follow the last entry")
        self._save([*vote, first, *values, *added])

    def truncate(self, index):
        vote, first, values = self._log()
        self._save([*vote, first, *values[: index - first]])

    def compact(self, index):
        vote, first, values = self._log()
        if index > first:
            self._save([*vote, index, *values[index - first :]])

    def vote(self):
        return self._log()[0]

    def set_vote(self, term, node):
        _, first, values = self._log()
        self._save([term, node, first, *values])

    def _log(self):
        term, node, first, *values = self._load() or [0, 0, 1]
        return (term, node), int(first), values

    # only queue
    def push(self, value):
        self._save([*self._load(), value])

    def pop(self):
        values = self._load()
        if not values:
            return None
        self._save(values[1:])
        return values[0]

    # end only
    def _load(self):
        try:
            return (self._directory / "data").read_text().split()
        except FileNotFoundError:
            return []

    def _save(self, words):
        temporary = self._directory / "data.tmp"
        with temporary.open("w") as file:
            file.write(" ".join(map(str, words)))
            file.flush()
            os.fsync(file.fileno())
        temporary.replace(self._directory / "data")
        self._sync_directory()

    def _sync_directory(self):
        descriptor = os.open(self._directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
