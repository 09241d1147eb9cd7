// Decides whether a run has lossy disks, and whether its kills are power losses.

import {unmetNeed} from '../base/contracts/capabilities.ts'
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
  /** Why the lab has no power loss, if that is because the program does not promise to survive one. */
  whyNot?: string
  /** Why it has none, if that is because of the machine, the cluster or what the program does. */
  obstacle?: string
  /** Why the nodes were started again without the tracer. */
  whyUntraced?: string
}

type When = true | 'if-unsupported' | 'if-promised'

/** Starts the cluster with the disks that the lab asks for. */
export async function withDisks<Up>(
  request: Request,
  {cluster = {}, needs}: Pick<Lab['about'], 'cluster' | 'needs'>,
  start: (isLossy: boolean) => Promise<Up>,
): Promise<Started<Up>> {
  const {disk, testsFsync, testsDiskFaults, tracesLogs} = cluster
  // Such a lab is skipped without a power loss, and its claim says why.
  const optional = cluster.powerLossOptional || (disk && needs?.includes('power-loss') && 'if-unsupported')
  if (request.powerLoss || (disk && !optional)) return {up: await start(true), powerLoss: true}
  const when = optional || (testsFsync && 'if-promised')
  const whyNot = when ? whyNotPromised(request, when) : undefined
  const obstacle = when && whyNot === undefined ? whyImpossible(request, when) : undefined
  const testsPowerLoss = Boolean(disk || testsFsync) && (whyNot ?? obstacle) === undefined
  // A simulated disk injects its own faults, and a named cluster has the disks that it was created with.
  const {cannot, lacks} = contractOf(request)
  const wantsInterception = testsDiskFaults || (tracesLogs && !unmetNeed(lacks, ['raft-state', 'disk-reader']))
  const needsInterception = wantsInterception && !request.cluster && cannot.disk !== undefined
  const mustIntercept = needsInterception && testsDiskFaults === true
  let whyUntraced = request.whyNoPowerLoss
  if (testsPowerLoss || mustIntercept || (needsInterception && whyUntraced === undefined))
    try {
      return {up: await start(true), powerLoss: disk !== undefined && testsPowerLoss, whyNot, obstacle}
    } catch (error) {
      if (!(error instanceof ChronikError) || mustIntercept) throw error
      // A program may need what the tracer refuses, such as io_uring. If it is broken, its second start fails too.
      const failsIfTracked = (when === 'if-promised' || !testsPowerLoss) && error.code === 'CHRONIK_NODE_FAILED'
      if (!failsIfTracked && error.code !== 'CHRONIK_NOT_APPLICABLE') throw error
      whyUntraced = failsIfTracked ? 'the program does not start while its writes are tracked' : reasonOf(error)
    }
  const up = await start(false)
  return {
    up,
    powerLoss: false,
    whyNot,
    obstacle: whyNot === undefined ? (obstacle ?? whyUntraced) : undefined,
    whyUntraced,
  }
}

/** `Cannot simulate power loss: it needs Linux.` gives `it needs Linux`. */
function reasonOf({message}: ChronikError): string {
  return message.replace(/^Cannot simulate power loss: |\.$/g, '')
}

/** Why Raft's rules cannot be applied to the disks of a cluster whose writes are not traced. */
export function whyLogsAreUntraced(
  request: Pick<Request, 'cluster'>,
  {cluster}: Pick<Lab['about'], 'cluster'>,
  whyUntraced = 'chronik cannot trace these nodes',
): string {
  if (request.cluster) return 'the writes of a named cluster are not traced; omit -c'
  return cluster?.tracesLogs ? whyUntraced : 'the lab turns `cluster.tracesLogs` off'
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

function whyImpossible(request: Request, when: When): string | undefined {
  const isNamed = request.cluster && when !== 'if-unsupported'
  if (isNamed) return 'a named cluster loses power only with --power-loss, on lossy disks'
  return request.whyNoPowerLoss ?? contractOf(request).cannot['power-loss']
}

function whyNotPromised(request: Request, when: When): string | undefined {
  if (when === 'if-unsupported' || request.cluster) return undefined
  const {rules} = contractOf(request)
  const {properties = {}, release} = request.engineOptions ?? {}
  if (when === true) {
    const lacked = rules.createsBeforeFsync ? lackedForSync(rules, properties, release) : undefined
    return lacked && `without ${lacked}, a power loss may remove whole topics`
  }
  if (request.promise === 'synced') return undefined
  const lacked = lackedForSync(rulesUnder(request.promise, rules), properties, release)
  return lacked && `without ${lacked}, the engine does not promise to survive a power loss`
}
