// Converts the files of a cluster's directory, of any release, to today's types. No other code knows what earlier
// releases wrote there. The options of an engine are converted in src/engines, and the logs and snapshots of the
// embedded broker by their decoders.
import {readFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {DEFAULT_SETTINGS, type NodeSettings} from '../../../base/contracts/node-config.ts'
import type {EngineRef} from '../../../engines/index.ts'
import {migrateEngineRef} from '../../../engines/migration.ts'
import {isSocketFolder} from './folder.ts'
import {folderId, type OfFolder} from './folder-id.ts'

/** Converts `cluster.json`. A setting that was added later has its default, which changes nothing. */
export function migrateSpec<Spec extends EngineRef & {settings: NodeSettings}>(stored: Spec): Spec {
  return {...migrateEngineRef(stored), settings: {...DEFAULT_SETTINGS, ...stored.settings}}
}

/** Converts an action of `actions.jsonl` or of a stored run. Up to 0.6.0, `timeoutMs` was stored as `patienceMs`. */
export function migrateAction<Action extends {do: string}>(stored: Action): Action {
  const {patienceMs, ...action} = stored as Action & {patienceMs?: number}
  return (patienceMs === undefined ? action : {timeoutMs: patienceMs, ...action}) as Action
}

/**
 * Converts `supervisor.json`, the lock, or an entry of `processes.json`, which at first did not name their directory.
 * They are then of this one, unless the supervisor has its socket in another.
 */
export function migrateStateFile<State extends OfFolder>(dir: string, stored: State): State {
  return stored.folder === undefined
    ? {...stored, folder: hasSocketsElsewhere(dir) ? 'another' : folderId(dir)}
    : stored
}

/** A supervisor's sockets are in its own directory, or in a dedicated socket directory. */
function hasSocketsElsewhere(dir: string): boolean {
  try {
    const {socket} = JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8')) as {socket: string}
    const of = dirname(socket)
    return !isSocketFolder(basename(of)) && folderId(of) !== folderId(dir)
  } catch {
    return false
  }
}
