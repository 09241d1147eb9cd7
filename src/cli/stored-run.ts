// `logs`, `events`, `wal` and `hardstate` take a stored run in place of a cluster.
import {existsSync, realpathSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import type {Selector} from '../base/contracts/action.ts'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import type {NodeId} from '../base/ids.ts'
import {nodeNames} from '../base/node-names.ts'
import {oneLine} from '../base/one-line.ts'
import {findRun, readReport} from '../run/runs.ts'

export interface StoredRun {
  id: string
  dir: string
}

/** The beginning of a run's id. No node has such a name. */
const ID_PREFIX = /^\d{4}-\d\d[\w.-]*$/

/** The run that the first argument names, if it names one, and the other arguments. */
export function storedRunIn(words: readonly string[], hasClusterFlag: boolean): {run?: StoredRun; rest: string[]} {
  const [first, ...rest] = words
  const dir = first === undefined ? undefined : runFolderOf(first)
  if (dir === undefined) return {rest: [...words]}
  if (hasClusterFlag) throw new UsageError('Specify either a run or a cluster (-c, --dir), not both.')
  return {run: {id: oneLine(basename(dir)), dir}, rest}
}

function runFolderOf(word: string): string | undefined {
  if (existsSync(word)) return isRunFolder(word) ? realpathSync(word) : undefined
  return word === 'latest' || ID_PREFIX.test(word) ? findRun(word).dir : undefined
}

/** A run that was killed has a plan, and no report. */
function isRunFolder(dir: string): boolean {
  return ['plan.json', 'events.jsonl'].every(name => existsSync(join(dir, name))) || readReport(dir) !== undefined
}

export function requireNoFollow(run: StoredRun | undefined, {follow}: {follow?: boolean}): void {
  if (run && follow) throw new UsageError('--follow needs a cluster: the files of a stored run do not grow.')
}

/** The folder of the run that contains this path. */
export function enclosingRun(path: string): string | undefined {
  for (let dir = path; dirname(dir) !== dir; dir = dirname(dir)) if (isRunFolder(dir)) return dir
  return undefined
}

/** Selects among the logs or the copies that a run has kept. */
export function keptOf(
  run: StoredRun,
  kept: ReadonlyMap<NodeId, string>,
  who: Selector | undefined,
): Map<NodeId, string> {
  if (kept.size === 0) throw nothingKept(run)
  if (!who || ('role' in who && who.role === 'all')) return new Map(kept)
  if ('role' in who) throw new UsageError(`--${who.role} needs a cluster. For a run, specify the nodes by id.`)
  return new Map(
    who.nodes.map(node => {
      const path = kept.get(node)
      if (path === undefined)
        throw new UsageError(`Unknown node n${node}: ${run.id} has ${nodeNames([...kept.keys()])}.`)
      return [node, path]
    }),
  )
}

function nothingKept({id, dir}: StoredRun): ChronikError {
  const {cluster, suite} = readReport(dir) ?? {}
  let why = 'A run that passes keeps them only with --keep always.'
  if (!cluster || cluster.command) why = 'It had no cluster, or has not ended.'
  else if (!cluster.scratch && suite !== 'session') why = `They are in its cluster, ${oneLine(cluster.name)}.`
  return new ChronikError('CHRONIK_NOT_KEPT', EXIT.labState, `${id} has no files of nodes. ${why}`)
}
