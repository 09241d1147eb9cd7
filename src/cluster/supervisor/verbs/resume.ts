import type {Requester} from '../../../base/contracts/action.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {type Cluster, type Effect, onEach, processOf, type Verb} from './verb.ts'

/** Resumes paused nodes. */
export const resume: Verb<'resume'> = {
  run: ({who}, cluster, {by}) =>
    onEach(
      cluster.namedOr(who, n => n.paused),
      n => resumeOne(n, cluster, by),
    ),
}

async function resumeOne(n: NodeHandle, {faults, journal}: Cluster, by: Requester): Promise<Effect> {
  const {node} = n.config
  if (!n.paused || !(await n.resume()))
    return {effect: {node, outcome: 'unchanged', effect: 'not paused'}, facts: [{fact: 'not paused', node}]}
  const event = journal.add('healed', `n${node} resumed by ${by.name} (pid ${by.pid})`, {node})
  faults.over(['pause'], node, 'resumed')
  return {
    effect: {node, outcome: 'applied', effect: 'resumed', ...(n.id ? {pid: n.id.pid} : {}), event: event.number},
    facts: [{fact: 'resumed', node, ...processOf(n)}],
  }
}
