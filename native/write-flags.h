#pragma once

/** What a write does, by the status flags of its descriptor and the flags of pwritev2. */
int appends(long flags, int how);
int syncs_data(long flags, int how);
int syncs_inode(long flags, int how);
int is_atomic(int how);
