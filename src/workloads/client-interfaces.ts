// The client interfaces of the built-in workloads, for `chronik/engine`.
import type {ClientFactory} from '../base/contracts/log-client.ts'
import type {AdministrationClient} from './administration/client.ts'
import type {KvClient} from './kv/client.ts'
import type {MembershipClient} from './membership/client.ts'
import type {QueueClient} from './queue/client.ts'
import type {RemovalClient} from './removal/client.ts'
import type {RetriesClient} from './retries/client.ts'
import type {WatchClient} from './watch/client.ts'

export type * from './administration/client.ts'
export type {Method, Rejected, WorkloadClient} from './calls/definition.ts'
export type * from './kv/client.ts'
export type * from './membership/client.ts'
export type * from './queue/client.ts'
export type * from './removal/client.ts'
export type * from './retries/client.ts'
export type * from './watch/client.ts'

export interface WorkloadClients {
  administration?: ClientFactory<AdministrationClient>
  kv?: ClientFactory<KvClient>
  membership?: ClientFactory<MembershipClient>
  queue?: ClientFactory<QueueClient>
  removal?: ClientFactory<RemovalClient>
  retries?: ClientFactory<RetriesClient>
  watch?: ClientFactory<WatchClient>
}
