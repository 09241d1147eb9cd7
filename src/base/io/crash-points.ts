import {firstBytes} from '../bytes.ts'
import type {Connection, ConnectionHandlers, Disk, DiskFile, Network} from './ports.ts'

/** A named place where a node can be made to crash. */
export interface CrashPoint {
  name: string
  /** When it is reached, such as `before a segment is fsynced`. */
  means: string
  /** Every replica reaches it within seconds under load, so random faults may choose it. */
  isFrequent?: boolean
}

/** Names for the files in a data directory; the first pattern that matches counts. */
const FILES: ReadonlyArray<[name: string, words: string, path: RegExp]> = [
  ['metadata-wal', 'a segment of the metadata group', /^wal\/__meta\/__raft_metadata\/\d+\/wal_\d+_\d+\.log$/],
  ['snapshot', 'a snapshot file', /\.snap(\.tmp)?$/],
  ['partition-wal', 'a segment of a topic partition', /(^|\/)wal_\d+_\d+\.log$/],
  ['sidecar', 'the sidecar of a sealed segment', /(^|\/)wal_\d+_\d+\.idx$/],
  ['groups-log', 'groups.log, the list of groups', /^groups\.log$/],
  ['topic-file', "topic.json, a topic's id", /(^|\/)topic\.json$/],
  ['kept-aside', 'the backup of a tail to be truncated', /\/cut\/[^/]+$/],
  ['directory', 'a directory', /^.*$/],
]

type Call = 'create' | 'append' | 'sync' | 'truncate' | 'rename' | 'remove'
type When = 'before' | 'inside' | 'after'

const CALLS: Record<Call, string> = {
  create: 'is created',
  append: 'is written to',
  sync: 'is fsynced',
  truncate: 'is truncated',
  rename: 'is renamed into place',
  remove: 'is removed',
}

/** The calls that a broker makes on each kind of file. */
const CALLS_BY_FILE: Record<string, readonly Call[]> = {
  'metadata-wal': ['create', 'append', 'sync', 'truncate', 'remove'],
  'partition-wal': ['create', 'append', 'sync', 'truncate', 'remove'],
  sidecar: ['create', 'append', 'sync', 'remove'],
  snapshot: ['create', 'append', 'sync', 'rename', 'remove'],
  'groups-log': ['create', 'append', 'sync', 'truncate'],
  'topic-file': ['create', 'append', 'sync', 'remove'],
  'kept-aside': ['create', 'append', 'sync', 'remove'],
  directory: ['create', 'sync', 'rename'],
}

const NETWORK: readonly CrashPoint[] = [
  {name: 'peer.dial', means: 'before connecting to a peer'},
  {name: 'peer.accept', means: 'after accepting a peer connection'},
  {name: 'peer.send.before', means: 'before sending messages to a peer'},
  {name: 'peer.send.after', means: "after writing messages to a peer's socket"},
  {name: 'peer.receive', means: 'after receiving data from a peer, before processing it'},
  {name: 'client.accept', means: 'after accepting a client connection'},
  {name: 'client.receive', means: 'after receiving data from a client, before processing it'},
  {name: 'client.answer.before', means: 'before sending a response to a client'},
  {name: 'client.answer.after', means: "after writing a response to a client's socket"},
]

const FREQUENT = /^partition-wal\.(append|sync)|^peer\.(send|receive)|^client\.answer/

/** All crash points, in the order in which `fault points` lists them. */
export const CRASH_POINTS: readonly CrashPoint[] = [
  ...FILES.flatMap(([file, description]) =>
    (CALLS_BY_FILE[file] ?? []).flatMap(call =>
      whensOf(call).map(when => ({name: `${file}.${call}.${when}`, means: meaning(description, call, when)})),
    ),
  ),
  ...NETWORK,
].map(point => (FREQUENT.test(point.name) ? {...point, isFrequent: true} : point))

function whensOf(call: Call): readonly When[] {
  return call === 'append' ? ['before', 'inside', 'after'] : ['before', 'after']
}

function meaning(description: string, call: Call, when: When): string {
  if (when === 'inside') return `halfway through a write to ${description}`
  return when === 'before'
    ? `before ${description} ${CALLS[call]}`
    : `after ${description} ${past(call)}, before the call returns`
}

function past(call: Call): string {
  return CALLS[call].replace(/^is /, 'was ')
}

/**
 * Crashes a node at a named point. It wraps the I/O ports, so the broker is unaware of it. Nothing happens until a
 * point is armed.
 */
export class CrashPoints {
  readonly #die: (point: string) => never
  #armed: {name: string; left: number} | undefined

  /** `die` ends this process at once, like SIGKILL. */
  constructor(die: (point: string) => never) {
    this.#die = die
  }

  /** The node crashes the `times`-th time that it reaches this point from now on. Undefined disarms it. */
  arm(name: string | undefined, times = 1): void {
    this.#armed = name === undefined ? undefined : {name, left: times}
  }

  reached(name: string): void {
    if (this.#armed?.name === name && --this.#armed.left <= 0) this.#die(name)
  }

  /** Will the node crash the next time it reaches this point? A crash in the middle of a call has to be prepared. */
  #next(name: string): boolean {
    return this.#armed?.name === name && this.#armed.left <= 1
  }

  disk(below: Disk): Disk {
    const around = async <T>(path: string, call: Call, run: () => Promise<T>): Promise<T> => {
      if (!this.#armed) return run()
      const file = fileOf(path)
      this.reached(`${file}.${call}.before`)
      const done = await run()
      this.reached(`${file}.${call}.after`)
      return done
    }
    return {
      open: async (path, mode) =>
        this.#file(
          await (mode === 'create' ? around(path, 'create', () => below.open(path, mode)) : below.open(path, mode)),
          path,
          around,
        ),
      list: dir => below.list(dir),
      makeDir: dir => around(`${dir}/`, 'create', () => below.makeDir(dir)),
      syncDir: dir => around(`${dir}/`, 'sync', () => below.syncDir(dir)),
      rename: (from, to) => around(to, 'rename', () => below.rename(from, to)),
      remove: path => around(path, 'remove', () => below.remove(path)),
      freeBytes: () => below.freeBytes(),
    }
  }

  #file(
    file: DiskFile,
    path: string,
    around: <T>(path: string, call: Call, run: () => Promise<T>) => Promise<T>,
  ): DiskFile {
    return {
      append: chunks => {
        if (!this.#armed) return file.append(chunks)
        const inside = `${fileOf(path)}.append.inside`
        if (this.#next(inside)) return file.append(half(chunks)).then(() => this.reached(inside))
        this.reached(inside)
        return around(path, 'append', () => file.append(chunks))
      },
      sync: () => (this.#armed ? around(path, 'sync', () => file.sync()) : file.sync()),
      truncate: size => (this.#armed ? around(path, 'truncate', () => file.truncate(size)) : file.truncate(size)),
      read: (at, into) => file.read(at, into),
      size: () => file.size(),
      close: () => file.close(),
    }
  }

  /** Wraps connections between nodes (`peers`) and of Kafka clients (`clients`), but not the control socket. */
  network(below: Network, {peers, clients}: {peers: unknown; clients: unknown}): Network {
    return {
      listen: (at, onConnection, onError) => {
        const side = at === peers ? 'peer' : at === clients ? 'client' : undefined
        if (!side) return below.listen(at, onConnection, onError)
        const take = (c: Connection): void => {
          this.reached(`${side}.accept`)
          onConnection(this.#connection(c, side))
        }
        return below.listen(at, take, onError)
      },
      connect: to => {
        this.reached('peer.dial')
        return this.#connection(below.connect(to), 'peer')
      },
    }
  }

  #connection(below: Connection, side: 'peer' | 'client'): Connection {
    const [before, after] =
      side === 'peer' ? ['peer.send.before', 'peer.send.after'] : ['client.answer.before', 'client.answer.after']
    return {
      remote: below.remote,
      write: chunks => {
        this.reached(before)
        below.write(chunks)
        this.reached(after)
      },
      bufferedBytes: () => below.bufferedBytes(),
      pause: () => below.pause(),
      resume: () => below.resume(),
      close: () => below.close(),
      reset: () => below.reset(),
      on: (handlers: ConnectionHandlers) =>
        below.on({
          ...handlers,
          data: bytes => {
            this.reached(`${side}.receive`)
            handlers.data(bytes)
          },
        }),
    }
  }
}

function fileOf(path: string): string {
  return (path.endsWith('/') ? 'directory' : FILES.find(([, , pattern]) => pattern.test(path))?.[0]) ?? 'directory'
}

/** The first half of what was to be written, and at least one byte less than all of it. */
function half(chunks: readonly Uint8Array[]): Uint8Array[] {
  return firstBytes(chunks, Math.floor(chunks.reduce((sum, c) => sum + c.length, 0) / 2))
}
