// A stand-in for your library. It keeps a list of words in one file, which each write replaces atomically.
// Each function returns 0, or -1 with errno set. The words in `out` are valid until the next call, and that
// of a pop until the next pop. Writes may be concurrent.
#pragma once

#include <stddef.h>

struct store;

struct words {
    char **at;
    size_t count;
};

int store_open(const char *directory, struct store **db);
int store_close(struct store *db);
int store_rewrite(struct store *db);
// only kv
int store_get(struct store *db, const char *key, struct words *out);
int store_keys(struct store *db, struct words *out);
int store_put(struct store *db, struct words keys_and_values);
int store_delete(struct store *db, const char *key);
// only log
int store_read(struct store *db, struct words *out);
int store_append(struct store *db, long index, char **values, size_t count);
int store_truncate(struct store *db, long index);
int store_compact(struct store *db, long index);
int store_snapshot(struct store *db, long index);
int store_vote(struct store *db, struct words *out);
int store_set_vote(struct store *db, char *term, char *node);
// only queue
int store_push(struct store *db, char *value);
int store_pop(struct store *db, struct words *out);
// end only
