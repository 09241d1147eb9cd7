import type {ChangedParts} from './plant.ts'

/** A harmless change to a broker. A check that fails because of it would accuse a sound broker. */
export interface Control {
  /** In kebab-case. */
  name: string
  /** The change in one line. */
  change: string
  parts?: ChangedParts
  /** Settings of engine and topics that differ from the defaults, under the names that users type. */
  settings?: Readonly<Record<string, number | string>>
}
