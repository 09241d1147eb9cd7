import {HARMLESS} from './harmless.ts'
import {NOTICED} from './noticed.ts'

/** A mutant that survives the simulator, and what was decided about it. */
export type Decided = (typeof HARMLESS)[number] | (typeof NOTICED)[number]

export const DECIDED: readonly Decided[] = [...HARMLESS, ...NOTICED]
