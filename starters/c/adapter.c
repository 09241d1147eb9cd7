// An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
// Replace the store_ calls with your library, then delete store.c and store.h. Log to standard error only.
#include <errno.h>
#include <stdio.h>
// only log
#include <stdlib.h>
// end only
#include <string.h>

#include "store.h"

enum { MAX_LINE = 64 * 1024, UNSUPPORTED = 1 };

static struct store *db;

// Returns 0, UNSUPPORTED, or -1 with errno set. The words in `out` follow "ok".
static int handle(const char *request, struct words args, struct words *out) {
    if (!strcmp(request, "describe")) {
        // If writes are durable only after a sync, answer "buffered" and add the request "sync".
        static char *description[] = {"kv", "durable"};
        *out = (struct words){description, 2};
        return 0;
    }
    // Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
    if (!strcmp(request, "open")) return store_open(args.at[0], &db);
    if (!strcmp(request, "close")) return store_close(db);
    // only kv
    if (!strcmp(request, "put")) return store_put(db, args);            // KEY VALUE
    if (!strcmp(request, "get")) return store_get(db, args.at[0], out); // The value, or nothing.
    // only log
    if (!strcmp(request, "append")) return store_append(db, atol(args.at[0]), args.at + 1, args.count - 1);
    if (!strcmp(request, "read")) return store_read(db, out); // The first index and all values, or nothing.
    // only queue
    if (!strcmp(request, "push")) return store_push(db, args.at[0]);
    if (!strcmp(request, "pop")) return store_pop(db, out); // The oldest value, or nothing.
    // end only

    // The rest is optional: remove what your library lacks.
    // only kv
    if (!strcmp(request, "delete")) return store_delete(db, args.at[0]); // An absent key is not an error.
    if (!strcmp(request, "batch")) return store_put(db, args);           // KEY VALUE KEY VALUE... Must be atomic.
    if (!strcmp(request, "keys")) return store_keys(db, out);
    // only log
    if (!strcmp(request, "truncate")) { // Removes the entries from the index on, then appends.
        long index = atol(args.at[0]);
        return store_truncate(db, index) ? -1 : store_append(db, index, args.at + 1, 1);
    }
    if (!strcmp(request, "compact")) return store_compact(db, atol(args.at[0]));     // Earlier entries may go.
    if (!strcmp(request, "vote")) return store_set_vote(db, args.at[0], args.at[1]); // Must be atomic.
    if (!strcmp(request, "voted")) return store_vote(db, out);                       // TERM NODE
    // end only
    if (!strcmp(request, "maintain")) return store_rewrite(db); // Compaction, a checkpoint or a flush.
    return UNSUPPORTED;
}

int main(void) {
    static char line[MAX_LINE + 1], *arguments[MAX_LINE / 2];
    while (fgets(line, sizeof line, stdin)) {
        struct words args = {arguments, 0}, out = {NULL, 0};
        const char *request = strtok(line, " \n");
        while ((args.at[args.count] = strtok(NULL, " \n"))) args.count++;

        int result = request ? handle(request, args, &out) : UNSUPPORTED;
        if (result == UNSUPPORTED) {
            puts("unsupported");
        } else if (result != 0) {
            printf("error %s\n", strerror(errno));
        } else {
            printf("ok");
            for (size_t i = 0; i < out.count; i++) printf(" %s", out.at[i]);
            printf("\n");
        }
        fflush(stdout);
    }
}
