// On a lossy disk, a broker that is not chronik's own is started so that its unsynced changes are journalled
// (native/journal.h): under a tracer, or with a preloaded library.

import {mkdirSync, realpathSync} from 'node:fs'
import type {NodeConfig} from '../../contracts/node-config.ts'
import {TraceControl} from '../../io/node/file-trace/control.ts'
import {beginIncarnation} from '../../io/node/undo-journal/journal.ts'
import type {NodeLaunch} from '../engine.ts'
import {libraryFor} from './library.ts'
import {chooseMechanism} from './mechanism.ts'
import {programAt} from './program.ts'
import {tracerPath} from './tracer.ts'

const ENV = '/usr/bin/env'

export async function withWriteTracking(node: NodeConfig, launch: NodeLaunch): Promise<NodeLaunch> {
  const [command, ...args] = [...(await trackingPrefix(node, launch.command)), launch.command, ...launch.args]
  return {...launch, command, args}
}

/** The prefix of the command for the next start. Empty on a plain disk. */
export async function trackingPrefix({unsyncedDir, dataDir}: NodeConfig, command: string): Promise<string[]> {
  if (unsyncedDir === undefined) return []
  const program = programAt(command)
  const mechanism = await chooseMechanism(program)
  mkdirSync(unsyncedDir, {recursive: true, mode: 0o700})
  const side = realpathSync(unsyncedDir)
  const control = new TraceControl(side)
  if (control.tracking === 'none') return mechanism === 'ptrace' ? [tracerPath(), '--no-sync', ENV] : [ENV]
  beginIncarnation(side, mechanism)
  control.mark('start')
  // Set by `env`, so that no shell on the way to the program loads the library.
  const prefix = [ENV, `CHRONIK_UNSYNCED_ROOT=${realpathSync(dataDir)}`, `CHRONIK_UNSYNCED_SIDE=${side}`]
  // Both end with `env`, so the command may begin with assignments.
  return mechanism === 'ptrace'
    ? [...prefix, tracerPath(), ENV]
    : [...prefix, `LD_PRELOAD=${await libraryFor(program, side)}`]
}
