import type {ChangedParts} from './plant.ts'

/** A harmless change to a broker. A check that fails because of it is a false positive. */
export interface Control {
  /** In kebab-case. */
  name: string
  /** The change in one line. */
  change: string
  parts?: ChangedParts
  /** Non-default engine and topic settings, by their user-facing names. */
  settings?: Readonly<Record<string, number | string>>
}
