// The clock that this process shares with its nodes, if it has one (docs/internals/clock.md).
import {openSync, readSync, writeSync} from 'node:fs'
import {once} from '../../once.ts'

/** The tracer sets one of these variables: the path of the clock's file, or why this machine permits no clock. */
export const CLOCK_FILE = 'CHRONIK_CLOCK_FILE'
export const CLOCK_UNAVAILABLE = 'CHRONIK_CLOCK_UNAVAILABLE'

/** Offsets in the file, which native/clock.h defines. */
const SKIPPED_AT = 4_096
const MAY_SKIP_AT = SKIPPED_AT + 13
const OBSTACLE = {at: SKIPPED_AT + 16, bytes: 240}
const CLUSTERS = {at: SKIPPED_AT + 256, bytes: 24, count: 256, allowedAt: 8, supervisorAt: 16}
const THREADS = {at: SKIPPED_AT + 317_704, bytes: 40}
const NEEDS_REAL_TIME_AT = 4
const HAS_KERNEL_TIME_AT = 12

const descriptor = once((): number | undefined => {
  const path = process.env[CLOCK_FILE]
  return path ? openSync(path, 'r+') : undefined
})

/** Without a clock, every field is zero. */
function read(at: number, bytes: number): Buffer {
  const field = Buffer.alloc(bytes)
  const fd = descriptor()
  if (fd !== undefined) readSync(fd, field, 0, bytes, at)
  return field
}

function write(at: number, field: Buffer): void {
  const fd = descriptor()
  if (fd !== undefined) writeSync(fd, field, 0, field.length, at)
}

/** How far the clocks of this process are ahead of real time. */
export function skippedMs(): number {
  return Number(read(SKIPPED_AT, 8).readBigInt64LE()) / 1e6
}

/** A new clock keeps real time until this call. */
export function beginSkipping(): void {
  write(MAY_SKIP_AT, Buffer.of(1))
}

/** Whether any time has been skipped, also by one cluster alone. */
export function hasSkipped(): boolean {
  const table = read(CLUSTERS.at, CLUSTERS.count * CLUSTERS.bytes)
  const ofClusters = Array.from({length: CLUSTERS.count}, (_, at) => table.readBigInt64LE(at * CLUSTERS.bytes))
  return skippedMs() > 0 || ofClusters.some(ns => ns > 0n)
}

export function isOnClock(pid: number): boolean {
  return read(THREADS.at + pid * THREADS.bytes, 4).readInt32LE() !== 0
}

/** The process was started on the clock, but its program could not be made to read it. */
export function hasKernelTime(pid: number): boolean {
  return read(THREADS.at + pid * THREADS.bytes + HAS_KERNEL_TIME_AT, 1)[0] !== 0
}

/** Why some or all of the idle time could not be skipped; undefined if nothing has prevented that. */
export function whyRealTime(): string | undefined {
  const [obstacle] = read(OBSTACLE.at, OBSTACLE.bytes).toString().split('\0')
  return process.env[CLOCK_UNAVAILABLE] || obstacle || undefined
}

/** The monotonic clock of one cluster's nodes, which can skip their idle time while other processes are busy. */
export interface ClusterClock {
  /** How far it is ahead of this process's clock. */
  skippedMs(): number
  /** It may skip so much from now on. This replaces the last allowance. */
  allow(ms: number): void
}

let clusters = 0

/** For the nodes that this supervisor starts from now on. Without a shared clock, it never skips. */
export function addClusterClock(supervisorPid: number): ClusterClock {
  if (++clusters >= CLUSTERS.count) return {skippedMs: () => 0, allow() {}}
  const at = CLUSTERS.at + clusters * CLUSTERS.bytes
  const skippedNs = (): bigint => read(at, 8).readBigInt64LE()
  write(at + CLUSTERS.supervisorAt, Buffer.from(Int32Array.of(supervisorPid).buffer))
  return {
    skippedMs: () => Number(skippedNs()) / 1e6,
    allow(ms) {
      const allowedNs = skippedNs() + BigInt(Math.round(ms * 1e6))
      write(at + CLUSTERS.allowedAt, Buffer.from(BigInt64Array.of(allowedNs).buffer))
    },
  }
}

let holds = 0

/** No time is skipped until the returned function is called, or this process ends. */
export function holdRealTime(): () => void {
  const change = (by: number): void => {
    holds += by
    write(THREADS.at + process.pid * THREADS.bytes + NEEDS_REAL_TIME_AT, Buffer.of(holds > 0 ? 1 : 0))
  }
  change(1)
  return once(() => change(-1))
}

/** No time is skipped while this process lives. The report gives the reason. */
export function requireRealTime(why: string): void {
  holdRealTime()
  if (whyRealTime() === undefined) write(OBSTACLE.at, Buffer.from(why).subarray(0, OBSTACLE.bytes - 1))
}

export async function inRealTime<T>(work: () => Promise<T>): Promise<T> {
  const release = holdRealTime()
  try {
    return await work()
  } finally {
    release()
  }
}
