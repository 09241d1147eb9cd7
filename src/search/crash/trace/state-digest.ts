// Digests that are equal for equal crash states of a command or an adapter, in whichever trace they occur.
import {createHash} from 'node:crypto'
import {digestOf} from '../../../disk/power-loss/states/image-digest.ts'
import {type CrashState, imageOf} from './timeline.ts'

const known = new WeakMap<CrashState, string>()
/** Building and hashing the disks takes long, and both digests of a state need that. */
const ofDisks = new WeakMap<CrashState, string>()

/** The disk and the output. Undefined: a check depends on more than these. */
export function contentsOf(state: CrashState): string | undefined {
  const printed = state.timeline.printedBy?.(state.atMs)
  return printed && !state.mappedWrites ? withDisks(printed, state) : undefined
}

/** The same, and the changes that a kill has left unsynced, because a second crash can still lose them. */
export function startOfRecovery(state: CrashState): string {
  const {timeline, atMs, cuts, losses} = state
  const digest = known.get(state)
  if (digest !== undefined) return digest
  const unsynced = [...cuts].flatMap(([node, cut]) => (losses.has(node) ? [] : timeline.disk(node).unsyncedAt(cut)))
  const changes = unsynced.map(({site, operation}) => `${site} ${operation.at}`)
  const computed = withDisks(
    Buffer.concat([timeline.printedBy?.(atMs) ?? Buffer.alloc(0), Buffer.from(changes.join())]),
    state,
  )
  known.set(state, computed)
  return computed
}

function withDisks(start: Uint8Array, state: CrashState): string {
  const hash = createHash('sha1').update(start)
  if (state.timeline.mayLoseMoreIn?.(state)) hash.update('may lose more')
  const disks = ofDisks.get(state) ?? [...state.cuts.keys()].map(node => digestOf(imageOf(state, node))).join('')
  ofDisks.set(state, disks)
  return hash.update(disks).digest('base64')
}
