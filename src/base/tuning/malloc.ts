import {isTuned} from './switch.ts'

/**
 * Environment variables that make glibc return freed memory. By default it retains what each V8 helper thread has
 * freed, and the buffers of past workloads.
 */
export function mallocEnvironment(): Record<string, string> {
  return isTuned() ? {MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '32768', MALLOC_TRIM_THRESHOLD_: '524288'} : {}
}
