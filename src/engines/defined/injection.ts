// Passes the supervisor's faults to the members of a definition that inject them.
import type {InsideRequest} from '../../base/contracts/inside.ts'
import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {Engine, EngineCluster, Measured} from '../engine.ts'
import type {Definition} from './definition.ts'
import {request, type Send} from './request.ts'

const INJECT_MS = 2_000
const MEMBERS = {disk: 'simulatedDisk', clock: 'setClock', point: 'crashPoints'} as const

export function injectionOf(definition: Definition): Engine['inject'] {
  return async <Request extends InsideRequest>(node: NodeConfig, fault: Request, cluster: EngineCluster) => {
    const send = senderOf(definition, fault)
    if (!send) {
      const message = `Not supported: the engine has no \`${MEMBERS[fault.call]}\`.`
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message)
    }
    // The node confirms a slow disk with one fsync.
    const withinMs = INJECT_MS + (fault.call === 'disk' ? (fault.trouble.syncDelayMs ?? 0) : 0)
    return (await request({definition, cluster, withinMs}, node, send)) as Measured[Request['call']]
  }
}

function senderOf({crashPoints, setClock, simulatedDisk}: Definition, fault: InsideRequest): Send<unknown> | undefined {
  switch (fault.call) {
    case 'disk':
      return simulatedDisk && ((node, options) => simulatedDisk.setFaults(node, fault.trouble, options))
    case 'clock':
      return setClock && ((node, options) => setClock(node, fault.byMs, options))
    case 'point':
      return crashPoints && ((node, options) => crashPoints.arm(node, fault.name, options))
  }
}
