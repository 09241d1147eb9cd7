import type {ClusterSnapshot} from '../contracts/supervisor-protocol.ts'
import type {SupervisorClient} from '../supervisor/client.ts'

/** A cluster that is formatted, and has never been started. */
export interface NewCluster {
  client: SupervisorClient
  snapshot: ClusterSnapshot
  dir: string
}
