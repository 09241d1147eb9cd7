import type {EngineName, EngineOptions} from '../contracts/engine.ts'
import type {PromiseName} from '../judge/promise/names.ts'
import type {AppRequest} from '../lab/app.ts'
import type {ClusterPlace} from '../supervisor/registry.ts'

/**
 * What the suite host is asked to run: one JSON line on its standard input. The line `interrupt` asks it to end early;
 * the end of its input too.
 */
export interface HostRequest {
  /** Path of the lab's module: built-in (.mjs) or a user's (.ts, .js, .mjs). */
  module: string
  /** The run folder: history.jsonl and nodes/ are written by the host. */
  runDir: string
  /** When the run began, on the wall: its times are told from there on. */
  startedWallMs: number
  seed: string
  /** Undefined: a scratch cluster. */
  cluster?: ClusterPlace
  nodes?: number
  controllers?: number
  engine?: EngineName
  engineOptions?: EngineOptions
  plant?: string
  /** Every kill is a power loss too; a scratch cluster gets lossy disks. */
  powerLoss?: boolean
  /** Undefined: the engine's own. */
  promise?: PromiseName
  rate?: number
  /** The acks of `topics.writer`. */
  acks?: 'all' | '1'
  /** Only these steps, by title; the others are passed over. */
  only?: string[]
  /** Engine and topic defaults of a scratch cluster; they win over the lab's. */
  settings?: Record<string, number | string | boolean>
  /** The program that is put on trial. */
  app?: AppRequest
  /** The user's limit for the whole run, which replaces the one for the start of a scratch cluster. */
  withinMs?: number
  failFast: boolean
  /** Keep data and logs of the nodes even when all passed. */
  keepAlways: boolean
  who: {name: string; pid: number}
}
