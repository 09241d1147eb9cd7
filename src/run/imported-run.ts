import {copyFileSync, readdirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {basename, join, resolve} from 'node:path'
import {performance} from 'node:perf_hooks'
import {UsageError} from '../base/errors.ts'
import type {GroupName, NodeId} from '../base/ids.ts'
import {nodeFiles} from '../base/io/node/read-only-files.ts'
import {majorityOf} from '../base/majority.ts'
import {oneLine} from '../base/one-line.ts'
import {runCheck} from '../checks/check.ts'
import {CHECKS} from '../checks/definitions/index.ts'
import {type About, type EvidenceSet, emptyEvidence} from '../checks/evidence.ts'
import {worstOfStep} from '../checks/verdict.ts'
import {detectingReader} from '../engines/disk/detecting-reader.ts'
import {isKafkaNode} from '../engines/kafka/disk/node.ts'
import {containersIn} from '../engines/log-lines.ts'
import {engineOfFiles, type RecordedEngine} from '../engines/recorded.ts'
import {beforeAndAfter} from '../lab/before-after.ts'
import {collectDisk} from '../lab/evidence/collect.ts'
import {Copies} from '../lab/evidence/copies.ts'
import {EvidenceBook} from '../lab/evidence/evidence-book.ts'
import {captureCopies} from '../lab/evidence/log-captures/copies.ts'
import {countsOfKinds, EvidenceWriter, type Judged} from '../lab/evidence/stored-evidence.ts'
import {shellArgument} from '../lab/request.ts'
import type {ClusterReport, NumberedVerdict, StepReport} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import {writeReports} from '../report/json.ts'
import {countsOf, type Report, verdictsOf} from '../report/report.ts'
import {withFindings} from '../report/run-findings.ts'
import {concludeRun} from '../report/run-work.ts'
import {withFindingFiles} from './finding-files.ts'
import {machine} from './run.ts'
import {makeRunDir, pointLatest, prune, requireOutside, trim} from './runs.ts'
import {reportWriteError, storeReport} from './storing.ts'
import {SUITES} from './suites.ts'

/** Logs above this are not read into memory. */
const LOG_BYTES_MAX = 512 << 20

/** The checks that need neither a history nor a second replica. */
const CHECKS_OF_EACH_DISK = [
  'records-valid',
  'payloads-decode',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-per-term',
]

/** No records are collected, because there is no history to compare them with. */
const NOTHING = (): number => Number.POSITIVE_INFINITY

/** A run that chronik did not control: the nodes' directories before and after it, and their logs of the restart. */
export interface ImportedRun {
  /** Folders that hold node1, node2, … (or n1, n2, …). */
  before: string
  after: string
  logs: ReadonlyMap<NodeId, string>
  /** The run folder itself, instead of one below RUNS. */
  out?: string
  keepAlways?: boolean
}

/**
 * Applies the checks of `recovery` to those directories and logs, and writes a run's reports. `began` receives the run
 * folder first; `emit` receives every event.
 */
export function checkImportedRun(
  o: ImportedRun,
  began: (dir: string) => void,
  report: (line: HostLine) => void,
): Report {
  const before = nodeFolders(o.before, 'BEFORE')
  const after = nodeFolders(o.after, 'AFTER')
  for (const [node, path] of o.logs) {
    if (!before.has(node)) throw new UsageError(`--node-log ${node}=…: ${oneLine(o.before)} contains no node${node}`)
    const bytes = statSync(path, {throwIfNoEntry: false})
    if (!bytes?.isFile()) throw new UsageError(`--node-log ${node}=${oneLine(path)}: there is no such file`)
    if (bytes.size > LOG_BYTES_MAX)
      throw new UsageError(
        `--node-log ${node}=${oneLine(path)}: more than ${LOG_BYTES_MAX >> 20} MB; cut it to the restart`,
      )
    const why = unfitLog(readFileSync(path))
    if (why !== undefined) throw new UsageError(`--node-log ${node}=${oneLine(path)}: ${why}`)
  }
  requireOutside(o.out, [...before.values(), ...after.values(), ...o.logs.values()])
  const startedWallMs = Date.now()
  const context = new DirectoryRun(startedWallMs)
  let dir = o.out ?? ''
  try {
    dir = makeRunDir('recovery', {out: o.out, atWallMs: startedWallMs})
    began(dir)
    return context.run(o, {dir, before, after}, report)
  } catch (error) {
    throw reportWriteError(dir, error)
  }
}

/** Why a log cannot be used; undefined if it can. */
function unfitLog(log: Uint8Array): string | undefined {
  if (log[0] === 0x1f && log[1] === 0x8b) return 'it is compressed; decompress it first (gunzip)'
  // A power loss can leave zeros in a log, so only the first two bytes count.
  if (log.length > 1 && (log[0] === 0) !== (log[1] === 0))
    return 'it begins with a NUL character, as UTF-16 without a byte order mark does; save it as UTF-8'
  const containers = containersIn(log)
  if (containers.length < 2) return undefined
  const named = containers.slice(0, 5).map(oneLine).join(', ')
  return `it mixes the output of ${containers.length} containers (${named}); save each node's log in a separate file`
}

function nodeFolders(dir: string, what: string): Map<NodeId, string> {
  const found = new Map<NodeId, string>()
  if (!statSync(dir, {throwIfNoEntry: false})?.isDirectory()) throw new UsageError(`${what}: no folder ${oneLine(dir)}`)
  for (const name of readdirSync(dir)) {
    const node = Number(/^n(?:ode)?(\d{1,9})$/.exec(name)?.[1] ?? 0)
    if (node > 0 && statSync(join(dir, name)).isDirectory()) found.set(node, join(dir, name))
  }
  if (found.size === 0) throw new UsageError(`${what}: ${oneLine(dir)} contains no folder node1, node2, …`)
  return new Map([...found].sort(([a], [b]) => a - b))
}

class DirectoryRun {
  readonly #book = new EvidenceBook(() => performance.now())
  readonly #startedWallMs: number
  readonly #beganMs = performance.now()
  readonly #steps: StepReport[] = []
  readonly #judged: Judged[] = []

  constructor(startedWallMs: number) {
    this.#startedWallMs = startedWallMs
  }

  run(
    o: ImportedRun,
    at: {dir: string; before: Map<NodeId, string>; after: Map<NodeId, string>},
    emit: (line: HostLine) => void,
  ): Report {
    const {dir, before, after} = at
    const nodes = [...before.keys()]
    const {evidence} = this.#book
    for (const [node, path] of before) this.#disk(dir, node, path, 'before')
    const {engine, readLog, leaderWithinMs} = engineOf(evidence, [...before.values()])
    const {metadataGroup: metadata, offers, rules} = engine.contract
    const cluster: ClusterReport = {
      scratch: false,
      name: basename(resolve(o.before)),
      nodes: nodes.length,
      engine: engine.name,
      directories: {before: resolve(o.before), after: resolve(o.after)},
    }
    emit({say: 'cluster', cluster})
    const about: About = {
      nodes,
      quorum: majorityOf(nodes.length),
      replicas: nodes.length,
      leaderWithinMs: leaderWithinMs,
      losesUnsynced: false,
      oneMoment: true,
      engine: {metadataGroup: metadata, rules, offers},
    }
    const again = againWords(o)
    const step = (title: string, from: Partial<Record<'disks', number>>, ids: string[], note: string): void => {
      this.#step({title, from, ids, note, about, again}, emit)
    }
    step('disk contents', {}, CHECKS_OF_EACH_DISK, sumOf(evidence, metadata))
    for (const node of nodes) this.#log(dir, node, o.logs.get(node), readLog)
    step('what the nodes recovered', {}, ['hard-state-recovered', 'entries-recovered'], '')
    const first = evidence.disks.length
    for (const [node, path] of after) this.#disk(dir, node, path, 'after')
    const comparable = evidence.disks.slice(first).filter(d => d.groups.some(g => g.highWatermark !== undefined))
    const replicas = comparable.length > 1 ? ['logs-match'] : []
    step('the disks after it', {disks: first}, [...CHECKS_OF_EACH_DISK, ...replicas], '')
    step('before and after', {}, ['persisted-state-kept', 'leader-in-logs'], '')
    const report = withFindingFiles(this.#report(dir, cluster, {about, again}), dir)
    const failure = verdictsOf(report).find(({result}) => result === 'fail')
    return storeReport(dir, report, () => {
      captureCopies(dir, evidence, {metadata, failure})
      new EvidenceWriter(dir, {evidence, judged: this.#judged, cpuWaits: []}, performance.timeOrigin).add()
      const plan = {suite: 'recovery', engine: cluster.engine, ...cluster.directories, logs: [...o.logs.values()]}
      writeFileSync(join(dir, 'plan.json'), `${JSON.stringify(plan, null, 2)}\n`, {mode: 0o600})
      writeReports(dir, report)
      if (report.result === 'pass' && !o.keepAlways) trim(dir)
      pointLatest(dir)
      if (o.out === undefined) prune()
    })
  }

  #disk(runDir: string, node: NodeId, dataDir: string, which: 'before' | 'after'): void {
    const after = which === 'before' ? incarnationBefore(node) : ''
    const name = join('nodes', `n${node}-${which}`)
    const copies = new Copies(runDir, {linksSealed: false})
    this.#book.disk(
      collectDisk({
        reader: detectingReader(),
        node,
        dataDir,
        runDir,
        copies,
        after,
        atMs: this.#book.now(),
        above: NOTHING,
        name,
      }),
    )
  }

  /** Records the restart that this log shows. A log without a recovery adds no evidence. */
  #log(runDir: string, node: NodeId, path: string | undefined, read: RecordedEngine['readLog']): void {
    const file = join('nodes', `n${node}.log`)
    const told = path === undefined ? undefined : read(readFileSync(path), file)
    if (path !== undefined) copyFileSync(path, join(runDir, file))
    const incarnation = `n${node} from ${file}@${told?.began.at ?? 0}`
    const monotonicMs = this.#book.now()
    this.#book.started({node, incarnation, previous: incarnationBefore(node), orderedAtMs: monotonicMs})
    const wallMs = told?.began.wallMs ?? this.#startedWallMs
    const why = path === undefined ? `no log was given (--node-log ${node}=PATH)` : 'its log shows no recovery'
    const said = told ? {told} : {why}
    this.#book.readings([{node, source: 'log', pushed: false, incarnation, monotonicMs, wallMs, ...said}])
  }

  #step(
    o: {
      title: string
      from: Partial<Record<'disks', number>>
      ids: string[]
      note: string
      about: About
      again: string
    },
    report: (line: HostLine) => void,
  ): void {
    const number = this.#steps.length + 1
    const beganMs = this.#book.now()
    report({say: 'step', number, title: o.title})
    const {evidence} = this.#book
    const seen: EvidenceSet = {...evidence, disks: evidence.disks.slice(o.from.disks ?? 0)}
    const checks = o.ids.map((id, n): NumberedVerdict => {
      const check = CHECKS.get(id)
      if (!check) throw new Error(`no check ${id}`)
      this.#judged.push({
        number: `${number}.${n + 1}`,
        check: id,
        from: {...countsOfKinds(emptyEvidence()), disks: o.from.disks ?? 0},
        to: countsOfKinds(evidence),
        atMs: this.#book.now(),
        about: o.about,
      })
      return {...runCheck(check, seen, o.about, o.again), number: `${number}.${n + 1}`}
    })
    const step: StepReport = {
      number,
      title: o.title,
      result: worstOfStep(checks),
      atMs: Math.round(beganMs),
      tookMs: Math.round(this.#book.now() - beganMs),
      note: o.note,
      checks,
    }
    this.#steps.push(step)
    for (const verdict of checks) report({say: 'verdict', step: number, verdict})
    report({say: 'stepDone', step})
  }

  #report(dir: string, cluster: ClusterReport, {about, again}: {about: About; again: string}): Report {
    const verdicts = this.#steps.flatMap(s => s.checks)
    const tookMs = Math.round(performance.now() - this.#beganMs)
    const suite = SUITES.find(s => s.name === 'recovery')
    return {
      schema: 1,
      ...machine(),
      run: basename(dir),
      suite: 'recovery',
      ...(suite?.phase === undefined ? {} : {phase: suite.phase}),
      proves: 'The restarted nodes recovered the state on these disks, and nothing was lost.',
      startedAt: new Date(this.#startedWallMs).toISOString(),
      tookMs,
      ...concludeRun(verdicts, {}),
      counts: countsOf(verdicts),
      interrupted: false,
      cluster,
      seed: '0',
      steps: withFindings(this.#steps, {suite: 'recovery', seed: '0', mayAccept: false}),
      table: beforeAndAfter(this.#book.evidence, about, verdicts),
      times: {totalMs: tookMs},
      again,
    }
  }
}

function incarnationBefore(node: NodeId): string {
  return `n${node} before the copies`
}

/** Detects the engine from the contents of the directories. */
function engineOf({disks}: EvidenceSet, folders: readonly string[]): RecordedEngine {
  return engineOfFiles({
    hasKafkaLayout: folders.some(dir => isKafkaNode(nodeFiles, dir)),
    hasRecordKinds: disks.some(d => d.groups.some(g => g.records > 0 && !g.guessed && g.undecodable.length === 0)),
  })
}

function sumOf({disks}: EvidenceSet, metadata: GroupName): string {
  const groups = disks.flatMap(d => d.groups.filter(g => g.group === metadata))
  const entries = groups.reduce((sum, g) => sum + g.entries, 0)
  return `${entries} entries, ${groups.length} disks`
}

function againWords(o: ImportedRun): string {
  const logs = [...o.logs].map(([node, path]) => ` --node-log ${shellArgument(`${node}=${path}`)}`).join('')
  return `chronik verify from ${shellArgument(o.before)} ${shellArgument(o.after)}${logs}`
}

/** `1=PATH`, `n1=PATH` or `node1=PATH`. */
export function parseLog(text: string): [NodeId, string] {
  const match = /^(?:n(?:ode)?)?(\d{1,9})=(.+)$/s.exec(text)
  if (!match || Number(match[1]) < 1)
    throw new UsageError(`--node-log ${oneLine(text)}: expected N=PATH, such as 1=n1.log`)
  return [Number(match[1]), match[2]]
}
