import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {formatAge} from '../../base/units.ts'
import type {Tone} from './lines.ts'

/** The state and its detail: `up`, `KILLED by you`, `CRASHED SIGSEGV`. */
export function stateText(node: NodeView): string {
  const word = node.state === 'killed' ? 'KILLED' : node.state
  return node.detail ? `${word} ${node.detail}` : word
}

/** The state without its detail. */
export function stateWord(node: NodeView): string {
  return node.state === 'killed' ? 'KILLED' : node.state
}

export function roleWord(node: NodeView): string {
  switch (node.role) {
    case undefined:
      return '-'
    case 'leader':
      return 'LEADER'
    case 'pre-candidate':
      return 'pre-vote'
    default:
      return node.observer ? 'observer' : node.role
  }
}

export function stateTone(node: NodeView): Tone | undefined {
  if (node.state === 'up') return node.role === 'leader' ? 'strong' : undefined
  return node.state === 'starting' || node.state === 'paused' ? 'warn' : 'bad'
}

export function healthText(s: ClusterSnapshot): string {
  return s.health === 'DEGRADED' ? `DEGRADED ${s.up} of ${s.nodes.length}` : s.health
}

/** 12:41:07, in the time zone of this machine. */
export function clock(wallMs: number): string {
  return new Date(wallMs).toTimeString().slice(0, 8)
}

/** An uptime, such as `2m 11s`. */
export function upFor(ms: number): string {
  return formatAge(ms).replace(/(?<=[hm])(?=\d)/, ' ')
}

/** `9s ago`, `4m ago`: one unit, for a narrow column. */
export function ago(ms: number): string {
  return `${formatAge(ms).replace(/(?<=[hm]).*/, '')} ago`
}
