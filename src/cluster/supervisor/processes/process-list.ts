import {readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {folderId, isOfFolder, type OfFolder} from '../files/folder-id.ts'
import {migrateStateFile} from '../files/migration.ts'
import {isAlive, type ProcessId, signalProcess} from './process-id.ts'

/** An entry of `processes.json`. Without a pid, the process was about to start. */
export interface ListedProcess extends Partial<ProcessId> {
  node: NodeId
}

/** How long the nodes of a dead supervisor may take to exit by themselves. */
const NOTICE_MS = 1_000
const GONE_MS = 5_000
const POLL_MS = 10

/**
 * A cluster's `processes.json`: each process of the supervisor, written as an intent before the spawn, and with pid and
 * start time after it. Nodes exit with their supervisor. A paused one cannot, so the next supervisor finds it here and
 * kills it.
 */
export class ProcessList {
  readonly #path: string
  readonly #folder: string
  readonly #processes = new Map<NodeId, ListedProcess>()

  constructor(dir: string) {
    this.#path = listPath(dir)
    this.#folder = folderId(dir)
  }

  intend(node: NodeId): void {
    this.#processes.set(node, {node})
    this.#write()
  }

  started(node: NodeId, id: ProcessId): void {
    this.#processes.set(node, {node, ...id})
    this.#write()
  }

  gone(node: NodeId): void {
    this.#processes.delete(node)
    this.#write()
  }

  #write(): void {
    try {
      if (this.#processes.size === 0) rmSync(this.#path, {force: true})
      else {
        const list = [...this.#processes.values()].map(p => ({...p, folder: this.#folder}))
        writeFileSync(`${this.#path}.tmp`, `${JSON.stringify(list)}\n`, {mode: 0o600})
        renameSync(`${this.#path}.tmp`, this.#path)
      }
    } catch {
      // A full disk: nodes still end with their supervisor, only a paused one could be missed.
    }
  }
}

const listPath = (dir: string): string => join(dir, 'processes.json')

/** What the last supervisor of this folder has left running or was about to start. */
export function listedProcesses(dir: string): ListedProcess[] {
  try {
    const list = JSON.parse(readFileSync(listPath(dir), 'utf8')) as Array<ListedProcess & OfFolder>
    if (!Array.isArray(list)) return []
    return list
      .filter(p => Number.isInteger(p?.node) && isOfFolder(dir, migrateStateFile(dir, p)))
      .map(({folder: _, ...p}) => p)
  } catch {
    return []
  }
}

const known = (p: ListedProcess): p is ListedProcess & ProcessId =>
  Number.isInteger(p.pid) && typeof p.startTime === 'string' && p.startTime !== ''

/** The listed processes that are still alive. */
export function stillThere(list: readonly ListedProcess[]): Array<ListedProcess & ProcessId> {
  return list.filter(known).filter(isAlive)
}

/**
 * Sends SIGKILL to the last supervisor's processes that do not exit within a second, and returns them. The caller holds
 * the lock.
 */
export async function endLeftOvers(dir: string): Promise<ListedProcess[]> {
  const list = listedProcesses(dir)
  await timeoutClock.until(() => stillThere(list).length === 0, {withinMs: NOTICE_MS, everyMs: POLL_MS})
  const ended = stillThere(list).filter(p => signalProcess(p, 'SIGKILL'))
  await timeoutClock.until(() => stillThere(ended).length === 0, {withinMs: GONE_MS, everyMs: POLL_MS})
  rmSync(listPath(dir), {force: true})
  return ended
}
