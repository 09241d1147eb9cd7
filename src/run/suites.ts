// Finds the labs that `verify` can run. A built-in suite is a file in labs/; the build indexes their options.

import {existsSync, readdirSync, readFileSync, realpathSync, statSync} from 'node:fs'
import {basename, extname, join, resolve} from 'node:path'
import {lacksOfEngine, lacksOfSize, type Need, unmetNeed} from '../base/contracts/capabilities.ts'
import type {EngineContract} from '../base/contracts/engine.ts'
import {ALL_VOTE_MAX} from '../base/contracts/first-members.ts'
import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import {RUN_TEST} from '../base/finding/folder.ts'
import {nearest} from '../base/nearest.ts'
import {packageRoot} from '../base/package-root.ts'
import type {LabOptions} from '../lab/api.ts'
import {SELF_TEST_CASES} from './self-test-plan.ts'

export interface Suite
  extends Pick<LabOptions, 'name' | 'phase' | 'proves' | 'damages' | 'cluster' | 'typicalMs' | 'hasBriefForm'> {
  /** The lab's `needs`: without these, the suite proves nothing. Its steps may need more. */
  requires?: readonly Need[]
}

/** The properties of the suites that the runner treats differently from other labs. */
export interface SuiteTraits {
  /**
   * The suite is the crash search. It keeps to a time limit by itself, divides its crash states among shards, and
   * stores its progress for `--continue`. It can test a command instead of a cluster.
   */
  isCrashSearch?: true
  /** The suite has workers of its own. Beside other runs, it chooses their number, whatever `--jobs` says. */
  hasWorkers?: true
  /** It judges what has happened to a running cluster, and changes nothing in it. It has no lab file. */
  isSession?: true
}

/** The number of brokers, and of separate controllers. */
export interface ClusterSize {
  nodes: number
  controllers: number
}

/** The suite that is a folder of labs, each with a run of its own. One alone is `scenarios/votes`. */
export const SCENARIOS = 'scenarios'

/** `verify all` includes this suite only with `--to`. */
export const UPGRADE = 'upgrade'

/** The suite of the crash search. */
export const CRASH_POINTS = 'crash-points'
/** This suite takes `--for` too. */
export const RESTART = 'restart'
/** This suite has the rapid faults, and takes `--leader-changes`. */
export const RAFT = 'raft'
/** The lab behind `verify app`. It needs a service, so it is not a suite. */
const APP = 'app'

const TRAITS: Readonly<Partial<Record<string, SuiteTraits>>> = {
  [CRASH_POINTS]: {isCrashSearch: true, hasWorkers: true},
  [RESTART]: {hasWorkers: true},
}

const LABS = join(packageRoot(), 'dist', 'labs')

/** The built-in suites, ordered by phase. Empty in a checkout that is not built. */
export const SUITES: readonly Suite[] = readSuites()

function readSuites(): Suite[] {
  const file = join(LABS, 'index.json')
  if (!existsSync(file)) return []
  const index = JSON.parse(readFileSync(file, 'utf8')) as Record<string, LabOptions>
  const suites = Object.entries(index).map(
    ([name, {phase, proves, damages, cluster, typicalMs, hasBriefForm, needs}]): Suite => {
      return {name, phase, proves, damages, cluster, typicalMs, hasBriefForm, requires: needs}
    },
  )
  const rank = ({phase}: Suite): number => phase ?? Number.MAX_SAFE_INTEGER
  return [
    ...suites.filter(suite => suite.name !== APP).sort((a, b) => rank(a) - rank(b)),
    {
      name: SCENARIOS,
      proves: 'A fault at the worst moment loses nothing. Each of these short labs waits for one such moment.',
      requires: ['wal-format'],
    },
  ]
}

function builtInPath(name: string): string {
  return join(LABS, `${name}.mjs`)
}

/** The size of a lab's temporary cluster. What the user asked for takes precedence. */
export function scratchSize(
  {cluster: {nodes = 3, controllers: wanted = 0} = {}}: Pick<Suite, 'cluster'>,
  {separateControllers, maxNodes = ALL_VOTE_MAX}: EngineContract,
  asked: Partial<ClusterSize>,
): ClusterSize {
  const controllers = asked.controllers ?? (separateControllers ? wanted : 0)
  return {nodes: asked.nodes ?? Math.min(nodes, Math.max(1, maxNodes - controllers)), controllers}
}

/** Why a cluster is below the lab's `nodesMin`, if it is. */
export function tooFewNodes({cluster}: Pick<Suite, 'cluster'>, {nodes, controllers}: ClusterSize): string | undefined {
  if (nodes >= (cluster?.nodesMin ?? 1)) return undefined
  return `needs ${cluster?.nodesMin} ${controllers ? 'brokers' : 'nodes'}; there ${nodes === 1 ? 'is 1' : `are ${nodes}`}`
}

/**
 * Why a suite does not apply to an engine, or with `asked` to a temporary cluster of that size. Needs that depend on
 * the running cluster are checked when it is up.
 */
export function whyNotFor(
  suite: Pick<Suite, 'requires' | 'cluster'>,
  contract: EngineContract,
  asked?: Partial<ClusterSize>,
): string | undefined {
  const reason = unmetNeed(lacksOfEngine(contract), suite.requires)?.reason
  if (reason !== undefined || !asked) return reason
  const size = scratchSize(suite, contract, asked)
  return tooFewNodes(suite, size) ?? unmetNeed(lacksOfSize(size.nodes, size.controllers), suite.requires)?.reason
}

/** Some scenarios wait for a write that is not synced yet, which a kill would leave on the disk. */
function needsPowerLoss(context: string): boolean {
  return SELF_TEST_CASES.some(({lab, powerLoss}) => lab === context && powerLoss)
}

/** The runs that a suite name or path stands for. */
export function findRuns(word: string): Array<{lab: LabModule; powerLoss?: true}> {
  if (word !== SCENARIOS || SUITES.length === 0) return [{lab: findLab(word)}]
  return readdirSync(join(LABS, SCENARIOS))
    .filter(file => extname(file) !== '.map')
    .sort()
    .map(file => `${word}/${basename(file, extname(file))}`)
    .map(context => ({lab: findLab(context), ...(needsPowerLoss(context) ? {powerLoss: true} : {})}))
}

/** A folder that is named like a suite must be written as a path, such as `./recovery`. */
export function isLabFolder(word: string): boolean {
  const isSuite = word === 'all' || ONE_SCENARIO.test(word) || SUITES.some(suite => suite.name === word)
  return !isSuite && existsSync(word) && statSync(word).isDirectory()
}

/** Its labs, and its tests that name a suite. */
export function testFilesIn(folder: string): string[] {
  const files = labFilesBelow(folder, [])
  if (files.length === 0)
    throw new UsageError(
      `${folder} has no tests: no file in it ends in .ts, .js or ${RUN_TEST}.`,
      'chronik finding save --help',
    )
  return files
}

/**
 * A helper has a name that begins with `_`, or is in such a folder. In a subfolder, a file without a default export is
 * a helper too. `above`: the real paths of the folders that lead here, to which a symbolic link may return.
 */
function labFilesBelow(folder: string, above: readonly string[]): string[] {
  const real = realpathSync(folder)
  if (above.includes(real)) return []
  const names = readdirSync(folder).filter(name => !/^[._]|\.d\.m?ts$|^node_modules$/.test(name))
  return names
    .sort((a, b) => a.localeCompare(b, 'en', {numeric: true}))
    .flatMap(name => {
      const path = join(folder, name)
      if (statSync(path, {throwIfNoEntry: false})?.isDirectory()) return labFilesBelow(path, [...above, real])
      if (name.endsWith(RUN_TEST)) return path
      return isLabFile(name) && (above.length === 0 || DEFAULT_EXPORT.test(readFileSync(path, 'utf8'))) ? path : []
    })
}

export function appLab(): LabModule {
  return {name: APP, path: builtInPath(APP), typed: APP}
}

export const SESSION_LAB: LabModule = {name: 'session', path: 'session', typed: 'session', isSession: true}

export interface LabModule extends SuiteTraits, Pick<Suite, 'requires' | 'cluster' | 'typicalMs' | 'hasBriefForm'> {
  /** The suite's name, or the file name without its extension. */
  name: string
  path: string
  /** As it was typed, for the command that repeats it. */
  typed: string
  /** A user's lab, whose errors are not bugs in chronik. */
  foreign?: boolean
}

const DEFAULT_EXPORT = /\bexport\s+default\b|\bexport\s*\{[^}]*\bdefault\b|\bmodule\.exports\s*=/
const FILE = /\.(ts|mts|js|mjs)$/
const ONE_SCENARIO = /^scenarios\/[a-z-]+$/

/** Resolves `verify WORD`: a built-in suite, or a file if WORD is a path. No directory is searched. */
export function findLab(word: string, cwd = process.cwd()): LabModule {
  if (isLabFile(word)) {
    const path = resolve(cwd, word)
    if (!existsSync(path)) throw new UsageError(`No file ${word}.`, 'chronik verify ls')
    const stem = path.slice(path.lastIndexOf('/') + 1, -extname(path).length)
    return {name: labName(stem), path, typed: word, foreign: true}
  }
  if (ONE_SCENARIO.test(word) && existsSync(builtInPath(word)))
    return {name: labName(word), path: builtInPath(word), typed: word}
  const suite = SUITES.find(s => s.name === word)
  if (SUITES.length === 0)
    throw new ChronikError(
      'CHRONIK_NOT_BUILT',
      EXIT.environment,
      'This checkout is not built: its suites are not there',
      {
        next: 'npm run build',
      },
    )
  if (suite) return {...suite, ...TRAITS[word], path: builtInPath(word), typed: word}
  const like = nearest(
    word,
    SUITES.map(s => s.name),
  )
  if (like) throw new UsageError(`No suite "${word}". Did you mean: verify ${like}`)
  throw new UsageError(
    `No suite "${word}". There is: ${SUITES.map(s => s.name).join(', ')}, or a file such as ./my-lab.ts`,
    'chronik verify ls',
  )
}

/** Lab names appear in folder names and reports, so only safe characters are kept. */
function labName(stem: string): string {
  const name = stem
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, '-')
    .replace(/^-+|-+$/g, '')
    .slice(0, 63)
  return name === '' ? 'lab' : name
}

export function isLabFile(word: string): boolean {
  return FILE.test(word)
}
