// An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
// Replace the store_ calls with your library, then delete store.c and store.h. Log to standard error only.
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "store.h"

enum { MAX_LINE = 64 * 1024, UNSUPPORTED = 1 };

static struct store *db;

// Returns 0, UNSUPPORTED, or -1 with errno set. The words in `out` follow "ok".
static int handle(const char *request, struct words args, struct words *out) {
    if (!strcmp(request, "describe")) {
        // If writes are durable only after a sync, answer "buffered" and add the request "sync".
        // If only one thread may use the library, remove "concurrent".
        static char *description[] = {"kv", "durable", "concurrent"};
        *out = (struct words){description, sizeof description / sizeof *description};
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
    if (!strcmp(request, "snapshot")) return store_snapshot(db, atol(args.at[0]));   // Discards all entries.
    if (!strcmp(request, "vote")) return store_set_vote(db, args.at[0], args.at[1]); // Must be atomic.
    if (!strcmp(request, "voted")) return store_vote(db, out);                       // TERM NODE
    // end only
    if (!strcmp(request, "maintain")) return store_rewrite(db); // Compaction, a checkpoint or a flush.
    return UNSUPPORTED;
}

struct request {
    long number; // They are counted from 1.
    long follows; // It begins once this request has its response.
    char line[MAX_LINE + 1], *arguments[MAX_LINE / 2];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t has_printed = PTHREAD_COND_INITIALIZER;
static long printed;

static void await_response(long number) {
    pthread_mutex_lock(&lock);
    while (printed < number) pthread_cond_wait(&has_printed, &lock);
    pthread_mutex_unlock(&lock);
}

// The responses keep the order of the requests.
static void *serve(void *pointer) {
    struct request *request = pointer;
    struct words args = {request->arguments, 0}, out = {NULL, 0};
    char *rest, *name = strtok_r(request->line, " \n", &rest);
    while ((args.at[args.count] = strtok_r(NULL, " \n", &rest))) args.count++;

    await_response(request->follows);
    int result = name ? handle(name, args, &out) : UNSUPPORTED, error = errno;
    await_response(request->number - 1);
    pthread_mutex_lock(&lock);
    if (result == UNSUPPORTED) {
        puts("unsupported");
    } else if (result != 0) {
        printf("error %s\n", strerror(error));
    } else {
        printf("ok");
        for (size_t i = 0; i < out.count; i++) printf(" %s", out.at[i]);
        printf("\n");
    }
    fflush(stdout);
    printed++;
    pthread_cond_broadcast(&has_printed);
    pthread_mutex_unlock(&lock);
    free(request);
    return NULL;
}

static int is_write(const char *line) {
    static const char *others[] = {"open ", "close\n", "get ", "keys\n", "read\n", "voted\n"};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (!strncmp(line, others[i], strlen(others[i]))) return 0;
    return 1;
}

// Writes overlap, so each gets a thread.
int main(void) {
    // only log
    long last_append = 0;
    // end only
    for (long number = 1;; number++) {
        struct request *request = malloc(sizeof *request);
        if (!request) abort();
        const char *line = fgets(request->line, sizeof request->line, stdin);
        if (!line) {
            await_response(number - 1);
            return 0;
        }
        request->number = number;
        request->follows = 0;
        // only log
        if (!strncmp(line, "append ", 7)) { // Appends must reach the library in their order.
            request->follows = last_append;
            last_append = number;
        }
        // end only
        pthread_t thread;
        if (!is_write(line)) serve(request);
        else if (pthread_create(&thread, NULL, serve, request) || pthread_detach(thread)) abort();
    }
}
