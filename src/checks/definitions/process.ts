import {exitErrorKind} from '../../base/exit-error.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import type {ExitRecord} from '../evidence.ts'
import {fail, labelled, pass, unknown, type VerdictLine} from '../verdict.ts'
import {nodeWords} from '../words.ts'

export const faultHappened = defineCheck({
  name: 'fault-happened',
  title: 'the injected faults took effect',
  description: 'The fault was observed to take effect. Otherwise the result is unknown.',
  source: 'processes',
  needs: [],
  evidence: ['faults'],
  judge: ({faults}) => {
    const expected = 'every injected fault is confirmed'
    const missed = faults.filter(f => !f.landed)
    const cites = faults.flatMap(f =>
      f.event === undefined ? [] : [{kind: 'event' as const, event: f.event, note: f.what}],
    )
    if (missed.length > 0)
      return unknown({
        reason: 'not exercised',
        expected,
        seen: some(missed.map(f => `${f.what} ${nodeWords(f.nodes)}: ${f.why ?? 'not seen'}`)),
        because: 'a fault that did not take effect tests nothing',
        nodes: distinct(missed.flatMap(f => f.nodes)),
        cites,
      })
    return pass({
      expected,
      seen: faults.map(f => `${f.what} ${nodeWords(f.nodes)}`).join(', '),
      nodes: distinct(faults.flatMap(f => f.nodes)),
      cites,
      occasions: faults.length,
    })
  },
})

export const noUnexpectedExit = defineCheck({
  name: 'no-unexpected-exit',
  title: 'no node exits unexpectedly',
  description: 'No process exits unexpectedly.',
  source: 'processes',
  needs: [],
  evidence: [],
  judge: ({exits, readings}) => {
    const expected = 'every process exit was requested'
    const occasions = distinct([...exits, ...readings.filter(({live}) => live)].map(one => one.incarnation)).length
    // A few faults may end no process. The nodes' responses then show that an exit would have been seen.
    if (exits.length === 0)
      return occasions > 0
        ? pass({expected, seen: 'no process has exited', occasions})
        : unknown({reason: 'no evidence', expected, seen: 'no exit and no response', because: 'no node was observed'})
    const alone = exits.filter(e => permittedAs(e) === undefined)
    if (alone.length === 0) return pass({expected, seen: describePermitted(exits), occasions})
    const seen = some(alone.map(e => `n${e.node} ${e.how}${e.error ? `: ${e.error.at(-1)}` : ''}`))
    const found = {expected, seen, nodes: distinct(alone.map(e => e.node))}
    const failures = alone.filter(e => whyInconclusive(e) === undefined)
    if (failures.length === 0)
      return unknown({reason: 'undecided', ...found, because: whyInconclusive(alone[0]) ?? '', lines: exitLines(alone)})
    return fail({
      ...found,
      anomalies: failures.map(exitAnomaly),
      because: failures.every(e => e.notStarted)
        ? 'a node did not become ready although a quorum was running, so chronik killed it'
        : failures.every(e => e.afterDiskError)
          ? 'a node may exit on a disk error, but not with a segmentation fault or a runtime error'
          : 'a process exited unexpectedly',
      lines: exitLines(failures),
      cites: alone.flatMap(e => (e.event === undefined ? [] : [{kind: 'event' as const, event: e.event}])),
    })
  },
})

function exitAnomaly(exit: ExitRecord): KnownAnomaly {
  const {atMs, callPath, error, how, node} = exit
  return anomaly('exit', {nodes: [node], atMs, identity: exitIdentity(exit)}, {how, error: error?.at(-1), callPath})
}

/** Many bugs have the same message, such as that of an index out of range, so its place counts too. */
export function exitIdentity({error = [], location}: Pick<ExitRecord, 'error' | 'location'>): string[] | undefined {
  return error.length > 0 ? [exitErrorKind(error), ...(location === undefined ? [] : [location])] : undefined
}

/** Is this exit a failure of the node? */
export function isUnexpectedExit(exit: ExitRecord): boolean {
  return permittedAs(exit) === undefined && whyInconclusive(exit) === undefined
}

/** Why an exit is no failure; undefined if it is unexpected. */
function permittedAs({asked, afterDamage, afterDiskError, crashed}: ExitRecord): string | undefined {
  if (asked) return 'was requested to exit'
  if (afterDamage) return `${crashed ? 'crashed' : 'exited'} on a damaged disk`
  return afterDiskError && !crashed ? 'exited after an injected error' : undefined
}

function describePermitted(exits: readonly ExitRecord[]): string {
  const unrequested = exits.filter(e => !e.asked).map(e => `n${e.node} ${permittedAs(e)}`)
  const all = count(exits.length, 'exit')
  if (unrequested.length === 0) return `${all}, all requested`
  return `${all}, ${exits.length - unrequested.length} requested; ${some(distinct(unrequested))}`
}

function whyInconclusive({portTaken, silent, notStarted}: ExitRecord): string | undefined {
  if (portTaken) return "another process is using one of the node's ports"
  if (silent) return 'a node stopped responding, and chronik cannot see whether its process exited'
  if (notStarted && !notStarted.hadQuorum)
    return "chronik killed a node that did not become ready, which may have been waiting for a quorum; see the engine's `ready`"
  return undefined
}

function exitLines(exits: readonly ExitRecord[]): VerdictLine[] {
  return exits
    .slice(0, 3)
    .flatMap(({node, how, error = [], log}): VerdictLine[] => [
      {label: 'node', text: `n${node} ${how}`},
      ...labelled('error', error),
      ...(log ? [{label: 'log', text: log}] : []),
    ])
}
