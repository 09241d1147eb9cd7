import {accessSync, constants} from 'node:fs'
import {join} from 'node:path'
import {packageRoot} from '../../base/package-root.ts'

export function tracerPath(): string {
  return join(packageRoot(), 'native', `tracer-${process.arch}`)
}

/**
 * The command, below a process that reaps its orphans where one can run here. native/reaper.h says why. With
 * `hasClock`, the command and its descendants share a new clock.
 */
export function withReaper(command: readonly string[], {hasClock = false} = {}): readonly string[] {
  if (process.platform !== 'linux') return command
  try {
    accessSync(tracerPath(), constants.X_OK)
    return [tracerPath(), hasClock ? '--clock' : '--reap', ...command]
  } catch {
    return command
  }
}
