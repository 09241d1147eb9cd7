import {existsSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import type {CpuWaitSample, CpuWaits} from '../../base/cpu-waits.ts'
import {
  type About,
  type DiskReading,
  type Evidence,
  type EvidenceSet,
  emptyEvidence,
  type Operation,
} from '../../checks/evidence.ts'
import {EqualParts} from './equal-parts.ts'
import {decompressedMembers, gzipMember} from './gzip-members.ts'
import {type ClockPoint, migrateClock, migrateLine} from './migration.ts'
import {readHistoryFile} from './read-history.ts'
import {keepShared, listsIn, type Piece, SharedList} from './shared-list.ts'
import {addLines, linesIn, piecesOf} from './text-files.ts'

/** All but the client history, which has a file of its own. */
export const EVIDENCE_FILE = 'evidence.jsonl.gz'

const KINDS = [
  'disks',
  'readings',
  'changes',
  'events',
  'faults',
  'exits',
  'starts',
  'metadata',
  'topicOrders',
  'windows',
  'replicas',
  'calls',
  'recordings',
] as const satisfies ReadonlyArray<Exclude<keyof EvidenceSet, 'history'>>
type Kind = (typeof KINDS)[number]

/**
 * The evidence that one verdict used: elements `from` up to but excluding `to` of each kind, as they were at `atMs`.
 */
export interface Judged {
  number: string
  check: string
  from: Record<Kind, number>
  to: Record<Kind, number>
  atMs: number
  about: About
}

export interface StoredEvidence {
  evidence: EvidenceSet
  judged: Judged[]
  cpuWaits: CpuWaits
  /** Where a wall-clock time, such as that of a log line, lies on the run's time axis. */
  timeOf(wallMs: number): number
}

type RecordedEvidence = Omit<StoredEvidence, 'timeOf'>

/** The journal of the cluster. */
const EVENTS_FILE = 'events.jsonl'
/** These elements are updated later, when a node has caught up or a fault is healed. */
const CHANGING: ReadonlySet<Kind> = new Set(['starts', 'faults'])

/** The start of a line that holds a chunk of a list. */
const PIECE = '{"piece":'

/** How many elements of each kind there are. */
export function countsOfKinds(evidence: EvidenceSet): Record<Kind, number> {
  const counts = {} as Record<Kind, number>
  for (const kind of KINDS) counts[kind] = evidence[kind].length
  return counts
}

/**
 * Writes one JSON line per element, `{kind: element}`, compressed. Long lists of a disk copy are written in chunks:
 * `{piece: [...]}` is a line of its own, and `{pieces: [0, 4]}` replaces the list, so that copies share them. `{kind:
 * element, at: 3}` replaces an element that has changed.
 * The file is written during the run, so that an interrupted run keeps its evidence.
 */
export class EvidenceWriter {
  readonly #dir: string
  readonly #stored: RecordedEvidence
  readonly #pieces = new Map<Piece<unknown>, number>()
  readonly #written = {...countsOfKinds(emptyEvidence()), judged: 0, cpuWaits: 0}
  #failed: unknown
  /** The JSON that was last written for each of them. */
  readonly #changing = new Map<object, string>()

  /** `wallAtZeroMs` is the wall-clock time at which the run's time axis begins. */
  constructor(dir: string, stored: RecordedEvidence, wallAtZeroMs: number) {
    this.#dir = dir
    this.#stored = stored
    writeFileSync(join(dir, EVIDENCE_FILE), gzipMember(`${JSON.stringify({evidence: 1, wallAtZeroMs})}\n`), {
      mode: 0o600,
    })
    writeFileSync(join(dir, EVENTS_FILE), '', {mode: 0o600})
  }

  /** Writes the new elements. After one failure every later call throws, because the file is incomplete. */
  add(): void {
    if (this.#failed !== undefined) throw this.#failed
    const {events} = this.#stored.evidence
    try {
      addLines(join(this.#dir, EVENTS_FILE), inJson(events.slice(this.#written.events)))
      this.#written.events = events.length
      addLines(join(this.#dir, EVIDENCE_FILE), this.#lines(), gzipMember)
    } catch (error) {
      this.#failed = error
      throw error
    }
  }

  *#lines(): Generator<string> {
    const {evidence, judged, cpuWaits} = this.#stored
    for (const kind of KINDS) {
      if (kind === 'events') continue
      const from = this.#written[kind]
      const elements: readonly object[] = evidence[kind]
      this.#written[kind] = elements.length
      if (CHANGING.has(kind)) yield* this.#changed(kind, elements, from)
      else for (const element of elements.slice(from)) yield* this.#element(kind, element)
    }
    if (cpuWaits.length > this.#written.cpuWaits)
      yield JSON.stringify({cpuWaits: cpuWaits.slice(this.#written.cpuWaits)})
    yield* inJson(judged.slice(this.#written.judged).map(one => ({judged: one})))
    this.#written.judged = judged.length
    this.#written.cpuWaits = cpuWaits.length
  }

  *#element(kind: Kind, element: object): Generator<string> {
    if (kind !== 'disks') {
      yield JSON.stringify({[kind]: element})
      return
    }
    const disk = element as DiskReading
    for (const piece of piecesIn(disk))
      if (!this.#pieces.has(piece)) {
        this.#pieces.set(piece, this.#pieces.size)
        yield JSON.stringify({piece: piece.items})
      }
    yield JSON.stringify({disks: diskInPieces(disk, this.#pieces)})
  }

  *#changed(kind: Kind, elements: readonly object[], from: number): Generator<string> {
    for (const [at, element] of elements.entries()) {
      const text = JSON.stringify(element)
      if (this.#changing.get(element) === text) continue
      this.#changing.set(element, text)
      yield JSON.stringify({[kind]: element, ...(at < from ? {at} : {})})
    }
  }
}

function* inJson(values: readonly unknown[]): Generator<string> {
  for (const value of values) yield JSON.stringify(value)
}

/** The parts of a copy that may hold a long list: itself (`records`), and the checksums of each log. */
function holdersIn(disk: DiskReading): object[] {
  return [disk, ...disk.groups.flatMap(g => g.sums ?? [])]
}

function piecesIn(disk: DiskReading): Array<Piece<unknown>> {
  return holdersIn(disk).flatMap(holder => [...listsIn(holder).values()].flatMap(list => list.pieces))
}

function inPieces<T extends object>(holder: T, written: ReadonlyMap<Piece<unknown>, number>): object {
  const lists = listsIn(holder)
  const numbers = (key: string): number[] | undefined => lists.get(key)?.pieces.map(p => written.get(p) as number)
  return Object.fromEntries(
    Object.keys(holder).map(key => [key, lists.has(key) ? {pieces: numbers(key)} : holder[key as keyof T]]),
  )
}

function diskInPieces(disk: DiskReading, written: ReadonlyMap<Piece<unknown>, number>): object {
  const groups = disk.groups.map(g => (g.sums ? {...g, sums: inPieces(g.sums, written)} : g))
  return {...inPieces(disk, written), groups}
}

/** `pieces` undefined: its lists are empty. */
function fromPieces(disk: DiskReading, pieces: ReadonlyArray<Piece<unknown>> | undefined): void {
  for (const holder of holdersIn(disk) as Array<Record<string, unknown[] & {pieces?: number[]}>>)
    for (const [key, value] of Object.entries(holder))
      if (value?.pieces) keepShared(holder, key, new SharedList(pieces ? value.pieces.map(n => pieces[n]) : []))
}

/**
 * Undefined if the run left none, as when it was killed. Throws on an invalid file. Without `lists`, copies omit their
 * client records and checksums, which are most of a long run's evidence.
 */
export function readEvidence(dir: string, o: {history?: boolean; lists?: boolean} = {}): StoredEvidence | undefined {
  const {history = true, lists = true} = o
  const path = join(dir, EVIDENCE_FILE)
  if (!existsSync(path)) return undefined
  const clock: ClockPoint[] = []
  const cpuWaits: CpuWaitSample[] = []
  let wallAtZeroMs = 0
  const stored: StoredEvidence = {
    evidence: emptyEvidence(),
    judged: [],
    cpuWaits,
    timeOf: wallMs => wallMs - wallAtZeroMs,
  }
  const pieces: Array<Piece<unknown>> = []
  const parts = new EqualParts()
  const take = (value: Record<string, unknown>): void => {
    if (value.clock) clock.push(value.clock as ClockPoint)
    else if (value.cpuWaits) cpuWaits.push(...(value.cpuWaits as CpuWaits))
    else if (value.judged) stored.judged.push(value.judged as Judged)
    else if (value.piece) pieces.push({name: '', items: value.piece as unknown[]})
    else if (value.evidence === 1) wallAtZeroMs = Number(value.wallAtZeroMs ?? 0)
    else {
      const kind = KINDS.find(k => value[k] !== undefined)
      if (!kind) throw new Error(`${path}: unknown line type`)
      if (kind === 'readings') parts.share(value.readings as NodeReading)
      if (kind === 'disks') fromPieces(value.disks as DiskReading, lists ? pieces : undefined)
      const elements = stored.evidence[kind] as unknown[]
      elements[typeof value.at === 'number' ? value.at : elements.length] = value[kind]
    }
  }
  for (const line of linesIn(decompressedMembers(path), path)) {
    if (line === '' || (!lists && line.startsWith(PIECE))) continue
    for (const value of migrateLine(JSON.parse(line))) take(value)
  }
  stored.timeOf = migrateClock(clock) ?? stored.timeOf
  stored.evidence.events = readEvents(dir)
  if (history) stored.evidence.history = readHistory(dir)
  return stored
}

function readHistory(dir: string): Operation[] {
  const path = join(dir, 'history.jsonl')
  return existsSync(path) ? readHistoryFile(path) : []
}

function readEvents(dir: string): EvidenceSet['events'] {
  const path = join(dir, EVENTS_FILE)
  if (!existsSync(path)) return []
  const events: EvidenceSet['events'] = []
  for (const line of linesIn(piecesOf(path), path)) if (line !== '') events.push(JSON.parse(line))
  return events
}

/** The evidence as it stood when this verdict was judged. */
export function asJudged({evidence, cpuWaits}: RecordedEvidence, judged: Judged): Evidence {
  const then: Evidence = {
    ...emptyEvidence(),
    cpuWaits,
    runFaults: evidence.faults.slice(0, judged.to.faults),
    runStarts: evidence.starts.slice(0, judged.to.starts),
  }
  for (const kind of KINDS) {
    const elements = evidence[kind].slice(judged.from[kind], judged.to[kind])
    Object.assign(then, {[kind]: elements})
  }
  const {atMs} = judged
  then.starts = then.starts.map(s => {
    const {awaitedAtMs = Infinity, caughtUpAtMs = Infinity, ...rest} = s
    return {...rest, ...(awaitedAtMs <= atMs && {awaitedAtMs}), ...(caughtUpAtMs <= atMs && {caughtUpAtMs})}
  })
  // The times of the history are rounded to microseconds.
  then.history = historyAt(evidence.history, Math.ceil(atMs * 1_000) / 1_000)
  return then
}

const RESPONSE_FIELDS = ['endedAtMs', 'records', 'highWatermark', 'error', 'lastStable', 'next', 'logStart'] as const

/** The history as it was at that time: later operations are absent, and those that completed later are still open. */
function historyAt(history: readonly Operation[], atMs: number): Operation[] {
  if (history.every(o => (o.endedAtMs ?? o.invokedAtMs) <= atMs)) return history as Operation[]
  return history
    .filter(o => o.invokedAtMs <= atMs)
    .map(o => {
      if ((o.endedAtMs ?? 0) <= atMs) return o
      const open: Operation = {...o, result: 'open'}
      for (const field of RESPONSE_FIELDS) delete open[field]
      // The offset of a commit or a deletion is part of its request, not of its response.
      if (o.do !== 'commit' && o.do !== 'delete') delete open.offset
      return open
    })
}
