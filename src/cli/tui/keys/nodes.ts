// The keys that select a node or act on it.
import type {ClusterSnapshot, NodeView} from '../../../base/contracts/supervisor-protocol.ts'
import {act, type Key, only, type Pressed, withMessage} from '../effects.ts'
import {isRunning} from '../focused.ts'
import {stateWord} from '../labels.ts'
import type {Model} from '../model.ts'

export function select(model: Model, id: number): Pressed {
  const {snapshot} = model
  if (snapshot && !snapshot.nodes.some(n => n.id === id))
    return withMessage(model, `${id}: ${model.name} has ${snapshot.nodes.length} nodes`)
  return only(snapshot ? {...model, selected: id} : model)
}

export function step(model: Model, by: number): Pressed {
  const ids = model.snapshot?.nodes.map(n => n.id) ?? []
  const at = ids.indexOf(model.selected)
  const next = ids[Math.min(Math.max(0, at + by), ids.length - 1)]
  return only(next === undefined ? model : {...model, selected: next})
}

/** In the tour, Enter means the next task. */
export function openNode(model: Model): Pressed {
  const {focus, snapshot, tour} = model
  return only(focus === 'node' || tour || !snapshot ? model : {...model, focus: 'node', focusBefore: focus})
}

export function onNode(model: Model, key: Key, shown: ClusterSnapshot): Pressed {
  const node = shown.nodes.find(n => n.id === model.selected)
  if (!node) return withMessage(model, `${key}: select a node first (1-9)`)
  const who = {nodes: [node.id]}
  const running = isRunning(node)
  const is = (): string => `n${node.id} is ${stateWord(node)}${node.state === 'paused' ? '' : ' already'}`
  switch (key) {
    case 'K':
      return running ? act(model, {do: 'kill', who}) : withMessage(model, `K: ${is()}`)
    case 'x':
      return running ? act(model, {do: 'stop', who}) : withMessage(model, `x: ${is()}`)
    case 's':
      if (!running) return act(model, {do: 'start', who})
      return withMessage(model, `s: ${whyNoStart(node, shown)}`)
    case 'r':
      return running
        ? act(model, {do: 'restart', who})
        : withMessage(model, `r: n${node.id} is ${stateWord(node)}; s starts it`)
    default:
      return pauseOrResume(model, node)
  }
}

function whyNoStart({id, state}: NodeView, {nodes}: ClusterSnapshot): string {
  if (state === 'paused') return `n${id} is paused; p resumes it`
  const down = nodes.find(other => !isRunning(other))
  return `n${id} is already ${state}${down ? `; n${down.id} is down: select it, then press s` : ''}`
}

function pauseOrResume(model: Model, node: NodeView): Pressed {
  const who = {nodes: [node.id]}
  if (node.state === 'paused') return act(model, {do: 'resume', who})
  return isRunning(node)
    ? act(model, {do: 'pause', who})
    : withMessage(model, `p: n${node.id} is ${stateWord(node)}; s starts it`)
}

/** Puts the command on the prompt, so that flags such as `--one-way in` can be added before Enter runs it. */
export function cutOffOrHeal(model: Model, shown: ClusterSnapshot): Pressed {
  const node = shown.nodes.find(n => n.id === model.selected)
  if (!node) return withMessage(model, 'P: select a node first (1-9)')
  const fault = shown.faults?.find(f => f.kind === 'partition' && f.nodes.includes(node.id))
  return only({...model, typing: {what: 'command', text: fault ? `heal ${fault.name}` : `partition ${node.id} `}})
}
