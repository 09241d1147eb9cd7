import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'

/** A cluster that is formatted, and has never been started. */
export interface NewCluster {
  client: SupervisorClient
  snapshot: ClusterSnapshot
  dir: string
}
