import type {Action} from '../cluster/faults/catalogue.ts'
import type {NemesisResult, NodeHandle} from './api.ts'

export interface CatchUpOptions {
  /** Default: all. */
  nodes?: readonly NodeHandle[]
  /** Default: twice `cluster.failoverTimeoutMs`. */
  withinMs?: number
}

/** What the run does around the calls of a lab. */
export interface ClusterHooks {
  beforeAction?(action: Action): void
  afterAction?(): void
  aroundNemesis?(run: () => Promise<NemesisResult>): Promise<NemesisResult>
  awaitCatchUp(options: CatchUpOptions): Promise<number | undefined>
}
