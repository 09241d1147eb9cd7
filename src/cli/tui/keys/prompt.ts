// The keys while the user types a line or answers a question.
import {definitionOf} from '../../../cluster/faults/catalogue.ts'
import {splitArguments} from '../../split-arguments.ts'
import {completed} from '../completion.ts'
import {act, alive, begun, type Key, only, type Pressed, withMessage} from '../effects.ts'
import {emptied, type Model} from '../model.ts'
import {withPane} from '../pane-state.ts'
import {DEFAULT_SUITE, startVerify} from './verify.ts'

const TYPED_MAX = 500

/** The text after a key. Keys that do not edit leave it unchanged. */
export function edited(text: string, key: Key): string {
  if (key === 'backspace') return [...text].slice(0, -1).join('')
  if (key === 'ctrl-u') return ''
  return [...key].length === 1 && key >= ' ' ? (text + key).slice(0, TYPED_MAX) : text
}

export function typed(model: Model, key: Key): Pressed {
  const typing = model.typing
  if (!typing) return only(model)
  if (key === 'escape' || (key === 'backspace' && typing.text === '')) return only({...model, typing: undefined})
  if (key === 'tab' && typing.what === 'command')
    return only({...model, typing: {...typing, text: completed(typing.text, model.commands)}})
  if (key !== 'enter') return only({...model, typing: {...typing, text: edited(typing.text, key)}})
  const done: Model = {...model, typing: undefined}
  switch (typing.what) {
    case 'filter':
      return only(withPane(done, pane => ({...pane, filter: typing.text})))
    case 'mark':
      return alive(done, 'm', () => act(done, {do: 'mark', text: typing.text.trim() || 'mark'}))
    case 'command':
      return runLine(done, typing.text)
  }
}

export function runLine(model: Model, text: string): Pressed {
  const words = splitArguments(text)
  if (words === undefined) return withMessage(model, ': unclosed quote or escape')
  if (words[0] === 'chronik') words.shift()
  if (words.length === 0) return only(model)
  if (words[0] === 'dashboard' || words[0] === 'dash') return withMessage(model, ': the dashboard is already open')
  const started = begun(model, `chronik ${text.trim().replace(/^chronik\s+/, '')}`)
  if (keepsPane(model, words)) return only(started.model, {effect: 'inject', id: started.id, words})
  const panes = {...model.panes, output: emptied(model.panes.output)}
  const command = {...started.model.command, args: words}
  return only({...started.model, command, panes, focus: 'output'}, {effect: 'run', id: started.id, words})
}

/** A fault's output must not replace a pane that shows its effect. `P` types `partition` or `heal`. */
function keepsPane({focus}: Model, [verb, ...rest]: readonly string[]): boolean {
  if (rest.some(word => ['ls', '-h', '--help', '--json'].includes(word))) return false
  return focus === 'replicas' || focus === 'node'
    ? definitionOf({do: verb}) !== undefined
    : verb === 'partition' || verb === 'heal'
}

export function answered(model: Model, key: Key): Pressed {
  const done: Model = {...model, question: undefined}
  if (key === 'escape') return only(done)
  if (model.question === 'leave') {
    if (key === 'enter') return only(done, {effect: 'leave', stop: false})
    if (key === 'd') return only(done, {effect: 'leave', stop: true})
    return only(model)
  }
  if (key !== 'enter' && key !== 'y') return key === 'n' || key === 'q' ? only(done) : only(model)
  if (model.question === 'down') {
    const started = begun(done, `chronik cluster down${model.clusterFlag}`)
    return only(started.model, {effect: 'down', id: started.id})
  }
  return startVerify(done, DEFAULT_SUITE)
}
