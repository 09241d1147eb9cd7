/*
 * A tracer is an orphan on purpose, and so is what a killed command leaves behind. The first process of a container
 * often reaps no orphans, as in a container job of GitHub Actions. Each would then stay as a zombie.
 */
#pragma once
#include <stdint.h>

/**
 * Forks, and returns in the child. This process adopts and reaps all orphans among its descendants, passes its signals
 * on to the child, and ends as the child does. The child is killed if this process is.
 *
 * Meanwhile it calls `work`, unless that is null, which returns the nanoseconds until its next call.
 */
void continue_below_reaper(char **words, int64_t (*work)(void));
