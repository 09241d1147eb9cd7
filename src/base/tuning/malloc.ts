import {isTuned} from './switch.ts'

/**
 * The environment that makes glibc return freed memory. By default it keeps what each of V8's helper threads has freed,
 * and the space that the buffers of a past load have taken.
 */
export function mallocEnvironment(): Record<string, string> {
  return isTuned() ? {MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '32768', MALLOC_TRIM_THRESHOLD_: '524288'} : {}
}
