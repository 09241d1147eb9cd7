// On a lossy disk, a broker that is not chronik's own is started so that its unsynced changes are journalled
// (native/journal.h): under a tracer, or with a preloaded library. The same mechanism redirects its connections
// (native/routes.h), on any disk.

import {mkdirSync, realpathSync} from 'node:fs'
import type {NodeConfig} from '../base/contracts/node-config.ts'
import {beginIncarnation} from '../disk/power-loss/undo/journal.ts'
import type {Mechanism} from '../disk/power-loss/undo/mechanism.ts'
import {TraceControl} from '../disk/tracer/control.ts'
import {InterpreterHooks} from '../disk/tracer/interpreter-hooks.ts'
import {libraryFor} from '../disk/tracer/library.ts'
import {chooseMechanism} from '../disk/tracer/mechanism.ts'
import {programAt} from '../disk/tracer/program.ts'
import {tracerPath} from '../disk/tracer/tracer.ts'
import {TracerWatch} from '../disk/tracer/tracer-watch.ts'
import type {NodeLaunch} from './engine.ts'

const ENV = '/usr/bin/env'

interface PrefixOptions {
  /** The node's connections are redirected as this file says. */
  routesFile?: string
  /** The program's own LD_PRELOAD. */
  preloaded?: string
  tracer?: TracerWatch
}

export async function withWriteTracking(
  node: NodeConfig,
  launch: NodeLaunch,
  routesFile?: string,
): Promise<NodeLaunch> {
  const tracer = new TracerWatch(`${node.dataDir}.tracer.pid`)
  const prefix = await trackingPrefix(node, launch.command, {routesFile, preloaded: launch.env?.LD_PRELOAD, tracer})
  const [command, ...args] = [...prefix, launch.command, ...launch.args]
  const ofHooks = node.unsyncedDir && new InterpreterHooks(node.unsyncedDir).variables(launch.env)
  return {...launch, command, args, tracer, ...(ofHooks && {env: {...launch.env, ...ofHooks}})}
}

/** The prefix of the command for the next start. Empty on a plain disk without routes. */
export async function trackingPrefix(
  {node, unsyncedDir, dataDir}: NodeConfig,
  command: string,
  {routesFile, preloaded, tracer}: PrefixOptions = {},
): Promise<string[]> {
  if (unsyncedDir === undefined && routesFile === undefined) return []
  const program = programAt(command)
  const mechanism = await chooseMechanism(program)
  const journal = unsyncedDir === undefined ? [] : beginJournal(dataDir, unsyncedDir, mechanism)
  const routes = routesFile === undefined ? [] : [`CHRONIK_ROUTES_FILE=${routesFile}`, `CHRONIK_ROUTES_NODE=${node}`]
  const variables = [...journal, ...routes]
  // Set by `env`, so that no shell on the way to the program loads the library. Each prefix ends with `env`, so the
  // command may begin with assignments.
  if (mechanism === 'ptrace') {
    const isDiscarded = unsyncedDir !== undefined && journal.length === 0
    return [
      ...(variables.length > 0 ? [ENV, ...variables] : []),
      ...(tracer?.command ?? [tracerPath()]),
      ...(isDiscarded ? ['--no-sync'] : []),
      ENV,
    ]
  }
  if (variables.length === 0) return [ENV]
  const library = await libraryFor(program, unsyncedDir ?? `${dataDir}.unsynced`)
  return [ENV, ...variables, `LD_PRELOAD=${preloaded ? `${library}:${preloaded}` : library}`]
}

/** Returns the variables that enable the journal; none if this start is not tracked. */
function beginJournal(dataDir: string, unsyncedDir: string, mechanism: Mechanism): string[] {
  mkdirSync(unsyncedDir, {recursive: true, mode: 0o700})
  const side = realpathSync(unsyncedDir)
  const control = new TraceControl(side)
  if (control.tracking === 'none') return []
  beginIncarnation(side, mechanism)
  control.mark('start')
  return [`CHRONIK_UNSYNCED_ROOT=${realpathSync(dataDir)}`, `CHRONIK_UNSYNCED_SIDE=${side}`]
}
