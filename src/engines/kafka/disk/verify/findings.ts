import {join} from 'node:path'
import {messageOf} from '../../../../base/errors.ts'
import type {DiskProblem} from '../../../api.ts'
import type {LogDir} from '../log-dir.ts'
import {parseFileName} from '../names.ts'
import type {Entry, Folder} from '../volume.ts'

/**
 * From worst to least. `CORRUPT`: data is damaged or missing, or Kafka cannot load it. `TORN`: a normal result of a
 * crash. `WARNING`: suspicious, but the files alone do not prove a fault. `open`: a broker is writing the file.
 */
export const VERDICTS = [
  'CORRUPT',
  'UNREADABLE',
  'TORN',
  'WARNING',
  'open',
  'NOT CHECKED',
  'LEFT OVER',
  'IGNORED',
  'OK',
] as const
export type Verdict = (typeof VERDICTS)[number]

/** What Kafka does about a finding at its next start. */
export interface Reaction {
  action: 'refuses-to-start' | 'fails-log-dir' | 'discards-partition' | 'truncates' | 'repairs' | 'none' | 'unknown'
  /** Completes the sentence "Kafka …". */
  text: string
  /** The log end offset after a truncation of the whole log. */
  offset?: number
}

export const REFUSES_TO_START: Reaction = {action: 'refuses-to-start', text: 'will not start'}
export const MAY_NOT_START: Reaction = {action: 'unknown', text: 'may not start'}
export const FAILS_LOG_DIR: Reaction = {
  action: 'fails-log-dir',
  text: 'will take this log directory offline, and shut down if it is the only one or holds the metadata log',
}
export const repairs = (text: string): Reaction => ({action: 'repairs', text})
export const unnoticed = (effect: string): Reaction => ({action: 'none', text: `will not repair this: ${effect}`})

export interface KafkaFinding {
  verdict: Verdict
  /** As in `DiskProblem`. The verdict still says what has caused it, which decides the remedy. */
  loss?: DiskProblem['loss']
  why: string
  /** The affected bytes. Absent if the finding is about the whole file. */
  at?: number
  bytes?: number
  /** Absent if the files at hand do not determine it. */
  kafka?: Reaction
}

const FINDINGS_MAX = 1_000

/** The result for one file or directory. */
export class FileCheck {
  readonly entry: Entry
  readonly findings: KafkaFinding[] = []
  /** Set for a file that is not verified. Kafka loads only one that is `NOT CHECKED`. */
  skipped?: 'LEFT OVER' | 'IGNORED' | 'NOT CHECKED'
  batches = 0
  records = 0
  offsets?: {first: number; last: number}

  constructor(entry: Entry) {
    this.entry = {...entry}
  }

  get verdict(): Verdict {
    return VERDICTS.find(verdict => this.findings.some(f => f.verdict === verdict)) ?? this.skipped ?? 'OK'
  }

  add(verdict: Verdict, why: string, kafka?: Reaction, place?: {at: number; bytes: number}): KafkaFinding {
    const finding: KafkaFinding = {verdict, why, at: place?.at, bytes: place?.bytes, kafka}
    if (this.findings.length < FINDINGS_MAX) this.findings.push(finding)
    return finding
  }

  /** A finding that stands for acknowledged records, if `loss` is given. */
  addLoss(loss: KafkaFinding['loss'], verdict: Verdict, why: string, kafka?: Reaction): void {
    this.add(verdict, why, kafka).loss = loss
  }

  /** Runs a reader on the file. An I/O error or invalid content becomes a finding. */
  read<T extends object>(
    reader: (path: string) => T | string,
    kafka?: Reaction,
    verdict: Verdict = 'CORRUPT',
  ): T | undefined {
    try {
      if (this.entry.error) throw new Error(this.entry.error)
      const result = reader(this.entry.path)
      if (typeof result !== 'string') return result
      this.add(verdict, result, kafka)
    } catch (error) {
      this.add('UNREADABLE', messageOf(error))
    }
    return undefined
  }
}

/** Offsets that a log lacks, both included. Without `to`, no valid batch follows. */
export interface Hole {
  from: number
  to?: number
}

/** What the scan of a partition's segments has found. */
export interface LogSummary {
  readonly isMetadata: boolean
  readonly segments: readonly Entry[]
  readonly startOffset: number
  readonly endOffset: number
  readonly endsInDamage: boolean
  /** The number of offsets that the valid batches span. */
  readonly validOffsets: number
  readonly hasTransactions: boolean
  readonly epochs: ReadonlyArray<{epoch: number; first: number}>
  /** By the finding about the bytes that had them, and are no batch any more. */
  readonly holes: ReadonlyMap<KafkaFinding, Hole>
  readonly gapsBetweenSegments: readonly Hole[]
  readonly innerGap: Hole | undefined
}

/** The results for one directory. */
export class FolderCheck {
  readonly folder: Folder
  /** It is a log directory with its node's metadata log, or beside one, so the findings tell whether Kafka starts. */
  decidesStart = false
  logDir?: LogDir
  /** Of a partition. */
  scan?: LogSummary
  readonly #entries: ReadonlyMap<string, Entry>
  readonly #checks = new Map<string, FileCheck>()

  constructor(folder: Folder) {
    this.folder = folder
    this.#entries = new Map(folder.entries.map(entry => [entry.name, entry]))
    if (folder.error) this.file('.').add('UNREADABLE', folder.error)
  }

  get files(): FileCheck[] {
    return [...this.#checks.keys()].sort().map(name => this.file(name))
  }

  /** The entries that no check has looked at yet. */
  get remaining(): Entry[] {
    return this.folder.entries.filter(({name}) => !this.#checks.has(name))
  }

  existing(name: string): FileCheck | undefined {
    return this.#entries.has(name) ? this.file(name) : undefined
  }

  /** The result for an entry, which may be missing. `.` is the directory itself. */
  file(name: string): FileCheck {
    let check = this.#checks.get(name)
    if (!check) {
      const {kind, role} = parseFileName(name)
      const path = join(this.folder.path, name)
      check = new FileCheck(
        this.#entries.get(name) ?? {path, name, kind: kind === 'other' ? 'directory' : kind, role, bytes: 0},
      )
      this.#checks.set(name, check)
    }
    return check
  }
}

/** `offsets 10 to 19 are missing` */
export function missingOffsets(from: number, to: number): string {
  return from === to ? `offset ${from} is missing` : `offsets ${from} to ${to} are missing`
}
