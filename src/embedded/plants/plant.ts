import type {BrokerParts} from '../broker/parts.ts'

/** The functions that a planted bug or a harmless change replaces, by the room of the broker that they belong to. */
export type ChangedParts = {readonly [Room in keyof BrokerParts]?: Partial<BrokerParts[Room]>}

/** A planted bug. Only the path of the node program shows that it is in use. */
export interface Plant {
  id: string
  /** In kebab-case; the id is accepted, too. */
  name: string
  /** The bug in one line. */
  change: string
  /**
   * The check of `chronik verify` that has to catch it; in simulation, too, unless `caughtInSim` names others. Where
   * only the simulator can make the check, it is that one.
   */
  caughtBy: string
  /** In simulation, one of these checks has to catch it. */
  caughtInSim?: readonly string[]
  /** The simulator's scenarios in which it shows. */
  scenarios: readonly string[]
  parts: ChangedParts
}
