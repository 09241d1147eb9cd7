// Says what a crash has lost or broken, in the program's terms and with its own error message.
import {oneLine} from '../../../base/one-line.ts'
import {formatCount} from '../../../base/units.ts'
import {SparseFile} from '../../../disk/power-loss/states/sparse-file.ts'
import {shownPath} from '../../../disk/tracer/sites.ts'
import type {Violation} from '../subject.ts'
import {imageOf} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'

const QUOTE_CHARACTERS = 60
/** A message counts as quoting an error if it contains this many characters of the error's beginning. */
const KNOWN_CHARACTERS = 30

export function describeHarm(finding: Pick<Finding, 'state' | 'culprit' | 'violation'>): string {
  const {message, isSilent} = finding.violation
  if (isSilent) {
    const facts = [conditionOfFile(finding), lastOutput(finding)].filter(Boolean).join(', ')
    return facts ? `${facts}; ${message}` : message
  }
  return messageWithError(finding.violation)
}

/** Adds the error that a node has printed before its exit. */
export function messageWithError({message, error, harm}: Violation): string {
  const explains = error !== undefined && harm === 'exit' && !message.includes(error.slice(0, KNOWN_CHARACTERS))
  return explains ? `${message}: ${error}` : message
}

/** Describes what the crash has left of the file that has caused the failure, as in `manifest is empty`. */
function conditionOfFile({state, culprit}: Pick<Finding, 'state' | 'culprit'>): string | undefined {
  if (!culprit || culprit.step.operation.isDirectory) return undefined
  const {kind, path, to} = culprit.step.operation
  const name = (kind !== 'symlink' && to) || path
  const contentOf = (of: typeof state) => [...imageOf(of, state.node).walk()].find(one => one.path === name)?.content
  const file = contentOf(state)
  const intact = contentOf({...state, losses: new Map()})
  const condition = (): string | undefined => {
    if (!file) return 'is missing'
    if (!(file instanceof SparseFile)) return undefined
    if (file.size === 0) return 'is empty'
    if (!intact) return 'is back after its deletion'
    if (!(intact instanceof SparseFile) || file.equals(intact)) return `has ${formatCount(file.size)} bytes`
    if (culprit.pattern === 'directory-not-synced') return 'has its old contents'
    return file.size < intact.size
      ? `has ${formatCount(file.size)} of its ${formatCount(intact.size)} bytes`
      : 'lacks data that was written to it'
  }
  const words = condition()
  return words && `${shownPath(name)} ${words}`
}

function lastOutput({state: {timeline, atMs}}: Pick<Finding, 'state'>): string | undefined {
  const printed = Buffer.from(timeline.printedBy?.(atMs) ?? []).toString()
  const last = printed.trimEnd().split('\n').at(-1)
  return last ? `after the run had printed "${oneLine(last.slice(0, QUOTE_CHARACTERS))}"` : undefined
}
