// Finds the workloads that `load.start({workloads})` names, and a client for each.

import type {Broker, ClientFactory} from '../base/contracts/log-client.ts'
import {GENERATED_CALLS, WORKLOAD_NAMES, type WorkloadName} from '../base/contracts/workload-names.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {invariant} from '../base/invariant.ts'
import {type Access, clientPorts} from '../base/io/node/client-ports.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import {BUILT_IN_WORKLOADS} from '../workloads/built-in.ts'
import {DefinedWorkload, type WorkloadEnvironment} from '../workloads/calls/defined-workload.ts'
import type {AnyWorkload, WorkloadClient} from '../workloads/calls/definition.ts'
import type {WorkloadClients} from '../workloads/client-interfaces.ts'
import {ClientSource} from '../workloads/clients/guarded-client.ts'
import type {CallTarget} from '../workloads/generated/client.ts'
import {generatedCallsOn} from '../workloads/generated/index.ts'
import type {Unsupported} from '../workloads/support.ts'
import type {LoadSpec} from './api.ts'

export interface WorkloadAccess {
  access: Access
  /** The clients that the engine supplies. They take precedence over those for Kafka's protocol. */
  ownClients: WorkloadClients
  /** Absent: the engine has no generated calls. */
  generated?: CallTarget
  unsupported: Unsupported
  brokers(): readonly Broker[]
}

/** Leaves out the built-in workloads that the broker does not support. */
export function definedWorkloads(
  asked: LoadSpec['workloads'],
  clients: WorkloadAccess,
  environment: WorkloadEnvironment,
): DefinedWorkload[] {
  const all = [...new Set(asked === 'all' ? WORKLOAD_NAMES : asked)]
  const names = all.map(one => (typeof one === 'string' ? one : one.name))
  const twice = names.find((name, at) => names.indexOf(name) < at)
  if (twice) throw new ChronikError('CHRONIK_LAB', EXIT.usage, `two workloads have the name ${twice}`)
  return all.flatMap(one => {
    if (typeof one === 'string' && clients.unsupported[one] !== undefined) return []
    const {definition, factory, required} = typeof one === 'string' ? builtIn(one, clients) : own(one)
    return new DefinedWorkload(definition, new ClientSource(factory, clients.brokers, required), environment)
  })
}

interface Resolved {
  definition: AnyWorkload
  factory: ClientFactory<WorkloadClient>
  required: readonly string[]
}

function builtIn(name: WorkloadName, {access, generated, ownClients}: WorkloadAccess): Resolved {
  if (name === GENERATED_CALLS) {
    invariant(generated !== undefined, 'a supported workload has a client', {name})
    return own(generatedCallsOn(generated))
  }
  const definition = BUILT_IN_WORKLOADS[name]
  const kafka: ClientFactory<WorkloadClient> = brokers => {
    invariant(definition.kafka !== undefined, 'a supported workload has a client', {name})
    return definition.kafka.client(new KafkaCluster(clientPorts(access), brokers, 'chronik', {asksAll: true}))
  }
  return {definition, factory: ownClients[name] ?? kafka, required: [...definition.required, 'close']}
}

function own(definition: AnyWorkload): Resolved {
  return {definition, factory: definition.client as Resolved['factory'], required: ['close']}
}
