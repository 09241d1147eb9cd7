// Schedules in words, for the terminal, for comments in labs and for bug reports.
import {nodeNames} from '../../base/node-names.ts'
import {oneLine} from '../../base/one-line.ts'
import {count} from '../../base/plural.ts'
import {sameJson} from '../../base/same-json.ts'
import {formatDuration} from '../../base/units.ts'
import {type Action, actionArguments, definitionOf} from '../../cluster/faults/catalogue.ts'
import type {Untargeted} from '../../cluster/faults/definition.ts'
import {
  actionOf,
  type Incident,
  type Schedule,
  type ScheduleStep,
  type Trigger,
  targetOf,
} from '../../lab/schedule/model.ts'

const SEEN_MAX = 160
const RAPID_WORDS = 'cut, delay and reset links and kill nodes in rapid succession'

const EVENTS: Record<Trigger, string> = {
  writes: 'after more writes are acknowledged',
  acknowledged: 'when a node acknowledges a write',
  election: 'when a node becomes a candidate',
  'leader-changed': 'when another node leads',
  'isr-changed': 'when the ISR has changed',
  snapshot: 'when a node has written a snapshot',
  recovering: 'while the restarted node catches up',
  'caught-up': 'when the restarted node has caught up',
}

/** A check lists several examples; the run's report has them all. */
export function shortened(seen: string): string {
  return seen.length > SEEN_MAX ? `${seen.slice(0, SEEN_MAX).replace(/,? \S*$/, '')} …` : seen
}

/** One line for each step and for the end of each incident. They refer to each other by position, from 1. */
export function describeSchedule({incidents}: Schedule): string[] {
  const lines: string[] = []
  for (let at = 0, times = 1; at < incidents.length; at += times) {
    const incident = incidents[at]
    for (times = 1; sameJson(incident, incidents[at + times]); ) times++
    const first = lines.length + 1
    const label = (name: string): string => `${first + incident.findIndex(step => step.name === name)}`
    lines.push(...incident.map(step => describeStep(step, incident, label)))
    const repeat = times > 1 ? `; repeat from step ${first}, ${times} times in all` : ''
    lines.push(`heal all faults, start all nodes and wait for recovery${repeat}`)
  }
  return lines.length > 0 ? lines : ['run the workload; no fault is needed']
}

export function describeStep(step: ScheduleStep, incident: Incident, label: (name: string) => string): string {
  const operation = step.call ?? step.operation
  const event = operation ? `when a node acknowledges a "${operation}" operation` : step.on && EVENTS[step.on]
  const delay = step.afterMs && `${formatDuration(step.afterMs)} later`
  const lasts = 'forMs' in step && step.forMs ? ` for ${formatDuration(step.forMs)}` : ''
  return oneLine([event, delay, `${action(step, incident, label)}${lasts}`].filter(Boolean).join(', '))
}

function action(step: ScheduleStep, incident: Incident, label: (name: string) => string): string {
  const who = target(step, label)
  switch (step.do) {
    case 'wait':
      return 'continue'
    case 'burst':
      return `send a burst of ${step.writes} writes per producer${step.topics ? ` and create ${step.topics} topics` : ''}`
    case 'rapid':
      return rapidWords(step)
    case 'bounce':
      return `kill ${who} and start it again at once`
    case 'network':
      return [...(step.adds ? [] : ['heal the network']), ...step.faults.map(actionArguments)].join('; ')
    case 'undo': {
      const fault = incident.find(other => other.name === step.step)?.do ?? ''
      if (['kill', 'stop', 'wipe', 'corrupt'].includes(fault)) return `start what step ${label(step.step)} took down`
      return `heal the fault of step ${label(step.step)}`
    }
    case 'wipe':
      return `kill ${who} and erase its disk`
    case 'corrupt':
      return `kill ${who} and flip a bit in its files`
    default: {
      const bare = {...actionOf(step), who: undefined, forMs: undefined} as Untargeted<Action>
      const phrase = definitionOf(step)?.describe?.(bare, who)
      if (phrase !== undefined) return phrase
      return targetOf(step)
        ? `${actionArguments({...bare, who: {nodes: []}} as Action)} on ${who}`
        : actionArguments(bare as Action)
    }
  }
}

function rapidWords({leaderChanges, patterns, rounds}: Extract<ScheduleStep, {do: 'rapid'}>): string {
  const what = typeof patterns === 'object' ? `inject rapid faults (${patterns.join(', ')})` : RAPID_WORDS
  const end = rounds ? `for ${count(rounds, 'round')}` : `until the leader has changed ${count(leaderChanges, 'time')}`
  return `${what}, ${end}`
}

function target(step: ScheduleStep, label: (name: string) => string): string {
  const who = targetOf(step) ?? 'all'
  if (typeof who === 'object') {
    if ('nodes' in who) return nodeNames(who.nodes)
    return `${who.nth === undefined ? 'the nodes' : who.nth === 0 ? 'the first node' : `node number ${who.nth + 1}`} of step ${label(who.of)}`
  }
  const group = step.partition === undefined ? 'the metadata log' : `partition ${step.partition}`
  return {
    all: 'all nodes',
    observed: 'that node',
    leader: `the leader of ${group}`,
    follower: `a follower of ${group}`,
    followers: `the followers of ${group}`,
    stalest: `the stalest replica of ${group}`,
    majority: `a majority of ${group}, with its leader`,
    replicas: `the available replicas of ${group}`,
  }[who]
}
