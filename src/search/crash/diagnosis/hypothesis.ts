import type {Failure} from '../subject.ts'
import type {CrashState} from '../trace/timeline.ts'
import type {Culprit} from './patterns.ts'

/** The results of one state so far. Those that were unknown count only as tried. */
export interface Tally {
  tried: number
  passed: number
  failures: Failure[]
}

/** Checks a state until it has been tried this often, by default once. Throws `SearchTimeOver`. */
export type Probe = (state: CrashState, times?: number) => Promise<Tally>

/** The means by which a hypothesis is tested. */
export interface Experiments {
  probe: Probe
  /** Two mistakes get two culprits even if one fix removes both, because only one of them may be accepted. */
  separatesBugs?: boolean
  /**
   * Does a real kill at the same site do harm? Undefined: the site was not reached. Absent for a program that need not
   * keep what it has not synced.
   */
  failsAfterRealKill?(state: CrashState): Promise<boolean | undefined>
}

/** A guilty operation, with the two states that test it. */
export interface Hypothesis {
  culprit: Culprit
  /** It must always fail. Its `node` has made the culprit's operation. */
  state: CrashState
  /** The same without the operation, or without its loss. It must always pass. */
  control: CrashState
  /** The site whose loss does harm. `isTorn`: only an incomplete write does. */
  lost?: {site: string; isTorn: boolean}
}

export async function fails(probe: Probe, state: CrashState): Promise<boolean> {
  return (await probe(state)).failures.length > 0
}

/**
 * The start of the run of harmful positions that ends at `last`. It tries doubling distances, and then bisects. A jump
 * may land in an earlier run, so the nearest `oneByOne` positions are all tried.
 */
export async function firstHarmful(
  last: number,
  isHarmful: (at: number) => Promise<boolean>,
  oneByOne = 1,
): Promise<number> {
  let harmless = -1
  let harmful = last
  for (let distance = 1; harmful - harmless > 1; distance += distance < oneByOne ? 1 : distance) {
    const at = harmless < 0 ? Math.max(0, last - distance) : (harmless + harmful) >> 1
    if (await isHarmful(at)) harmful = at
    else harmless = at
  }
  return harmful
}
