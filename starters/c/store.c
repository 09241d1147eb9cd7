#define _POSIX_C_SOURCE 200809L
#include "store.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct store {
    int directory;
    char *text; // The file as it was last loaded: each word ends with a zero byte.
    struct words words;
    pthread_mutex_t writing;
    // only queue
    char *popped;
    // end only
};

static void *resize(void *memory, size_t size) {
    memory = realloc(memory, size + 1);
    if (!memory) abort();
    return memory;
}

// Replaces `removed` words at `position` with `count` others, in memory.
static void replace(struct store *db, size_t position, size_t removed, char **added, size_t count) {
    struct words *words = &db->words;
    words->at = resize(words->at, (words->count + count) * sizeof(char *));
    char **start = words->at + position;
    memmove(start + count, start + removed, (words->count - position - removed) * sizeof(char *));
    for (size_t i = 0; i < count; i++) start[i] = added[i];
    words->count = words->count - removed + count;
}

// Closes a file after an error, and keeps errno.
static int fail(int file) {
    int error = errno;
    close(file);
    errno = error;
    return -1;
}

static int unlock(struct store *db, int result) {
    pthread_mutex_unlock(&db->writing);
    return result;
}

static int load(struct store *db) {
    db->words.count = 0;
    int file = openat(db->directory, "data", O_RDONLY);
    if (file < 0) return errno == ENOENT ? 0 : -1;
    struct stat status;
    if (fstat(file, &status)) return fail(file);
    db->text = resize(db->text, status.st_size);
    char *end = db->text;
    for (ssize_t n; (n = read(file, end, db->text + status.st_size - end)) != 0; end += n)
        if (n < 0) return fail(file);
    *end = 0;
    for (char *word = db->text; word < end; word += strlen(word) + 1) replace(db, db->words.count, 0, &word, 1);
    return close(file);
}

static int save(struct store *db) {
    int descriptor = openat(db->directory, "data.tmp", O_WRONLY | O_CREAT | O_TRUNC, 0666);
    if (descriptor < 0) return -1;
    FILE *file = fdopen(descriptor, "w");
    if (!file) return fail(descriptor);
    for (size_t i = 0; i < db->words.count; i++) fwrite(db->words.at[i], 1, strlen(db->words.at[i]) + 1, file);
    int failed = ferror(file) || fflush(file) || fsync(descriptor);
    if (fclose(file) || failed || renameat(db->directory, "data.tmp", db->directory, "data")) return -1;
    return fsync(db->directory);
}

int store_open(const char *path, struct store **db) {
    int directory = open(path, O_RDONLY | O_DIRECTORY);
    if (directory < 0) return -1;
    // The last process may have died between a rename and its sync.
    if (fsync(directory)) return fail(directory);
    *db = resize(NULL, sizeof **db);
    **db = (struct store){.directory = directory, .writing = PTHREAD_MUTEX_INITIALIZER};
    return 0;
}

int store_close(struct store *db) {
    int directory = db->directory;
    free(db->text);
    // only queue
    free(db->popped);
    // end only
    free(db->words.at);
    free(db);
    return close(directory);
}

int store_rewrite(struct store *db) {
    pthread_mutex_lock(&db->writing);
    return unlock(db, load(db) ? -1 : save(db));
}

// only kv
// Returns the number of words if the key is absent.
static size_t find(struct store *db, const char *key) {
    size_t i = 0;
    while (i < db->words.count && strcmp(db->words.at[i], key)) i += 2;
    return i;
}

int store_get(struct store *db, const char *key, struct words *out) {
    if (load(db)) return -1;
    size_t i = find(db, key);
    if (i < db->words.count) *out = (struct words){db->words.at + i + 1, 1};
    return 0;
}

int store_keys(struct store *db, struct words *out) {
    if (load(db)) return -1;
    *out = (struct words){db->words.at, db->words.count / 2};
    for (size_t i = 0; i < out->count; i++) out->at[i] = db->words.at[2 * i];
    return 0;
}

int store_put(struct store *db, struct words keys_and_values) {
    pthread_mutex_lock(&db->writing);
    if (load(db)) return unlock(db, -1);
    for (size_t pair = 0; pair < keys_and_values.count; pair += 2) {
        size_t i = find(db, keys_and_values.at[pair]);
        replace(db, i, i < db->words.count ? 2 : 0, keys_and_values.at + pair, 2);
    }
    return unlock(db, save(db));
}

int store_delete(struct store *db, const char *key) {
    pthread_mutex_lock(&db->writing);
    if (load(db)) return unlock(db, -1);
    size_t i = find(db, key);
    if (i < db->words.count) replace(db, i, 2, NULL, 0);
    return unlock(db, save(db));
}

// only log
// The positions of a log's words.
enum { TERM, NODE, FIRST, VALUES };

static int load_log(struct store *db) {
    static char *empty[] = {"0", "0", "1"};
    if (load(db)) return -1;
    if (db->words.count == 0) replace(db, 0, 0, empty, VALUES);
    return 0;
}

static long position_of(struct store *db, long index) {
    return VALUES + index - atol(db->words.at[FIRST]);
}

int store_read(struct store *db, struct words *out) {
    if (load_log(db)) return -1;
    if (db->words.count > VALUES) *out = (struct words){db->words.at + FIRST, db->words.count - FIRST};
    return 0;
}

int store_append(struct store *db, long index, char **values, size_t count) {
    pthread_mutex_lock(&db->writing);
    if (load_log(db)) return unlock(db, -1);
    if (position_of(db, index) != (long)db->words.count) {
        errno = EINVAL;
        return unlock(db, -1);
    }
    replace(db, db->words.count, 0, values, count);
    return unlock(db, save(db));
}

int store_truncate(struct store *db, long index) {
    pthread_mutex_lock(&db->writing);
    if (load_log(db)) return unlock(db, -1);
    db->words.count = position_of(db, index);
    return unlock(db, save(db));
}

int store_compact(struct store *db, long index) {
    pthread_mutex_lock(&db->writing);
    if (load_log(db)) return unlock(db, -1);
    if (position_of(db, index) <= VALUES) return unlock(db, 0);
    char first[24];
    snprintf(first, sizeof first, "%ld", index);
    replace(db, FIRST, position_of(db, index) - FIRST, (char *[]){first}, 1);
    return unlock(db, save(db));
}

int store_snapshot(struct store *db, long index) {
    pthread_mutex_lock(&db->writing);
    if (load_log(db)) return unlock(db, -1);
    char first[24];
    snprintf(first, sizeof first, "%ld", index + 1);
    replace(db, FIRST, db->words.count - FIRST, (char *[]){first}, 1);
    return unlock(db, save(db));
}

int store_vote(struct store *db, struct words *out) {
    if (load_log(db)) return -1;
    *out = (struct words){db->words.at + TERM, 2};
    return 0;
}

int store_set_vote(struct store *db, char *term, char *node) {
    pthread_mutex_lock(&db->writing);
    if (load_log(db)) return unlock(db, -1);
    db->words.at[TERM] = term;
    db->words.at[NODE] = node;
    return unlock(db, save(db));
}

// only queue
int store_push(struct store *db, char *value) {
    pthread_mutex_lock(&db->writing);
    if (load(db)) return unlock(db, -1);
    replace(db, db->words.count, 0, &value, 1);
    return unlock(db, save(db));
}

int store_pop(struct store *db, struct words *out) {
    pthread_mutex_lock(&db->writing);
    if (load(db)) return unlock(db, -1);
    if (db->words.count == 0) return unlock(db, 0);
    db->popped = strcpy(resize(db->popped, strlen(db->words.at[0])), db->words.at[0]);
    *out = (struct words){&db->popped, 1};
    replace(db, 0, 1, NULL, 0);
    return unlock(db, save(db));
}

// end only
