import {Flags, type Interfaces} from '@oclif/core'
import type {LinkShape} from '../../../base/contracts/action.ts'
import {type ExitCode, UsageError} from '../../../base/errors.ts'
import type {LinkAction} from '../../../cluster/faults/kinds/link.ts'
import {duration} from '../../base.ts'
import {FaultCommand} from '../../fault.ts'
import {parseLinks} from '../../links.ts'
import {nodeFlags, requiredSelector, selectorOf} from '../../nodes.ts'

const UNITS: Record<string, number> = {B: 1, KB: 1e3, MB: 1e6, GB: 1e9}

export default class LinkSet extends FaultCommand {
  static override summary =
    'Add latency, packet loss or a bandwidth limit. A:B selects the link from A to B, and A:B,C:D two links; a node selects all its links in both directions.'
  static override usage = 'A:B | NODES [--latency DUR] [--jitter DUR] [--loss PCT] [--bandwidth RATE] [--for DUR]'
  static override examples = [
    'chronik link set 2 --latency 200ms',
    'chronik link set 1:2 --latency 100ms --jitter 20ms',
    'chronik link set --leader --loss 10 --for 30s',
  ]
  static override flags = {
    ...nodeFlags,
    latency: duration({summary: 'fixed delay'}),
    jitter: duration({summary: 'maximum random extra delay'}),
    loss: Flags.string({helpValue: 'PCT', summary: 'percentage of TCP segments that are lost and retransmitted'}),
    bandwidth: Flags.string({helpValue: 'RATE', summary: 'bandwidth limit, such as 100KB/s or 1MB/s'}),
    for: duration({summary: 'heal the fault after this duration'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof LinkSet.flags>): Promise<ExitCode> {
    const namesLinks = this.words.length === 1 && this.words[0].includes(':')
    if (namesLinks && selectorOf([], flags, 'link set'))
      throw new UsageError('Specify either links or nodes, not both.', 'chronik help selectors')
    const which = namesLinks ? linkFields(this.words[0]) : {who: requiredSelector(this.words, flags, 'link set')}
    const {latency, jitter, loss, bandwidth, for: forMs} = flags
    const shape: LinkShape = {
      ...(latency === undefined ? {} : {latencyMs: Math.round(latency)}),
      ...(jitter === undefined ? {} : {jitterMs: Math.round(jitter)}),
      ...(loss === undefined ? {} : {lossPercent: percent(loss)}),
      ...(bandwidth === undefined ? {} : {bytesPerSecond: rate(bandwidth)}),
    }
    if (Object.keys(shape).length === 0)
      throw new UsageError(
        'Specify at least one of --latency, --jitter, --loss, --bandwidth',
        `chronik link set ${this.words.join(' ') || '--leader'} --latency 100ms`,
      )
    return this.perform({do: 'link', ...which, shape, forMs})
  }
}

function linkFields(text: string): Pick<LinkAction, 'from' | 'to' | 'links'> {
  const links = parseLinks(text, 'link set')
  const [from, to] = links[0]
  return links.length === 1 ? {from, to} : {links}
}

function percent(text: string): number {
  const value = /^(\d{1,3}(?:\.\d{1,4})?)%?$/.exec(text)
  if (!value || Number(value[1]) > 100) throw new UsageError(`--loss ${text}: expected a percentage, such as 10 or 0.5`)
  return Number(value[1])
}

/** Parses `100KB/s` into bytes per second. Units are powers of 1,000. */
function rate(text: string): number {
  const match = /^(\d{1,9}(?:\.\d{1,3})?)(B|KB|MB|GB)\/s$/.exec(text)
  const value = match ? Math.round(Number(match[1]) * UNITS[match[2]]) : 0
  if (value < 1) throw new UsageError(`--bandwidth ${text}: expected a rate, such as 100KB/s or 1MB/s`)
  return value
}
