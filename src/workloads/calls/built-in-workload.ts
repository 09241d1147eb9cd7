import type {WorkloadName} from '../../base/contracts/workload-names.ts'
import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import type {ApiName} from '../../protocol/kafka/generated/api-keys.ts'
import type {WorkloadClient, WorkloadDefinition} from './definition.ts'

/** For each API: the first and last version that a client can use. */
export type KafkaApis = Partial<Record<ApiName, readonly [first: number, last: number]>>

export interface BuiltInWorkload<Client extends WorkloadClient> extends WorkloadDefinition<Client> {
  name: WorkloadName
  /** The condition under which its check passes, in Markdown, for docs/checks.md. */
  description: string
  /** The methods that an engine's client must have. */
  required: ReadonlyArray<keyof Client & string>
  /** The methods that change the broker's state every few seconds. `explore` injects faults right after them. */
  updates: ReadonlyArray<keyof Client & string>
  /** The names that it understands in `mix`. One that is also in `updates` is the name of that method. */
  features?: readonly string[]
  /** Its client for every broker that supports these APIs of Kafka's protocol. */
  kafka?: {apis: KafkaApis; client(cluster: KafkaCluster): Client}
}
