// The folder `session` of a cluster: what has happened since its supervisor started, for `verify session`. Each start
// empties it, so only the release that has written these files reads them. Their times are those of `monotonicMs`.
import {existsSync} from 'node:fs'
import {join} from 'node:path'
import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import type {GroupChange} from '../../../base/contracts/node-state.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {ClusterPlace} from '../registry.ts'

export const SESSION_DIR = 'session'

export type NodeChange = GroupChange & {node: NodeId; incarnation: string}

/** The first line of the observations. */
export interface SessionStart {
  atMs: number
  wallMs: number
  /** The first event of the journal that belongs to the session. */
  firstEvent: number
}

/** An action has ended. It has no `outcome` if it has failed. */
export interface EndedAction {
  action: Action
  beganMs: number
  /** The nodes' incarnations before it. */
  before: Array<[NodeId, string]>
  outcome?: ActionOutcome
  error?: {code?: string; message: string}
}

/** What the supervisor has observed, without its time. */
export type Observed = {change: NodeChange} | {snapshot: ClusterSnapshot} | {began: Action} | {ended: EndedAction}

export type Observation = Observed & {atMs: number}

export function sessionDirOf(clusterDir: string): string {
  return join(clusterDir, SESSION_DIR)
}

export function observationsFileOf(clusterDir: string): string {
  return join(sessionDirOf(clusterDir), 'observations.jsonl')
}

/** It exists, and is not empty, as long as every write of `produce` has been recorded. */
export function completenessFileOf(clusterDir: string): string {
  return join(sessionDirOf(clusterDir), 'all-produced-recorded')
}

export function requireSession({name, dir, here = ''}: ClusterPlace): void {
  if (existsSync(observationsFileOf(dir))) return
  const message = `${name} has no record of its session: it is a temporary cluster, or its disk was full.`
  throw new ChronikError('CHRONIK_NO_SESSION', EXIT.labState, message, {
    next: `chronik cluster down${here} && chronik cluster up${here}`,
  })
}
