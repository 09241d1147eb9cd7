import {ChronikError, EXIT, UsageError} from '../base/errors.ts'
import type {NodeId} from '../base/ids.ts'
import {majorityOf} from '../base/majority.ts'
import {nodeNames} from '../base/node-names.ts'
import type {Random} from '../base/random.ts'
import type {Selector} from '../contracts/action.ts'
import {brokersOf, controllersOf, type Layout} from '../contracts/layout.ts'

/** What is known of the nodes when a selector is looked at. */
export interface Picture extends Layout {
  nodes: NodeId[]
  /** Those from which followers, a majority or a minority are taken: observers are left out. */
  voters: NodeId[]
  /** Nodes whose process runs. */
  running: ReadonlySet<NodeId>
  /** Leader of the group meant; 0 when none. */
  leader: NodeId
  group: string
  /** When there is no leader: that, and what each node is doing, in words. */
  leaderless: string
}

/** Which nodes are meant, and why them. Looked at by the supervisor, at the moment of the act. */
export function select(who: Selector, picture: Picture, random: Random): NodeId[] {
  if ('nodes' in who) {
    const unknown = who.nodes.find(n => !picture.nodes.includes(n))
    if (unknown !== undefined)
      throw new UsageError(`Unknown node n${unknown}: the cluster has ${nodeNames(picture.nodes)}.`)
    return [...new Set(who.nodes)]
  }
  const {nodes, voters, leader, running} = picture
  const quorum = majorityOf(voters.length)
  const needLeader = (): NodeId => {
    if (leader !== 0) return leader
    throw new ChronikError('CHRONIK_NO_LEADER', EXIT.labState, `${picture.leaderless}.`, {next: 'chronik start'})
  }
  const up = nodes.filter(n => running.has(n))
  const voting = up.filter(n => voters.includes(n))
  const draw = (from: NodeId[], count: number): NodeId[] => {
    const left = [...from]
    return Array.from({length: Math.min(count, left.length)}, () => left.splice(random.below(left.length), 1)[0])
  }
  if (picture.controllers && voters.length === 1 && ['follower', 'followers', 'minority'].includes(who.role))
    throw new UsageError(
      `--${who.role} selects no node: n${voters[0]} is the only member of ${picture.group}. Select brokers by id, with --brokers, or with -t TOPIC.`,
    )
  switch (who.role) {
    case 'leader':
      return [needLeader()]
    case 'follower':
      needLeader()
      return draw(
        voting.filter(n => n !== leader),
        1,
      )
    case 'followers':
      needLeader()
      return voting.filter(n => n !== leader)
    case 'random':
      return draw(up, 1)
    case 'minority':
      return draw(voting, voters.length - quorum).sort((a, b) => a - b)
    case 'majority':
      return draw(voting, quorum).sort((a, b) => a - b)
    case 'brokers':
      return brokersOf(picture)
    case 'controllers':
      return controllersOf(picture)
    case 'all':
      return nodes
  }
}
