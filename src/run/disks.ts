// Decides whether a run has lossy disks, and whether its kills are power losses.

import {offers, unmetNeed} from '../base/contracts/capabilities.ts'
import type {EngineContract} from '../base/contracts/engine.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError} from '../base/errors.ts'
import {unsyncedDirOf} from '../cluster/supervisor/files/spec.ts'
import {whyUntracked} from '../disk/power-loss/undo/completeness.ts'
import {hasJournal} from '../disk/power-loss/undo/journal.ts'
import {contractOf} from '../engines/index.ts'
import type {Lab} from '../lab/api.ts'
import type {RunOptions} from '../lab/request.ts'
import {lackedForSync, rulesUnder} from './promise.ts'
import type {ResolvedRun} from './resolved-run.ts'

type Request = Pick<ResolvedRun, 'cluster' | 'engine' | 'engineOptions' | 'whyNoPowerLoss'> &
  Pick<RunOptions, 'powerLoss' | 'promise'>

interface Started<Up> {
  up: Up
  /** Every kill is a power loss. */
  powerLoss: boolean
  /** Why the cluster does not offer a power loss that the lab can do without. */
  whyNot?: string
}

/** Starts the cluster with the disks that the lab asks for. */
export async function withDisks<Up>(
  request: Request,
  {cluster: {disk, powerLossOptional, testsFsync, testsDiskFaults, tracesLogs} = {}}: Pick<Lab['about'], 'cluster'>,
  start: (isLossy: boolean) => Promise<Up>,
): Promise<Started<Up>> {
  if (request.powerLoss || (disk && !powerLossOptional)) return {up: await start(true), powerLoss: true}
  const when = powerLossOptional || (testsFsync && 'if-promised')
  let whyNot = when ? (request.whyNoPowerLoss ?? whyNoPowerLoss(request, when)) : undefined
  const testsPowerLoss = (disk || testsFsync) && whyNot === undefined
  // A simulated disk injects its own faults, and a named cluster has the disks that it was created with.
  const {cannot, lacks} = contractOf(request)
  const wantsInterception = testsDiskFaults || (tracesLogs && !unmetNeed(lacks, ['raft-state', 'disk-reader']))
  const needsInterception = wantsInterception && !request.cluster && cannot.disk !== undefined
  const mustIntercept = needsInterception && testsDiskFaults === true
  if (testsPowerLoss || mustIntercept || (needsInterception && request.whyNoPowerLoss === undefined))
    try {
      return {up: await start(true), powerLoss: disk !== undefined && whyNot === undefined, whyNot}
    } catch (error) {
      if (!(error instanceof ChronikError) || mustIntercept) throw error
      // A program may need what the tracer refuses, such as io_uring. If it is broken, its second start fails too.
      const failsIfTracked = (when === 'if-promised' || !testsPowerLoss) && error.code === 'CHRONIK_NODE_FAILED'
      if (!failsIfTracked && error.code !== 'CHRONIK_NOT_APPLICABLE') throw error
      whyNot = failsIfTracked ? 'the program does not start while its writes are tracked' : error.message
    }
  return {up: await start(false), powerLoss: false, whyNot}
}

/** The reason why `raft-rules` does not apply to a cluster whose writes are not traced. */
export function whyLogsAreUntraced(
  request: Pick<Request, 'cluster'>,
  {cluster}: Pick<Lab['about'], 'cluster'>,
  contract: Pick<EngineContract, 'offers'>,
): string {
  const needs = '`raft-rules` needs traced writes'
  if (request.cluster) return `${needs}, which a named cluster does not have`
  if (cluster?.tracesLogs || offers(contract, 'simulated-disk')) return `${needs}, and chronik cannot trace these nodes`
  return `${needs}, and the lab does not set \`cluster.tracesLogs\``
}

/** Why the writes of these running nodes cannot be tracked, as far as they have shown that yet. */
export function whyWritesAreUntracked({dir, nodes}: ClusterSnapshot): string | undefined {
  for (const {id, dataDir, state} of nodes) {
    const side = unsyncedDirOf(dir, id)
    const why = state === 'up' && hasJournal(side) ? whyUntracked(dataDir, side, {isAlive: true}) : undefined
    if (why !== undefined) return why
  }
  return undefined
}

function whyNoPowerLoss(request: Request, when: true | 'if-unsupported' | 'if-promised'): string | undefined {
  const {cannot, rules} = contractOf(request)
  if (when === 'if-unsupported') return cannot['power-loss']
  if (request.cluster) return 'a named cluster loses power only with --power-loss'
  if (cannot['power-loss'] !== undefined) return cannot['power-loss']
  const {properties = {}, release} = request.engineOptions ?? {}
  if (when === true) {
    const lacked = rules.createsBeforeFsync ? lackedForSync(rules, properties, release) : undefined
    return lacked && `without ${lacked}, a power loss may remove whole topics`
  }
  if (request.promise === 'synced') return undefined
  const lacked = lackedForSync(rulesUnder(request.promise, rules), properties, release)
  return lacked && `without ${lacked}, the engine does not promise to survive a power loss`
}
