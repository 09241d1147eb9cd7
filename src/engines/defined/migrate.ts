import type {EngineDefinition} from '../api.ts'
import type {Definition} from './definition.ts'

/**
 * Translates the deprecated fields of an engine file. Where a file has both forms, the current one wins. Undefined: it
 * declares no durability in either.
 */
export function migrated(file: EngineDefinition<string>): Definition | undefined {
  const {acknowledged, contract = {}, ...current} = file
  const {metadataGroup, lightweight, rules = {}, ...quirks} = contract
  const {acksBeforeFsync, createsBeforeFsync, acksFromIsr, syncsOnlyWith, safeSettings, ...otherRules} = rules
  const declared = current.durability?.acknowledged ?? acknowledged
  if (declared === undefined) return undefined
  return {
    metadataGroup,
    lightweight,
    ...current,
    durability: {
      acknowledged: (acksBeforeFsync ?? declared === 'in-page-cache') ? 'in-page-cache' : 'fsynced',
      replicas: acksFromIsr ? 'isr' : 'majority',
      metadata: createsBeforeFsync ? 'in-page-cache' : 'fsynced',
      fsyncSetting: syncsOnlyWith,
      safeSettings,
      ...current.durability,
    },
    quirks: {...quirks, rules: otherRules},
  }
}
