import {type Action, actionToCommand} from '../faults/catalogue.ts'
import type {Command, Model} from './model.ts'

/** What the world has to do because of a key. */
export type Order =
  | {order: 'act'; id: number; action: Action}
  | {order: 'run'; id: number; words: string[]}
  | {order: 'endRun'}
  | {order: 'up'; id: number}
  | {order: 'down'; id: number}
  | {order: 'load'; on: boolean}
  | {order: 'verify'}
  | {order: 'leave'; stop: boolean}

export interface Pressed {
  model: Model
  orders: Order[]
}

/** A key as a word (`up`, `enter`, `escape`, `ctrl-c`, …) or the character itself. */
export type Key = string

export function only(model: Model, ...orders: Order[]): Pressed {
  return {model, orders}
}

/** A line under the table that no command stands behind: why a key does nothing, or what it did here. */
export function said(model: Model, text: string): Pressed {
  return only({...model, command: {id: model.command.id + 1, line: '', result: text, state: 'said'}})
}

export function begun(model: Model, line: string): {model: Model; id: number} {
  const command: Command = {id: model.command.id + 1, line, result: '', state: 'running'}
  return {model: {...model, command}, id: command.id}
}

export function act(model: Model, action: Action): Pressed {
  const started = begun(model, actionToCommand(action) + model.here)
  return only(started.model, {order: 'act', id: started.id, action})
}
