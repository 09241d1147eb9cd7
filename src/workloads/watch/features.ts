// What a lab can choose in `load.mix`. Plain writes and subscriptions from the newest revision are always there.
import type {Context} from './keys.ts'

export const CALL_FEATURES = [
  'delete',
  'deleteRange',
  'transact',
  'readInTransaction',
  'read',
  'compact',
  'defragment',
  'revokeLease',
  'setPermission',
] as const
const SUBSCRIPTION_FEATURES = ['pastStart', 'futureStart', 'progress', 'sharedStream', 'slowReader'] as const

export const FEATURES = [...CALL_FEATURES, ...SUBSCRIPTION_FEATURES]

export type CallFeature = (typeof CALL_FEATURES)[number]

/** For a lab without a mix. Compactions and defragmentations then follow a schedule. */
const USUAL_MIX = {delete: 4, deleteRange: 4, transact: 4, read: 4, revokeLease: 4, pastStart: 16}

export function weightOf({mix = USUAL_MIX}: Context, feature: (typeof FEATURES)[number]): number {
  return mix[feature] ?? 0
}

/** Half of the subscriptions use a feature with this weight. */
const EVEN_WEIGHT = 4
const STEPS = 1_000

/** Draws whether one subscription uses a feature. */
export function uses(context: Context, feature: (typeof SUBSCRIPTION_FEATURES)[number]): boolean {
  const weight = weightOf(context, feature)
  return context.random.below(STEPS) < (STEPS * weight) / (weight + EVEN_WEIGHT)
}
