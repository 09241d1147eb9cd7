/*
 * Notices when a file that was truncated to 0 is closed, because ext4 then starts to write it. Stopping at every close
 * would slow all programs down. Instead, the descriptor that truncated it is examined before each later file operation.
 */
#pragma once

/** This descriptor of a thread has truncated its file to 0. Thread 0 is this process. */
void expect_close(int thread, int fd);
int expects_close(void);
void forget_closes(void);
/** Journals and traces the closes since the last call. The caller holds no lock. */
void notice_closes(void);
