import type {CpuWaits} from '../../base/cpu-waits.ts'
/** The rows that `--done` prints are treated as the records of a topic with this name, which no real topic can have. */
export const DONE_ROWS = '--done rows'

/**
 * What was observed of a service under test. Times are on the run's time axis. Each input has a number, which
 * its id encodes.
 */
export interface AppEvidence {
  beganAtMs: number
  /** They extend the limits of the checks. */
  cpuWaits?: CpuWaits
  /** Where inputs come from. With `none`, each distinct record that the service tries to write counts as an input. */
  source: 'topics' | 'feed' | 'none'
  inputTopics: string[]
  /** The outputs that the user named, including DONE_ROWS. */
  outputTopics: string[]
  /** The input topics, and all others that its consumer groups read. */
  consumedTopics: string[]
  /** The client libraries that its requests show. */
  libraries: string[]
  /** Topics on which it starts at the end while it has no committed offset. */
  startsAtEnd: string[]
  baseline?: Baseline
  /** Indexed by number. */
  inputs: Input[]
  outputs: Output[]
  reads: Read[]
  writes: Write[]
  commits: Commit[]
  lives: Incarnation[]
  assignments: Assignment[]
  faults: AppFault[]
}

/** What the service does without faults. */
export interface Baseline {
  /** Indexed by the kind of input. An empty list means that the service filters that kind out. */
  yields: Yield[][]
  /** Outputs that are judged by their final value per key. */
  aggregates: string[]
  /** Topics that only some inputs of a kind reach, and that are therefore not judged. */
  irregular?: string[]
  /** The longest time from an input to the commit of its offset. Undefined: no commit was seen. */
  commitLagMs?: number
  /** It committed every input. A service that commits every Nth record leaves the last ones uncommitted. */
  commitsAll?: boolean
}

/** What one input produces on one topic. */
export interface Yield {
  topic: string
  count: number
  /** How many of these records differ from each other. */
  distinct: number
  /** The service reads these records again, so the input's other outputs may come after its commit. */
  isReadBack?: true
}

export interface Input {
  number: number
  /** The index of its template. */
  kind: number
  text: string
  key: string
  /** Empty for a fed input. */
  topic: string
  partition: number
  /** The record's timestamp, in epoch milliseconds. */
  timestamp: number
  sentAtMs: number
  /** `info`: it may or may not have been delivered. Undefined: it is in flight. */
  result?: 'ok' | 'fail' | 'info'
  offset?: number
  /** The instance that it was fed to. */
  instance?: number
}

/** A record that carries the id of an input, as a `read_committed` consumer sees it. */
export interface Output {
  /** The number of that input. */
  number: number
  topic: string
  key?: string
  /** A checksum of key and value, without ignored fields. */
  digest: number
  partition: number
  offset: number
  atMs: number
  /**
   * It was written in place of a rejected output. `read back`: to a topic that the service reads. `doubtful`: it may
   * only be a log message.
   */
  deadLetter?: 'final' | 'read back' | 'doubtful'
  /** It was written in place of a rejected output, but contains neither that nor the input. */
  onlyMentions?: true
}

/** A fetch response with records of an input topic. */
export interface Read {
  instance: number
  topic: string
  partition: number
  /** The first offset and the one after the last. */
  from: number
  to: number
  atMs: number
}

/** The part of a produce request that goes to one partition. */
export interface Write {
  instance: number
  /** The inputs whose ids its records carry, once per record. */
  numbers: number[]
  topic: string
  partition: number
  acks: number
  idempotent: boolean
  askedAtMs: number
  /** Undefined: no response reached the instance. */
  answeredAtMs?: number
  error?: string
  /** The offset after its last record, once it is acknowledged. */
  end?: number
  /** `open`: the end of its transaction was not acknowledged. */
  transaction?: 'open' | 'committed' | 'aborted'
}

export interface Commit {
  instance: number
  group: string
  topic: string
  partition: number
  offset: number
  askedAtMs: number
  answeredAtMs?: number
  error?: string
}

/** One process of an instance, from its start to its exit. */
export interface Incarnation {
  instance: number
  beganAtMs: number
  endedAtMs?: number
  /** Set if it exited by itself: the exit status and its last lines of output. */
  alone?: {how: string; lastLines: string[]}
}

export interface Assignment {
  instance: number
  group: string
  /** Partitions of the input topics. */
  partitions: number[]
  atMs: number
}

export interface AppFault {
  /** `instance 2 killed`, `n1 killed`. */
  text: string
  atMs: number
  /** Undefined: done to a broker, or to the network. */
  instance?: number
  /** It ends a fault, so it cannot cause a loss. */
  isEnd?: true
  isKill?: true
  /** It begins a pause of the instance, or with `isEnd` ends one. */
  isPause?: true
  onBroker?: true
}

/** `1.303 s` */
export function timeIn(atMs: number): string {
  return `${(atMs / 1_000).toFixed(3)} s`
}

export function emptyAppEvidence(
  about: Pick<AppEvidence, 'beganAtMs' | 'source' | 'inputTopics' | 'outputTopics'>,
): AppEvidence {
  return {
    ...about,
    consumedTopics: [...about.inputTopics],
    libraries: [],
    startsAtEnd: [],
    inputs: [],
    outputs: [],
    reads: [],
    writes: [],
    commits: [],
    lives: [],
    assignments: [],
    faults: [],
  }
}

/** `orders/1` */
export function partitionName({topic, partition}: {topic: string; partition: number}): string {
  return `${topic}/${partition}`
}
