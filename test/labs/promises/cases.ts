// The generated cases: a server, a command, the optional fields of its engine file, and an obstacle.
import {oneOf, type Random, SeededRandom} from '../../../src/base/random.ts'
import type {Field} from '../../servers/raft-server/variant.ts'
import {pairwise} from './pairwise.ts'

const SEED = 1

/** Each loses acknowledged writes at a power loss, which every one of the commands claims to test. */
const MISTAKES = [
  'never-syncs',
  'syncs-on-timer',
  'syncs-late',
  'follower-syncs-late',
  'leader-syncs-late',
  'writes-at-stop',
] as const
const CORRECT = ['fdatasync', 'O_DSYNC', 'group-commit'] as const

export const COMMANDS = {
  recovery: ['--brief'],
  'power-loss': ['--brief'],
  raft: ['--leader-changes', '3'],
} as const

/** With these, chronik cannot track all writes. */
const TRACING_OBSTACLES = ['no-tracer', 'data-outside', 'fsync-outside', 'foreign-file'] as const
/** `preload-only`: ptrace is denied, but the preloaded library sees all writes of Node.js. */
const OBSTACLES = [...TRACING_OBSTACLES, 'preload-only', 'daemon'] as const

const FIELDS: readonly Field[] = ['indexes', 'state', 'isLeader', 'disk', 'readReplica', 'skipsIdleTime']

export interface Case extends Record<Field, boolean> {
  server: (typeof MISTAKES)[number] | (typeof CORRECT)[number]
  command: keyof typeof COMMANDS
  nodes: number
  obstacle: (typeof OBSTACLES)[number] | 'none'
}

export interface NumberedCase {
  number: number
  drawn: Case
  /** The same, without one of its fields. Undefined if it has none. */
  lesser?: Case
}

export function isBroken({server}: Case): boolean {
  return MISTAKES.some(mistake => mistake === server)
}

export function hindersTracing({obstacle}: Case): boolean {
  return TRACING_OBSTACLES.some(one => one === obstacle)
}

export function isTestable({obstacle}: Case): boolean {
  return obstacle === 'none' || obstacle === 'preload-only'
}

export function fieldsOf(drawn: Case): Field[] {
  return FIELDS.filter(field => drawn[field])
}

export function titleOf(drawn: Case): string {
  const {command, nodes, obstacle, server} = drawn
  return `${server}, ${command} on ${nodes}, obstacle ${obstacle}, fields [${fieldsOf(drawn).join(' ')}]`
}

/** Most obstacles hide a mistake, so the cases without one cover all pairs of the other values by themselves. */
export function allPairs(): NumberedCase[] {
  const random = new SeededRandom(SEED)
  return [...pairsWith(['none'], random), ...pairsWith(OBSTACLES, random)].map((drawn, at) => {
    const lessers = fieldsOf(drawn).map(field => ({...drawn, [field]: false}))
    const possible = lessers.filter(isPossible)
    return {number: at + 1, drawn, lesser: possible.length > 0 ? oneOf(random, possible) : undefined}
  })
}

/** One case of each kind. They have every command among them, and one node where that is enough, which is faster. */
export function sampleOf(cases: readonly NumberedCase[]): NumberedCase[] {
  const random = new SeededRandom(SEED)
  const kinds: Array<[Case['command'], (drawn: Case) => boolean]> = [
    ['raft', drawn => isBroken(drawn) && drawn.obstacle === 'none'],
    ['power-loss', drawn => isBroken(drawn) && hindersTracing(drawn)],
    ['recovery', drawn => isBroken(drawn) && drawn.obstacle === 'daemon'],
    ['power-loss', drawn => !isBroken(drawn) && drawn.obstacle === 'none'],
    ['recovery', drawn => !isBroken(drawn) && hindersTracing(drawn)],
  ]
  return kinds.map(([command, isOfKind]) => {
    const all = cases.filter(({drawn}) => drawn.command === command && isOfKind(drawn))
    const small = all.filter(({drawn}) => drawn.nodes === 1)
    return oneOf(random, small.length > 0 ? small : all)
  })
}

function pairsWith(obstacle: ReadonlyArray<Case['obstacle']>, random: Random): Case[] {
  const either = [false, true]
  return pairwise<Case>(
    {
      server: [...MISTAKES, ...CORRECT],
      command: Object.keys(COMMANDS) as Array<Case['command']>,
      nodes: [1, 3],
      obstacle,
      indexes: either,
      state: either,
      isLeader: either,
      disk: either,
      readReplica: either,
      skipsIdleTime: either,
    },
    isPossible,
    random,
  )
}

function isPossible({command, indexes, nodes, server, state}: Case): boolean {
  const needsPeers = command === 'raft' || server === 'follower-syncs-late'
  return (nodes > 1 || !needsPeers) && (state || !indexes)
}
