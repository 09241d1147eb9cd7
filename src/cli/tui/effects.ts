import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {type Action, actionToCommand} from '../../cluster/faults/catalogue.ts'
import {focused} from './focused.ts'
import type {MenuName} from './menu.ts'
import type {Command, Model} from './model.ts'

/** An effect that a key press requests. */
export type Effect =
  | {effect: 'act'; id: number; action: Action}
  | {effect: 'run'; id: number; words: string[]}
  | {effect: 'endRun'}
  | {effect: 'up'; id: number}
  | {effect: 'down'; id: number}
  | {effect: 'load'; on: boolean}
  | {effect: 'verify'; suite: string}
  | {effect: 'menu'; name: MenuName}
  | {effect: 'inject'; id: number; words: string[]}
  | {effect: 'saveLab'; id: number; name: string}
  | {effect: 'leave'; stop: boolean}

export interface Pressed {
  model: Model
  effects: Effect[]
}

/** A key's name (`up`, `enter`, `escape`, `ctrl-c`, …), or the character itself. */
export type Key = string

export function only(model: Model, ...effects: Effect[]): Pressed {
  return {model, effects}
}

/** Shows a message in place of a command's result, such as why a key has no effect. */
export function withMessage(model: Model, text: string): Pressed {
  return only({...model, command: {id: model.command.id + 1, line: '', result: text, state: 'message'}})
}

export function begun(model: Model, line: string): {model: Model; id: number} {
  const command: Command = {id: model.command.id + 1, line, result: '', state: 'running'}
  return {model: {...model, command}, id: command.id}
}

export function act(model: Model, action: Action): Pressed {
  const started = begun(model, actionToCommand(action) + model.clusterFlag)
  return only(started.model, {effect: 'act', id: started.id, action})
}

/** Calls `then` only if the supervisor is running. */
export function alive(model: Model, key: Key, then: (shown: ClusterSnapshot) => Pressed): Pressed {
  const shown = focused(model)
  if (model.gone) return withMessage(model, `${key}: ${model.name} is ${model.gone.word}; u starts it`)
  return shown ? then(shown) : withMessage(model, `${key}: no status for ${model.name} yet`)
}
