import {closeSync, openSync, readdirSync, readSync} from 'node:fs'
import {performance} from 'node:perf_hooks'
import {openFilesMax} from './open-files.ts'

/** The CPU time of a process since it began, summed over its threads. */
export interface CpuTime {
  ranMs: number
  /** Time spent runnable but waiting for a CPU. */
  waitedMs: number
  /** The processes that it has started. */
  children: readonly number[]
}

/** How long a process's thread list is cached. Listing threads costs more than reading their times. */
const THREADS_CACHED_MS = 1_000
/**
 * Their files stay open for as long, because opening is also expensive. They may use this share of the open-file limit.
 */
const OPEN_SHARE = 1 / 16
const CONTENT = Buffer.alloc(16 * 1024)

interface Thread {
  id: string
  /** Its `schedstat`, while that is kept open. */
  fd?: number
}

const threads = new Map<number, {all: readonly Thread[]; atMs: number}>()
let mayStayOpen: number | undefined

/** Undefined if the process has ended, or the system does not report CPU times. */
export function cpuTimeOf(pid: number): CpuTime | undefined {
  try {
    const time = {ranMs: 0, waitedMs: 0}
    for (const thread of threadsOf(pid)) {
      const times = timesOf(pid, thread)
      if (!times) continue
      time.ranMs += times[0] / 1e6
      time.waitedMs += times[1] / 1e6
    }
    return Number.isFinite(time.ranMs + time.waitedMs) ? {...time, children: childrenOf(pid)} : undefined
  } catch {
    forget(pid)
    return undefined
  }
}

/** Node.js and shells spawn processes from their main thread. Some kernels do not list children. */
export function childrenOf(pid: number): number[] {
  try {
    return textOf(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean).map(Number)
  } catch {
    return []
  }
}

/** Closes every file that was kept open. */
export function forgetThreads(): void {
  for (const pid of threads.keys()) forget(pid)
}

/** Undefined if the thread has ended since it was listed. The main thread lasts as long as its process. */
function timesOf(pid: number, thread: Thread): number[] | undefined {
  const path = `/proc/${pid}/task/${thread.id}/schedstat`
  mayStayOpen ??= Math.floor((openFilesMax() ?? 0) * OPEN_SHARE)
  try {
    if (thread.fd === undefined && mayStayOpen > 0) {
      thread.fd = openSync(path, 'r')
      mayStayOpen--
    }
    return (thread.fd === undefined ? textOf(path) : textIn(thread.fd)).split(' ', 2).map(Number)
  } catch (error) {
    if (thread.id === String(pid)) throw error
    return undefined
  }
}

function threadsOf(pid: number): readonly Thread[] {
  const known = threads.get(pid)
  const atMs = performance.now()
  if (known && atMs - known.atMs < THREADS_CACHED_MS) return known.all
  // Evicts processes that are no longer sampled, since they may have ended.
  for (const [other, {atMs: listedMs}] of threads) if (atMs - listedMs >= THREADS_CACHED_MS) forget(other)
  const all = readdirSync(`/proc/${pid}/task`).map(id => ({id}))
  threads.set(pid, {all, atMs})
  return all
}

function forget(pid: number): void {
  for (const {fd} of threads.get(pid)?.all ?? []) {
    if (fd === undefined) continue
    closeSync(fd)
    mayStayOpen = (mayStayOpen ?? 0) + 1
  }
  threads.delete(pid)
}

/** Reads a short /proc file of unknown size with three system calls instead of five. */
function textOf(path: string): string {
  const fd = openSync(path, 'r')
  try {
    return textIn(fd)
  } finally {
    closeSync(fd)
  }
}

function textIn(fd: number): string {
  return CONTENT.toString('latin1', 0, readSync(fd, CONTENT, 0, CONTENT.length, 0))
}
