// The text of a finding.
import type {FieldDifference, Json} from '../../../base/contracts/generated-calls.ts'
import type {Restart, ServerPlan} from '../../../base/contracts/restart-case.ts'
import {resolved} from '../../../workloads/generated/arguments.ts'
import {kindOf} from '../../../workloads/generated/differences.ts'
import type {Evidence} from '../investigation.ts'
import type {MadeCall, SequenceRun} from '../sequence-run.ts'

const DIFFERENCES_SHOWN = 6
const VALUE_CHARACTERS = 90

const RESTART_WORDS: Readonly<Record<Restart, string>> = {
  stop: 'a clean restart',
  kill: 'a kill',
  'power loss': 'a power loss',
  absence: 'the return of a node that was stopped during these calls',
}

export function titleOf({restarts}: ServerPlan, {run, exit}: Evidence): string {
  if (exit) return 'the broker keeps running, and starts again'
  if (run?.failure?.across === 'replica') return 'the replicas are equal'
  if (run?.failure?.isOfCopy) return 'a copy catches up with its origin after a restart'
  const restart = RESTART_WORDS[restarts[run?.failure?.round ?? 0]].replace(/ that was.*/, '')
  const difference = run?.failure?.differences.at(0)
  return `${difference ? kindOf(difference) : 'the state is the same'} after ${restart}`
}

export function describeServer({nodes, settings}: ServerPlan): string {
  const pairs = Object.entries(settings).map(([name, value]) => `${name}=${value}`)
  return [nodes === 1 ? 'one node' : `${nodes} nodes`, ...pairs].join(', ')
}

export function describeCalls({restarts}: ServerPlan, {made, scope}: SequenceRun): string[] {
  const linesOf = ({call, args, statements, refused}: MadeCall): string[] => {
    const lines = statements.length > 0 ? statements : [`${call} ${JSON.stringify(resolved(args, scope.name))}`]
    return refused === undefined ? lines : lines.with(-1, `${lines.at(-1)} // refused: ${refused}`)
  }
  return restarts.flatMap((restart, round) => [
    ...made.filter(call => call.round === round).flatMap(linesOf),
    `// ${RESTART_WORDS[restart]}`,
  ])
}

export function describeEvidence({run, exit}: Evidence): string[] {
  if (exit) return [exit.message, ...exit.output]
  const {differences = [], across, isOfCopy} = run?.failure ?? {}
  const describe = ({path, before, after}: FieldDifference): string => {
    if (across === 'replica') return `${path}: ${shown(before)} on n1, ${shown(after)} on another node`
    if (isOfCopy) return `${path}: ${shown(before)} expected, ${shown(after)} in the copy`
    return `${path}: ${shown(before)} before, ${shown(after)} after`
  }
  const more = differences.length - DIFFERENCES_SHOWN
  return [...differences.slice(0, DIFFERENCES_SHOWN).map(describe), ...(more > 0 ? [`and ${more} more`] : [])]
}

function shown(value: Json | undefined): string {
  const text = JSON.stringify(value) ?? 'absent'
  return text.length > VALUE_CHARACTERS ? `${text.slice(0, VALUE_CHARACTERS)}…` : text
}
