// Decides whether the kills of a run are power losses.
import {ChronikError} from '../base/errors.ts'
import {contractOf} from '../engines/index.ts'
import type {Lab} from '../lab/api.ts'
import {lackedForSync} from './promise.ts'
import type {ResolvedRun} from './resolved-run.ts'

type Request = Pick<ResolvedRun, 'cluster' | 'engine' | 'engineOptions'> & {powerLoss?: boolean}

/** Starts the cluster with the disks that the lab asks for. `whyNot`: why it did not get optional power loss. */
export async function withDisks<Up>(
  request: Request,
  {cluster: {disk, powerLossOptional} = {}}: Pick<Lab['about'], 'cluster'>,
  start: (powerLoss: boolean) => Promise<Up>,
): Promise<{up: Up; powerLoss: boolean; whyNot?: string}> {
  const isOptional = powerLossOptional && !request.powerLoss
  let whyNot = isOptional ? whyNoPowerLoss(request, powerLossOptional) : undefined
  if ((request.powerLoss || disk) && whyNot === undefined)
    try {
      return {up: await start(true), powerLoss: true}
    } catch (error) {
      if (!isOptional || !(error instanceof ChronikError) || error.code !== 'CHRONIK_NOT_APPLICABLE') throw error
      whyNot = error.message
    }
  return {up: await start(false), powerLoss: false, whyNot}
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
