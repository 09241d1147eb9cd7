// What the checked files say about each node: whether it will start, and what to do next.
import type {NextStep} from '../../engines/api.ts'
import {wrap} from '../terminal.ts'
import type {CheckedFile, Prediction} from './inspector.ts'

const ADVICE =
  "Stop the node, and take the first step that applies, as the broker's user. If these files are a copy, put them " +
  "in place of the node's own before you start it."

export interface Diagnosis {
  label: string
  files: CheckedFile[]
  /** Absent if the reader makes none, as for a part of a directory. */
  prediction?: Prediction
  steps: NextStep[]
}

/** By the label of the node. */
export function diagnose(all: readonly CheckedFile[]): Map<string, Diagnosis> {
  const nodes = new Map<string, Diagnosis>()
  for (const label of new Set(all.map(file => file.label))) {
    const files = all.filter(file => file.label === label)
    const [prediction] = files.flatMap(file => file.nextStart ?? []).sort((a, b) => a.rank - b.rank)
    const steps = new Map(files.flatMap(file => file.nextSteps ?? []).map(step => [step.text, step]))
    nodes.set(label, {label, files, prediction, steps: [...steps.values()]})
  }
  return nodes
}

/** Nodes with the same steps share one list. */
export function stepLines(nodes: readonly Diagnosis[]): string[] {
  const labels = new Map<string, string[]>()
  for (const {label, steps} of nodes.filter(node => node.steps.length > 0)) {
    const text = steps.flatMap(linesOf).join('\n')
    labels.set(text, [...(labels.get(text) ?? []), label])
  }
  return [...labels].flatMap(([text, names]) => [
    '',
    nodes.length > 1 ? `Next step for ${names.join(', ')}:` : 'Next step:',
    ...(text.includes('\n    cp -a ') ? wrap(ADVICE, 0).split('\n') : []),
    ...text.split('\n'),
  ])
}

function linesOf({text, commands = [], loses, source}: NextStep): string[] {
  return [
    `- ${wrap(text, 2).trimStart()}`,
    ...commands.map(command => `    ${command}`),
    wrap(`This loses ${loses}.`, 2),
    ...(source ? [`  ${source}`] : []),
  ]
}
