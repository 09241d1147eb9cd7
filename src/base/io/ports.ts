import type {ExitCode} from '../errors.ts'
import type {Random} from '../random.ts'

export type {Random}

/**
 * The broker's interface to its environment. `wal`, `client` and `broker` use files, sockets, clocks, random numbers
 * and the process only through these ports. `io/node` implements them, and `sim` simulates them.
 */
export interface Io {
  clock: Clock
  random: Random
  disk: Disk
  network: Network
  /** The network for Kafka clients, if it differs because of TLS. */
  clients?: Network
  decompress: Decompress
  compress: Compress
  /** If absent, RE2 is loaded on first use. That takes real time, which virtual time does not wait for. */
  re2?: {RE2JS: {compile(expression: string): {matches(text: string): boolean}}}
  /** Writes a line to the node's log. The implementation adds the time and the line end. */
  log(level: LogLevel, line: string): void
  /** Ends this node at once. */
  exit(code: ExitCode): never
  /**
   * A named place where a node can be made to crash (`fault points`). Undefined when it is not armed: callers write
   * `const p = io.point('x'); if (p) await p`.
   */
  point(name: string): Promise<void> | undefined
}

/**
 * Decompresses gzip, snappy, lz4 or zstd. Rejects if the input is corrupt or the output would exceed `bytesMax`.
 * Undefined if this machine lacks the codec.
 */
export type Decompress = (codec: string, compressed: Uint8Array, bytesMax: number) => Promise<Uint8Array | undefined>

/**
 * Compresses records with gzip, snappy, lz4 or zstd in Kafka's framing; undefined if this machine lacks the codec.
 * `level` applies to gzip and zstd.
 */
export type Compress = (codec: string, plain: Uint8Array, level?: number) => Promise<Uint8Array | undefined>

export type LogLevel = 'DEBUG' | 'INFO' | 'WARN' | 'ERROR'

export interface Clock {
  /** Milliseconds that never go back; fractions allowed. */
  monotonicMs(): number
  /** Milliseconds since 1970. May jump. */
  wallMs(): number
  after(ms: number, run: () => void): Cancellable
  /** Runs after the current I/O events, before the event loop waits for new ones. */
  soon(run: () => void): void
}

export interface Cancellable {
  cancel(): void
}

/** Paths are relative to the data directory, or absolute. */
export interface Disk {
  /**
   * `create`: the file must not exist · `append`: it must exist, open for reading and writing · `read`: it must exist.
   * Links are not followed.
   */
  open(path: string, mode: 'create' | 'append' | 'read'): Promise<DiskFile>
  /** Names in a directory, unordered; empty when the directory is missing. */
  list(dir: string): Promise<string[]>
  /** Also makes missing parents. The names are durable only after `syncDir` of each parent. */
  makeDir(dir: string): Promise<void>
  syncDir(dir: string): Promise<void>
  rename(from: string, to: string): Promise<void>
  remove(path: string): Promise<void>
  freeBytes(): Promise<number>
}

export interface DiskFile {
  /** Appends all chunks as one write; not durable until `sync`. The chunks may be reused once it has settled. */
  append(chunks: readonly Uint8Array[]): Promise<void>
  /** fdatasync. After it has rejected, nothing about the file can be relied on. */
  sync(): Promise<void>
  /**
   * Reads into `into` from byte `at`. Resolves to the number of bytes read, which is short only at the end of the file.
   */
  read(at: number, into: Uint8Array): Promise<number>
  truncate(size: number): Promise<void>
  size(): Promise<number>
  close(): Promise<void>
}

export interface Address {
  host: string
  port: number
}

export interface Network {
  /**
   * `onError`: no connection can be accepted for now, because file descriptors ran out; the listener recovers by
   * itself.
   */
  listen(
    at: Address | {path: string},
    onConnection: (c: Connection) => void,
    onError?: (why: Error) => void,
  ): Promise<Listener>
  /** Starts to connect. The handlers passed to `on` receive the outcome. */
  connect(to: Address | {path: string}): Connection
}

export interface Listener {
  address: Address | {path: string}
  close(): void
}

export interface ConnectionHandlers {
  open?(): void
  /** The handler owns the bytes from now on. */
  data(bytes: Uint8Array): void
  /** Everything written has been handed to the system. */
  drain?(): void
  /**
   * The other side will send nothing more, but still receives what was written. Without this handler the connection is
   * closed.
   */
  end?(): void
  /** Called once, after all others. */
  closed(why?: Error): void
}

export interface Connection {
  /** `ip:port` of the other side, for logs and limits. */
  remote: string
  write(chunks: readonly Uint8Array[]): void
  /** Bytes written and not yet handed to the system. */
  bufferedBytes(): number
  pause(): void
  resume(): void
  /** Closes when everything written has been sent. */
  close(): void
  reset(): void
  on(handlers: ConnectionHandlers): void
}

/** The synchronous, read-only view of files that `inspect` uses, for real and simulated disks. */
export interface ReadOnlyFiles {
  list(dir: string): string[]
  /** Undefined when nothing is there. Links are not followed. */
  stat(path: string): {kind: 'file' | 'directory' | 'other'; size: number} | undefined
  /** Reads into `into` from byte `at`; returns the number of bytes read, 0 at the end or after it. */
  readAt(path: string, at: number, into: Uint8Array): number
}
