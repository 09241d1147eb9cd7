import {type CrashState, cutOf} from '../../../../src/search/crash/trace/timeline.ts'

/** The bugs of the fake store, each with its cause, and the call and the file to blame. */
export const BUGS = [
  [['manifest in place'], 'rewritten-in-place manifest', 'open(O_TRUNC)', 'manifest'],
  [['id in place', 'id unsynced', 'notes in place', 'notes unsynced'], 'created-in-place id', 'create', 'id'],
  [['manifest unsynced'], 'renamed-before-fsync manifest.tmp', 'rename', 'manifest'],
  [['truncates scratch'], 'truncated-before-unlink scratch', 'truncate', 'scratch'],
  [['no checksum'], 'incomplete-write log', 'write', 'log'],
  [['log unsynced'], 'not-synced log', 'write', 'log'],
  [['responds first'], 'acknowledged-before-write log', 'write', 'log'],
  [['recovery rewrites'], 'rewritten-in-place log', 'open(O_TRUNC)', 'log'],
  [['ignores fsync error'], 'fsync-error-ignored log', 'fsync', 'log'],
] as const

/** Has the first run made this operation before the crash? */
export function isAfter(state: CrashState, kind: string, path: string): boolean {
  if (state.timeline.origin) return isAfter(state.timeline.origin, kind, path)
  return state.timeline
    .ownSteps(1, cutOf(state, 1))
    .some(({operation: o}) => o.kind === kind && o.path === path && !o.error)
}
