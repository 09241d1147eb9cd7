// Decides whether the kills of a run are power losses.
import {ChronikError} from '../base/errors.ts'
import type {ClusterSnapshot} from '../contracts/supervisor-protocol.ts'
import {contractOf} from '../engines/index.ts'
import {whyUntracked} from '../io/node/undo-journal/completeness.ts'
import {hasJournal} from '../io/node/undo-journal/journal.ts'
import type {Lab} from '../lab/api.ts'
import {unsyncedDirOf} from '../supervisor/files/spec.ts'
import {lackedForSync} from './promise.ts'
import type {ResolvedRun} from './resolved-run.ts'

type Request = Pick<ResolvedRun, 'cluster' | 'engine' | 'engineOptions' | 'whyNoPowerLoss'> & {powerLoss?: boolean}

/** Starts the cluster with the disks that the lab asks for. `whyNot`: why it did not get optional power loss. */
export async function withDisks<Up>(
  request: Request,
  {cluster: {disk, powerLossOptional} = {}}: Pick<Lab['about'], 'cluster'>,
  start: (powerLoss: boolean) => Promise<Up>,
): Promise<{up: Up; powerLoss: boolean; whyNot?: string}> {
  const isOptional = powerLossOptional && !request.powerLoss
  let whyNot = isOptional ? (request.whyNoPowerLoss ?? whyNoPowerLoss(request, powerLossOptional)) : undefined
  if ((request.powerLoss || disk) && whyNot === undefined)
    try {
      return {up: await start(true), powerLoss: true}
    } catch (error) {
      if (!isOptional || !(error instanceof ChronikError) || error.code !== 'CHRONIK_NOT_APPLICABLE') throw error
      whyNot = error.message
    }
  return {up: await start(false), powerLoss: false, whyNot}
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

function whyNoPowerLoss(request: Request, when: true | 'if-unsupported'): string | undefined {
  if (when === 'if-unsupported') return contractOf(request).cannot['power-loss']
  if (request.cluster) return 'a named cluster loses power only with --power-loss'
  const {cannot, rules} = contractOf(request)
  const lacked = rules.createsBeforeFsync
    ? lackedForSync(rules, request.engineOptions?.properties ?? {}, request.engineOptions?.release)
    : undefined
  return cannot['power-loss'] ?? (lacked && `without ${lacked}, a power loss may remove whole topics`)
}
