import {Flags} from '@oclif/core'
import type {Selector} from '../base/contracts/action.ts'
import {SELECTOR_ROLES, type SelectorRole} from '../base/contracts/action.ts'
import {UsageError} from '../base/errors.ts'
import {groupName, METADATA_GROUP, type NodeId} from '../base/ids.ts'
import {nearest} from '../base/nearest.ts'
import {integer} from './base.ts'

/** The partition that the role flags refer to. */
export const groupFlags = {
  topic: Flags.string({
    char: 't',
    helpValue: 'T',
    summary: "use this topic's Raft group instead of __raft_metadata",
  }),
  partition: integer({helpValue: 'P', max: 2_147_483_647, summary: 'partition of --topic (default: 0)'}),
}

/** The node selectors, for every command that takes NODES. */
export const nodeFlags = {
  leader: Flags.boolean({summary: 'the leader'}),
  follower: Flags.boolean({summary: 'a random follower'}),
  followers: Flags.boolean({summary: 'all followers'}),
  random: Flags.boolean({summary: 'a random node'}),
  minority: Flags.boolean({summary: 'as many random nodes as can fail without losing quorum'}),
  majority: Flags.boolean({summary: 'enough random nodes to lose quorum'}),
  brokers: Flags.boolean({summary: 'every broker'}),
  controllers: Flags.boolean({summary: 'every controller'}),
  all: Flags.boolean({summary: 'every node'}),
  ...groupFlags,
}

export interface NodeChoice extends Partial<Record<SelectorRole, boolean>> {
  topic?: string
  partition?: number
}

/** `1`, `n1` and `node1` are the same node. */
export function nodeOf(word: string, command: string): NodeId {
  const match = /^(?:node|n)?([1-9]\d{0,3})$/.exec(word)
  if (match) return Number(match[1])
  const role = nearest(word.replace(/^-+/, ''), SELECTOR_ROLES)
  throw new UsageError(
    role ? `Invalid node "${word}". Did you mean: ${command} --${role}` : `Invalid node "${word}".`,
    role ? undefined : 'chronik help selectors',
  )
}

/** For commands about exactly one node, named by its number. */
export function oneNode(words: readonly string[], command: string): NodeId {
  const [word, ...more] = words
  if (word === undefined || more.length > 0)
    throw new UsageError(`${command} takes exactly one node.`, `chronik ${command} 2`)
  return nodeOf(word, command)
}

/** The selected nodes, or undefined if the command line selects none. */
export function selectorOf(words: readonly string[], flags: NodeChoice, command: string): Selector | undefined {
  const group = groupOf(flags)
  const roles = SELECTOR_ROLES.filter(role => flags[role])
  const nodes = [...new Set(words.map(word => nodeOf(word, command)))]
  if (roles.length > 1 || (roles.length > 0 && nodes.length > 0))
    throw new UsageError(
      nodes.length > 0
        ? `Specify either node ids or ${roles.map(r => `--${r}`).join(' ')}, not both.`
        : `${roles.map(r => `--${r}`).join(' and ')} cannot be combined.`,
      'chronik help selectors',
    )
  const inGroup = group === METADATA_GROUP ? {} : {group}
  if (nodes.length > 0) return {nodes, ...inGroup}
  const role: SelectorRole | undefined = roles[0]
  return role ? {role, ...inGroup} : undefined
}

/** Faults have no default target. */
export function requiredSelector(words: readonly string[], flags: NodeChoice, command: string): Selector {
  const who = selectorOf(words, flags, command)
  if (!who) throw new UsageError('Specify nodes by id (1 2 3) or by role.', `chronik ${command} --leader`)
  return who
}

/** The group that -t and --partition name. */
export function groupOf(flags: {topic?: string; partition?: number}): string {
  if (flags.topic === undefined) {
    if (flags.partition !== undefined) throw new UsageError('--partition requires -t, --topic')
    return METADATA_GROUP
  }
  return groupName(topicName(flags.topic), flags.partition ?? 0)
}

/** Kafka's rule for names of topics. */
function topicName(name: string): string {
  if (!/^[A-Za-z0-9._-]{1,249}$/.test(name) || name === '.' || name === '..')
    throw new UsageError(
      `Invalid topic name "${name.length > 60 ? `${name.slice(0, 60)}…` : name}": use 1 to 249 of A-Z a-z 0-9 . _ - (but not "." or "..").`.replace(
        /[\u0000-\u001f\u007f]/g,
        '\ufffd',
      ),
    )
  return name
}
