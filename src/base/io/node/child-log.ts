import {openSync} from 'node:fs'

/** The descriptor on which a child writes its log. execa accepts any number, but its types only those up to 9. */
export type ChildLog = 3

/** Opens a child's log for appending. The caller must close the descriptor after spawning the child. */
export function openChildLog(path: string): ChildLog {
  return openSync(path, 'a', 0o600) as ChildLog
}
