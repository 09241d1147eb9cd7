import {existsSync, readdirSync} from 'node:fs'
import {basename, extname, join, resolve} from 'node:path'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {packageRoot} from '../base/package-root.ts'
import {lacksOfEngine, type Need, unmetNeed} from '../contracts/capabilities.ts'
import type {EngineContract} from '../contracts/engine.ts'
import {SOUGHT} from './self-test-plan.ts'

export interface Suite {
  name: string
  phase?: number
  proves: string
  /** What it runs on, where a cluster of three nodes is not enough. */
  needs?: string
  /** The capabilities and faults without which the suite proves nothing. Its steps may need more. */
  requires?: readonly Need[]
}

/** The suite that is a folder of labs, each with a run of its own. One alone is `trials/votes`. */
export const TRIALS = 'trials'

/** `verify all` includes this suite only with `--to`. */
export const UPGRADE = 'upgrade'

/** The suites by name; there are no synonyms. Which of them are built in is seen by `dist/labs`. */
export const SUITES: readonly Suite[] = [
  {
    name: 'wal',
    phase: 1,
    proves: 'acknowledged records survive a crash; a torn or corrupt log is repaired or refused',
    needs: 'a cluster of its own: it damages files',
    requires: ['acks-all'],
  },
  {
    name: 'raft',
    phase: 2,
    proves: 'one leader per term, logs match, HardState never regresses',
    requires: ['raft-state', 'acks-all'],
  },
  {
    name: 'replication',
    phase: 3,
    proves: 'each acks level keeps its promise, and a minority cannot commit',
    requires: ['acks-all'],
  },
  {name: 'recovery', phase: 4, proves: 'nodes recover from crashes, and no acknowledged record is lost'},
  {
    name: 'transactions',
    proves: 'transactions stay atomic when coordinators and leaders crash between their calls',
    requires: ['transactions'],
  },
  {
    name: 'answers',
    proves: 'valid and invalid requests get the same responses as from Kafka, also after a failover',
    needs: 'a cluster of its own: it leaves groups and transactions behind',
    requires: ['conformance'],
  },
  {
    name: 'snapshots',
    phase: 5,
    proves: 'taking, restoring and installing snapshots loses nothing',
    requires: ['raft-state', 'disk-entries', 'acks-all', 'delete-topics'],
  },
  {
    name: 'compaction',
    proves: 'the latest value of each key survives leader crashes during compaction',
    requires: ['compaction'],
  },
  {
    name: 'metadata',
    phase: 6,
    proves: 'all nodes agree on the topics after crashes and membership changes',
    requires: ['acks-all', 'delete-topics'],
  },
  {
    name: 'storage',
    proves: 'power loss, bit flips and missing files never cause silent data loss',
    needs: 'a cluster of its own, with disks that lose what was not synced: it damages files',
    requires: ['acks-all'],
  },
  {
    name: 'power-loss',
    proves: 'acknowledged records survive crashes and power loss, as far as the engine promises',
    needs: 'disks that lose what was not synced',
    requires: ['acks-all', 'power-loss'],
  },
  {
    name: 'durability',
    proves: 'which incidents lose data with these settings, and what prevents that',
    requires: ['acks-all'],
  },
  {
    name: UPGRADE,
    proves: 'a rolling upgrade, with a crash halfway, loses nothing',
    needs: 'two releases: --engine NAME@OLD --to NAME@NEW',
  },
  {
    name: 'network',
    proves: 'partitions lose no acknowledged write',
    needs: 'links that can be cut',
    requires: ['links', 'peers'],
  },
  {
    name: 'chaos',
    proves: 'random faults under load cause no anomaly, and the cluster recovers soon after the last one',
  },
  {
    name: 'crash-points',
    proves: 'a node that dies at any named point of the broker comes back with what lay on its disk',
    needs: 'a cluster of its own: it damages files',
    requires: ['internals'],
  },
  {
    name: 'cut-points',
    proves: 'a log that is cut anywhere is recovered or refused',
    needs: 'a cluster of its own, of one node: it damages files',
    requires: ['internals'],
  },
  {
    name: TRIALS,
    proves: 'a fault at the worst moment loses nothing: short labs, each of which waits for one such moment',
    needs: 'the clusters that its labs ask for: no -c, -n, -e or --power-loss',
    requires: ['internals'],
  },
]

function builtInPath(name: string): string {
  return join(packageRoot(), 'dist', 'labs', `${name}.mjs`)
}

/** Why a suite does not apply to an engine. Needs that depend on the running cluster are checked when it is up. */
export function whyNotFor({requires}: Pick<Suite, 'requires'>, contract: EngineContract): string | undefined {
  return unmetNeed(lacksOfEngine(contract), requires)?.reason
}

export function isBuiltIn(name: string): boolean {
  return existsSync(name === TRIALS ? trialsFolder() : builtInPath(name))
}

function trialsFolder(): string {
  return join(packageRoot(), 'dist', 'labs', TRIALS)
}

/** Some trials wait for a write that is not synced yet, which a kill would leave on the disk. */
function needsPowerLoss(trial: string): boolean {
  return SOUGHT.some(({lab, powerLoss}) => lab === trial && powerLoss)
}

/** The runs that a word means. */
export function findRuns(word: string): Array<{lab: LabModule; powerLoss?: true}> {
  if (word !== TRIALS || !isBuiltIn(word)) return [{lab: findLab(word)}]
  return readdirSync(trialsFolder())
    .filter(file => extname(file) !== '.map')
    .sort()
    .map(file => `${TRIALS}/${basename(file, extname(file))}`)
    .map(trial => ({lab: findLab(trial), ...(needsPowerLoss(trial) ? {powerLoss: true} : {})}))
}

/** The lab behind `chronik verify app`, which needs a program and is no suite for that. */
export function appLab(): LabModule {
  return {name: 'app', path: builtInPath('app'), typed: 'app'}
}

export interface LabModule {
  /** Suite name, or the file's own name without its end. */
  name: string
  path: string
  /** As it was typed, for the command that repeats it. */
  typed: string
  /** Somebody's own: what goes wrong in it is no bug of chronik. */
  foreign?: boolean
  requires?: Suite['requires']
}

const FILE = /\.(ts|mts|js|mjs)$/
const TRIAL = /^trials\/[a-z-]+$/

/** What `verify WORD` means: a built-in suite, or a file that is named as one (never looked for). */
export function findLab(word: string, cwd = process.cwd()): LabModule {
  if (FILE.test(word)) {
    const path = resolve(cwd, word)
    if (!existsSync(path)) throw new UsageError(`No file ${word}.`, 'chronik verify ls')
    const stem = path.slice(path.lastIndexOf('/') + 1, -extname(path).length)
    return {name: labName(stem), path, typed: word, foreign: true}
  }
  if (TRIAL.test(word) && isBuiltIn(word)) return {name: labName(word), path: builtInPath(word), typed: word}
  const suite = SUITES.find(s => s.name === word)
  if (suite && !isBuiltIn(word))
    throw new ChronikError(
      'CHRONIK_NOT_BUILT',
      EXIT.environment,
      'This checkout is not built: its suites are not there',
      {
        next: 'npm run build',
      },
    )
  if (suite) return {name: word, path: builtInPath(word), typed: word, requires: suite.requires}
  throw new UsageError(
    `No suite "${word}". There is: ${SUITES.map(s => s.name).join(', ')}, or a file such as ./my-lab.ts`,
    'chronik verify ls',
  )
}

/** Names of labs appear in folders and reports: only what is harmless there. */
function labName(stem: string): string {
  const name = stem
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .slice(0, 63)
  return name === '' ? 'lab' : name
}
