import {OPERATION as OP} from '../../../../protocol/kafka/acl.ts'
import type {Permissions} from './guard.ts'

/** Kafka's value for "not asked for". */
const NOT_REQUESTED = -2_147_483_648

/** What may be allowed with each kind of resource. */
const OPERATIONS = {
  topic: [OP.READ, OP.WRITE, OP.CREATE, OP.DELETE, OP.ALTER, OP.DESCRIBE, OP.DESCRIBE_CONFIGS, OP.ALTER_CONFIGS],
  group: [OP.READ, OP.DELETE, OP.DESCRIBE, OP.DESCRIBE_CONFIGS, OP.ALTER_CONFIGS],
  cluster: [
    ...[OP.CREATE, OP.ALTER, OP.DESCRIBE, OP.CLUSTER_ACTION, OP.DESCRIBE_CONFIGS, OP.ALTER_CONFIGS],
    OP.IDEMPOTENT_WRITE,
  ],
} as const

/** The operations that a client may do, each as the bit of its number (KIP-430). */
export function operationsOf(
  kind: keyof typeof OPERATIONS,
  isAsked: boolean,
  mayDo: (operation: number) => boolean = () => true,
): number {
  if (!isAsked) return NOT_REQUESTED
  return OPERATIONS[kind].reduce((bits: number, operation) => (mayDo(operation) ? bits | (1 << operation) : bits), 0)
}

/** They are reported only to a client that may describe the cluster. */
export function clusterOperationsOf(may: Permissions, isAsked: boolean): number {
  return isAsked && !may.cluster(OP.DESCRIBE)
    ? 0
    : operationsOf('cluster', isAsked, operation => may.cluster(operation))
}
