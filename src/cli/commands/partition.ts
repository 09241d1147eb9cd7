import {Flags, type Interfaces} from '@oclif/core'
import {type ExitCode, UsageError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {duration} from '../base.ts'
import {FaultCommand} from '../fault.ts'
import {parseLinks} from '../links.ts'
import {groupFlags, nodeFlags, nodeOf, requiredSelector} from '../nodes.ts'

export default class Partition extends FaultCommand {
  static override summary = 'Isolate nodes with a network partition.'
  static override usage =
    'NODES | --groups 1,2/3 | --links 1:2,2:1 [--one-way in|out] [--clients] [--reset] [--for DUR]'
  static override examples = [
    'chronik partition --leader',
    'chronik partition 3 --one-way in --for 10s',
    'chronik partition --groups 1,2/3 --clients',
  ]
  static override flags = {
    ...nodeFlags,
    groups: Flags.string({
      helpValue: '1,2/3',
      summary: 'split into groups, such as 1,2/3; unlisted nodes form one more group',
    }),
    links: Flags.string({
      helpValue: '1:2,2:1',
      summary: 'cut only these links; 1:2 is the direction from n1 to n2',
      exclusive: ['groups', 'one-way', 'clients'],
    }),
    'one-way': Flags.string({
      options: ['in', 'out'],
      summary: 'block only inbound (in) or outbound (out) traffic of NODES',
    }),
    clients: Flags.boolean({summary: 'also block clients (with --groups, clients reach only the first group)'}),
    reset: Flags.boolean({summary: 'close the open connections between the nodes at once'}),
    for: duration({summary: 'heal the fault after this duration'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Partition.flags>): Promise<ExitCode> {
    const {groups, links, clients, reset, 'one-way': oneWay, for: forMs} = flags
    const namesNodes = this.words.length > 0 || Object.keys(nodeFlags).some(isRoleIn(flags))
    if (groups !== undefined && namesNodes)
      throw new UsageError('Specify either nodes or --groups, not both.', 'chronik partition --groups 1,2/3')
    if (links !== undefined && namesNodes)
      throw new UsageError('Specify either nodes or --links, not both.', 'chronik partition --links 1:2,2:1')
    return this.perform({
      do: 'partition',
      ...(groups !== undefined && {groups: parsed(groups)}),
      ...(links !== undefined && {links: parseLinks(links, 'partition')}),
      ...((groups ?? links) === undefined && {who: requiredSelector(this.words, flags, 'partition')}),
      oneWay: oneWay as 'in' | 'out' | undefined,
      clients,
      reset,
      forMs,
    })
  }
}

const isRoleIn =
  (flags: Record<string, unknown>) =>
  (name: string): boolean =>
    flags[name] !== undefined && flags[name] !== false && !(name in groupFlags && name === 'partition')

/** `1,2/3`: two groups. */
function parsed(text: string): NodeId[][] {
  const groups = text.split('/').map(group => group.split(',').filter(Boolean))
  if (groups.some(group => group.length === 0))
    throw new UsageError(`--groups ${text}: separate nodes with commas and groups with a slash, as in 1,2/3`)
  return groups.map(group => group.map(word => nodeOf(word, 'partition')))
}
