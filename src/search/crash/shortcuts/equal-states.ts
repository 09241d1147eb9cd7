// Skips a state if an equal one has passed.

import {isChange} from '../../../disk/power-loss/states/disk-history.ts'
import {digestOf} from '../../../disk/power-loss/states/image-digest.ts'
import type {CheckRequest, CheckState} from '../check/interfaces.ts'
import type {CheckOutcome, Scope} from '../subject.ts'
import {contentsOf} from '../trace/state-digest.ts'
import {type CrashState, imageOf, isCleanStop, type Timeline} from '../trace/timeline.ts'

interface EarlierCheck {
  isPass: boolean
  changesDisk: boolean
  /** Its recovery could get second crashes. */
  isFirstCrash: boolean
  /** It follows an injected error, so its recovery is the last choice for them. */
  followsError: boolean
}

/** All workers share it. */
export class EqualStates {
  /** For a command or an adapter: the checks that have begun, by the digest of the disk and the output. */
  readonly #byContents: Map<string, Promise<EarlierCheck>> | undefined
  /** For a cluster: the states of each trace that have passed, as `ownDiskOf` describes them. */
  readonly #passed = new WeakMap<Timeline, Set<string>>()

  /** Without `comparesTraces`, an equal state of another trace is checked again. */
  constructor({comparesTraces}: {comparesTraces: boolean}) {
    this.#byContents = comparesTraces ? new Map() : undefined
  }

  skippingIn(check: CheckState): CheckState {
    return (state, request) => (request.isThorough ? check(state, request) : this.#check(check, state, request))
  }

  /** The next state with these contents is checked. */
  forget(state: CrashState): void {
    this.#byContents?.delete(contentsOf(state) ?? '')
  }

  async #check(check: CheckState, state: CrashState, request: CheckRequest): Promise<CheckOutcome> {
    const {timeline} = state
    const contents = this.#byContents && contentsOf(state)
    const ownDisk = ownDiskOf(state, request)
    const passed = this.#passed.get(timeline) ?? new Set()
    this.#passed.set(timeline, passed)
    if (!request.crash?.isRepetition) {
      const earlier = contents ? this.#byContents?.get(contents) : undefined
      if (earlier && passesLike(state, await earlier)) return {result: 'pass'}
      if (ownDisk && passed.has(ownDisk)) return {result: 'pass'}
    }

    // Without a trace, nothing shows that the recovery changes nothing.
    let changesDisk = true
    const secondCrashesOf: CheckRequest['secondCrashesOf'] = recovery => {
      changesDisk = [...recovery.disks.keys()].some(node => recovery.ownSteps(node).some(isChange))
      return request.secondCrashesOf?.(recovery)
    }
    const outcome = check(state, {...request, secondCrashesOf})
    const described = (isPass: boolean): EarlierCheck => ({
      isPass,
      changesDisk,
      isFirstCrash: !timeline.origin,
      followsError: timeline.injected !== undefined,
    })
    const ended = outcome.then(
      ({result}) => described(result === 'pass'),
      () => described(false),
    )
    if (contents) this.#byContents?.set(contents, ended)
    if (ownDisk && (await ended).isPass) passed.add(ownDisk)
    return outcome
  }
}

/**
 * Equal for the states of a cluster that test the same: the crashed node has the same disk, the clients have had the
 * same responses, and the other nodes have lost changes at the same sites.
 * Undefined: the other nodes are part of what is tested.
 */
function ownDiskOf(state: CrashState, {skipped, writes, startsFirst, startsOnce, keys}: Scope): string | undefined {
  const {timeline, node, atMs, losses, cuts, mappedWrites} = state
  if (cuts.size === 1 || timeline.event || timeline.injected || startsFirst || writes || mappedWrites) return undefined
  if (keys !== 'sample' || isCleanStop(state)) return undefined
  const others = [...losses].flatMap(([id, loss]) =>
    id === node ? [] : [[id, [...new Set([...loss.keys()].map(({site}) => site))]]],
  )
  return JSON.stringify([node, digestOf(imageOf(state, node)), timeline.responsesBy(atMs), others, skipped, startsOnce])
}

/** What a kill has left unsynced can still be lost in the recovery, so its second crashes are its own. */
function passesLike(state: CrashState, {isPass, changesDisk, isFirstCrash, followsError}: EarlierCheck): boolean {
  const {timeline, cuts, losses} = state
  const hasUnsynced = ([node, cut]: [number, number]): boolean =>
    timeline.disk(node).unsyncedAt(cut).length > 0 || timeline.disk(node).failedWritesAt(cut).length > 0
  if (!isPass || !changesDisk || timeline.origin) return isPass
  if (followsError && !timeline.injected) return false
  return isFirstCrash && (losses.size > 0 || ![...cuts].some(hasUnsynced))
}
