/* Journals creations, deletions and renames, and keeps deleted files until their deletion is durable. */
#pragma once
#include "journal.h"

/**
 * Name changes are serialised. `what`: c created, m directory made, r removed, d directory removed, n renamed,
 * e exchanged, l hard link to a file outside. One path of n or e may be outside the directory.
 * Unless it is 0, the returned number goes to `name_changed` with the result of the call.
 */
uint64_t will_change_name(char what, const char *from, const char *to);
void name_changed(uint64_t number, long result);

/* The rest is for the other parts of the journal. */

extern int names_lock;
/** The last name change of each file, by inode. If two share an entry, a sync commits more than it must. */
extern uint64_t name_changes[SLOTS];
/**
 * Appends `WHAT NUMBER SECOND [FROM ID [TO ID]]`. `WHAT` is as in will_change_name, or s: this directory was synced,
 * a: all directories were, x: the change failed.
 */
void write_name(char what, uint64_t count, const char *from, struct file_id id, const char *to, struct file_id replaced);
