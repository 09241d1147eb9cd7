import {type LinkView, udpNotice} from '../../../base/contracts/faults.ts'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {BaseCommand} from '../../base.ts'
import {columns} from '../../terminal.ts'

export default class LinkLs extends BaseCommand {
  static override summary = 'Probe and list the node-to-node and client-to-node links.'
  static override usage = ''
  static override examples = ['chronik link ls', 'chronik link ls --json']

  protected async execute(): Promise<ExitCode> {
    const client = await this.supervisor()
    try {
      const links = await this.within(client.links(), 'chronik link ls')
      if (this.asJson) for (const link of links) this.json(link)
      else this.out(linksInWords(links))
    } finally {
      client.close()
    }
    return EXIT.ok
  }
}

/** A larger matrix does not fit a terminal. */
const COLUMNS_MAX = 9

function linksInWords(links: readonly LinkView[]): string {
  const to = [...new Set(links.map(l => l.to))].sort((a, b) => a - b)
  const table = to.length > COLUMNS_MAX ? exceptions(links) : matrix(links, to)
  const bypassed = links.find(link => link.bypass)
  const bypass = bypassed && `${nameOf(bypassed.from)} to n${bypassed.to}: ${bypassed.bypass}`
  const udp = udpNotice(links)
  return [table, bypass, udp && `${udp} by faults`].filter(Boolean).join('\n')
}

function nameOf(from: LinkView['from']): string {
  return from === 'clients' ? from : `n${from}`
}

/** The links that are blocked or have a fault. Similar links of one node share a row. */
function exceptions(links: readonly LinkView[]): string {
  const odd = links.filter(link => link.seen !== 'passes' || link.faults.length > 0)
  const rows = [...new Set(odd.map(link => link.from))].flatMap(from => {
    const alike = new Map<string, NodeId[]>()
    for (const link of odd.filter(one => one.from === from)) {
      const seen = cell({...link, ms: undefined})
      alike.set(seen, [...(alike.get(seen) ?? []), link.to])
    }
    return [...alike].map(([seen, to]) => [nameOf(from), seen, nodeNames(to)])
  })
  const sum = `${links.length - odd.length} of ${links.length} links are healthy; use --json for each link's latency`
  return rows.length === 0 ? sum : `${columns([['FROM', 'SEEN', 'TO'], ...rows])}\n${sum}`
}

/** Rows are senders, and columns are receivers. */
function matrix(links: readonly LinkView[], to: readonly NodeId[]): string {
  const rows = [...to, 'clients' as const].map(from => [
    nameOf(from),
    ...to.map(node => {
      const link = links.find(l => l.from === from && l.to === node)
      return link ? cell(link) : '-'
    }),
  ])
  return columns([['FROM', ...to.map(n => `TO n${n}`)], ...rows])
}

function cell({seen, ms, faults, bypassed}: LinkView): string {
  if (bypassed) return 'bypassed'
  const word = seen === 'passes' && ms !== undefined ? `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms` : seen
  return faults.length > 0 ? `${word} (${faults.join(' ')})` : word
}
