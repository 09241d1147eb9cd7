// What the checked files say about each node: whether it will start, and what to do next.
import {distinct, groupedBy} from '../../base/lists.ts'
import type {NextStep} from '../../engines/api.ts'
import type {CheckedFile, Prediction} from '../../engines/disk/results.ts'
import {isScript} from '../../engines/remedies/script.ts'
import {wrap} from '../terminal.ts'

const ADVICE =
  "Stop the node, and take the first step that applies, as root or as the broker's user. Paste all its lines into sh " +
  'or bash. To choose the place of the copy, set COPY to a new directory. If these files are a copy already, replace ' +
  "the node's own directory with them before you start it."

export interface Diagnosis {
  label: string
  files: CheckedFile[]
  /**
   * Whether the node will start. Absent if the reader cannot predict that, for example for a part of a node's
   * directory.
   */
  prediction?: Prediction
  steps: NextStep[]
}

/** Returns a diagnosis for each node, keyed by the node's label. */
export function diagnose(all: readonly CheckedFile[]): Map<string, Diagnosis> {
  const nodes = new Map<string, Diagnosis>()
  for (const [label, files] of groupedBy(all, file => file.label)) {
    const [prediction] = files.flatMap(file => file.nextStart ?? []).sort((a, b) => a.rank - b.rank)
    const steps = distinct(files.flatMap(file => file.nextSteps ?? []))
    const byContent = new Map(steps.map(step => [JSON.stringify(step), step]))
    nodes.set(label, {label, files, prediction, steps: [...byContent.values()]})
  }
  return nodes
}

/** Nodes with the same steps share one list. */
export function stepLines(nodes: readonly Diagnosis[]): string[] {
  const withSteps = nodes.filter(({steps}) => steps.length > 0)
  return [...groupedBy(withSteps, ({steps}) => steps.flatMap(linesOf).join('\n'))].flatMap(([text, alike]) => [
    '',
    nodes.length > 1 ? `Next step for ${alike.map(({label}) => label).join(', ')}:` : 'Next step:',
    ...(alike[0].steps.some(({commands}) => isScript(commands)) ? wrap(ADVICE, 0).split('\n') : []),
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
