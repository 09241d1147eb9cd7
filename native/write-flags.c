#define _GNU_SOURCE
#include "write-flags.h"
#include <fcntl.h>

#define WRITE_SYNCS 6         /* RWF_DSYNC, RWF_SYNC */
#define WRITE_SYNCS_INODE 4   /* RWF_SYNC */
#define WRITE_APPENDS 0x10    /* RWF_APPEND */
#define WRITE_IN_PLACE 0x20   /* RWF_NOAPPEND */
#define WRITE_ATOMIC 0x40     /* RWF_ATOMIC */

int appends(long flags, int how) { return (how & WRITE_APPENDS) || ((flags & O_APPEND) && !(how & WRITE_IN_PLACE)); }

int syncs_data(long flags, int how) { return (flags & O_DSYNC) || (how & WRITE_SYNCS); }

int syncs_inode(long flags, int how) { return (flags & O_SYNC) == O_SYNC || (how & WRITE_SYNCS_INODE); }

int is_atomic(int how) { return (how & WRITE_ATOMIC) != 0; }
