// Command line arguments that several actions share.

import type {Selector} from '../../base/contracts/action.ts'
import type {DirectedLink} from '../../base/contracts/faults.ts'

export function duration(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}

/** `--NAME DUR`, if there is a duration. */
export function durationFlag(name: string, ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : `--${name} ${duration(ms)}`
}

export function selectorFlags(who: Selector | undefined): string | undefined {
  if (!who) return undefined
  const nodes = 'nodes' in who ? who.nodes.join(' ') : `--${who.role}`
  if (!who.group || who.group === '__raft_metadata/0') return nodes
  const slash = who.group.lastIndexOf('/')
  return `${nodes} -t ${who.group.slice(0, slash)} --partition ${who.group.slice(slash + 1)}`.trimStart()
}

/** `1:2,3:1` */
export function linksArgument(links: readonly DirectedLink[]): string {
  return links.map(([from, to]) => `${from}:${to}`).join(',')
}
