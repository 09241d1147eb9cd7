// What the checked files say about each node: whether it will start, and what to do next.
import {UsageError} from '../../base/errors.ts'
import {distinct, groupedBy} from '../../base/lists.ts'
import type {NextStep} from '../../engines/api.ts'
import type {CheckedFile, Prediction} from '../../engines/disk/results.ts'
import {isScript} from '../../engines/remedies/script.ts'
import {wrap} from '../terminal.ts'

const CHOICE_ADVICE = 'Stop the node, and take the first step that applies.'
const SCRIPT_ADVICE =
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

interface StepChoice {
  /** The number of the only step to print, from 1. */
  step?: number
  /** A script has over 100 lines, which would push the diagnosis and the other steps off the screen. */
  isTerminal: boolean
}

/** Nodes with the same steps share one list. */
export function stepLines(nodes: readonly Diagnosis[], {step, isTerminal}: StepChoice): string[] {
  const hidesScripts = isTerminal && step === undefined
  const shown = ({steps}: Diagnosis): NextStep[] => (step === undefined ? steps : steps.slice(step - 1, step))
  const withSteps = nodes.filter(node => shown(node).length > 0)
  if (step !== undefined && withSteps.length === 0)
    throw new UsageError(`There is no step ${step}. Run the command without --step to see the steps.`)
  const textOf = (node: Diagnosis): string =>
    shown(node)
      .flatMap((one, at) => linesOf(one, hidesScripts && isScript(one.commands) ? at + 1 : undefined))
      .join('\n')
  const advice = wrap(hidesScripts ? CHOICE_ADVICE : SCRIPT_ADVICE, 0).split('\n')
  return [...groupedBy(withSteps, textOf)].flatMap(([text, alike]) => [
    '',
    nodes.length > 1 ? `Next step for ${alike.map(({label}) => label).join(', ')}:` : 'Next step:',
    ...(shown(alike[0]).some(({commands}) => isScript(commands)) ? advice : []),
    ...text.split('\n'),
  ])
}

/** With `hiddenAs`, the flag that prints the commands takes their place. */
function linesOf({text, commands = [], loses, source}: NextStep, hiddenAs?: number): string[] {
  return [
    `- ${wrap(text, 2).trimStart()}`,
    ...(hiddenAs ? [`  To print the commands, add --step ${hiddenAs}.`] : commands.map(command => `    ${command}`)),
    wrap(`This loses ${loses}.`, 2),
    ...(source ? [`  ${source}`] : []),
  ]
}
