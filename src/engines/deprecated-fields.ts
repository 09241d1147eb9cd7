import type {EngineContract, EngineRules} from '../base/contracts/engine.ts'

/** The fields of an engine definition up to release 0.2.0. `defined/migrate.ts` translates them. */
export interface DeprecatedFields {
  /** @deprecated Use `durability: {acknowledged}`. */
  acknowledged?: 'fsynced' | 'in-page-cache'
  /** @deprecated Use `durability`, `rules`, `lightweight`, `metadataGroup` and `damage`. */
  contract?: Partial<Omit<EngineContract, 'rules' | 'bundled' | 'maxNodes' | 'minNodes' | 'separateControllers'>> & {
    rules?: Partial<EngineRules>
  }
}
