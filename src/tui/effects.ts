import {type Action, actionToCommand} from '../faults/catalogue.ts'
import type {Command, Model} from './model.ts'

/** An effect that a key press requests. */
export type Effect =
  | {effect: 'act'; id: number; action: Action}
  | {effect: 'run'; id: number; words: string[]}
  | {effect: 'endRun'}
  | {effect: 'up'; id: number}
  | {effect: 'down'; id: number}
  | {effect: 'load'; on: boolean}
  | {effect: 'verify'}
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
