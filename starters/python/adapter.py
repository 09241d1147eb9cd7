"""An adapter for `chronik crash`: it reads one request per line, and prints one response for each.

Replace Store and the calls of `db` with your library, then delete store.py. Log to standard error only.
Needs Python 3.10 or later.
"""

import sys
from concurrent.futures import ThreadPoolExecutor

from store import Store

db = None


def handle(request):
    """Returns the words that follow "ok", if any."""
    global db
    match request:
        case ["describe"]:
            # If writes are durable only after a sync, answer "buffered" and add the request "sync".
            # If only one thread may use the library, remove "concurrent", and the threads at the end of this file.
            return ["kv", "durable", "concurrent"]
        case ["open", directory]:
            # Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
            db = Store(directory)
        case ["close"]:
            db.close()
        # only kv
        case ["put", key, value]:
            db.put({key: value})
        case ["get", key]:
            value = db.get(key)
            return [] if value is None else [value]
        # only log
        case ["append", index, *values]:
            db.append(int(index), values)
        case ["read"]:
            first, values = db.read()
            return [first, *values] if values else []
        # only queue
        case ["push", value]:
            db.push(value)
        case ["pop"]:
            value = db.pop()
            return [] if value is None else [value]
        # end only

        # The rest is optional: remove what your library lacks.
        # only kv
        case ["delete", key]:  # An absent key is not an error.
            db.delete(key)
        case ["batch", *pairs]:  # Must be atomic.
            db.put(dict(zip(pairs[::2], pairs[1::2])))
        case ["keys"]:
            return db.keys()
        # only log
        case ["truncate", index, value]:  # Removes the entries from the index on, then appends.
            db.truncate(int(index))
            db.append(int(index), [value])
        case ["compact", index]:  # The entries before the index may go.
            db.compact(int(index))
        case ["snapshot", index]:  # Discards all entries. The next one follows the index.
            db.install_snapshot(int(index))
        case ["vote", term, node]:  # Must be atomic.
            db.set_vote(int(term), int(node))
        case ["voted"]:
            return db.vote()
        # end only
        case ["maintain"]:  # Compaction, a checkpoint or a flush.
            db.rewrite()
        case _:
            raise NotImplementedError


def serve(request, earlier):
    """The responses keep the order of the requests."""
    try:
        response = ["ok", *(handle(request) or [])]
    except NotImplementedError:
        response = ["unsupported"]
    except Exception as error:
        response = ["error", *repr(error).split()]
    earlier.result()
    print(*response, flush=True)


# Writes overlap, so each gets a thread.
writers = ThreadPoolExecutor(5)
# only log
appender = ThreadPoolExecutor(1)  # Appends must reach the library in their order.
# end only
last = writers.submit(lambda: None)
for line in sys.stdin:
    request = line.split()
    if request[0] in ("open", "close", "get", "keys", "read", "voted"):
        serve(request, last)
    # only log
    elif request[0] == "append":
        last = appender.submit(serve, request, last)
    # end only
    else:
        last = writers.submit(serve, request, last)
