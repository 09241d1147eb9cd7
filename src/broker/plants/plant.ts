import type {BrokerParts} from '../server/parts.ts'

/** The functions that a planted bug or a harmless change replaces, by broker component. */
export type ChangedParts = {readonly [Component in keyof BrokerParts]?: Partial<BrokerParts[Component]>}

/** A planted bug. Only the path of the node program shows that it is in use. */
export interface Plant {
  id: string
  /** In kebab-case; the id is accepted, too. */
  name: string
  /** The bug in one line. */
  change: string
  /**
   * The check of `chronik verify` that must catch it, also in simulation unless `caughtInSim` is set. It may be a
   * simulator-only check.
   */
  caughtBy: string
  /** In simulation, one of these checks has to catch it. */
  caughtInSim?: readonly string[]
  /** The simulator scenarios that expose it. */
  scenarios: readonly string[]
  parts: ChangedParts
}
