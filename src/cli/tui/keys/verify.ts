// The keys that start a suite and browse its checks.
import {alive, begun, type Key, only, type Pressed, withMessage} from '../effects.ts'
import type {Model} from '../model.ts'
import {checksOf} from '../verify-model.ts'

/** The suite that `v` runs. */
export const DEFAULT_SUITE = 'recovery'

export function verifyLine(model: Model, suite: string): string {
  return `chronik verify ${suite} ${model.clusterFlag.trim() || `-c ${model.name}`} --waive power-loss`
}

/** Calls `then` only if no suite is running on the cluster. */
export function unlocked(model: Model, key: Key, then: () => Pressed): Pressed {
  if (model.verify?.state === 'running') return only({...model, focus: 'verify'})
  return alive(model, key, ({heldBy}) =>
    heldBy ? withMessage(model, `${key}: ${model.name} is locked by ${heldBy}`) : then(),
  )
}

export function startVerify(model: Model, suite: string): Pressed {
  const started = begun(model, verifyLine(model, suite)).model
  return only({...started, command: {...started.command, state: 'done'}}, {effect: 'verify', suite})
}

export function verifyKey(model: Model, key: Key, page: number): Pressed | undefined {
  const view = model.verify
  if (!view) return undefined
  const checks = checksOf(view)
  const set = (change: Partial<typeof view>): Pressed => only({...model, verify: {...view, ...change}})
  const move = (by: number): Pressed =>
    view.open
      ? set({scroll: Math.max(0, view.scroll + by)})
      : set({chosen: Math.min(Math.max(0, view.chosen + by), Math.max(0, checks.length - 1))})
  switch (key) {
    case 'up':
    case 'k':
      return move(-1)
    case 'down':
    case 'j':
      return move(1)
    case 'pageup':
      return move(-page)
    case 'pagedown':
      return move(page)
    case 'enter':
      return checks.length === 0 ? only(model) : set({open: true, scroll: 0})
    case 'escape':
      if (view.open) return set({open: false, scroll: 0})
      return only({...model, focus: 'events'})
    default:
      return undefined
  }
}
