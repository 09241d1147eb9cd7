// What RabbitMQ does about damage at its next start.
import type {DiskProblem, NextStart} from '../../api.ts'

function effect(action: NextStart['action'], text: string): NextStart {
  return {action, text}
}

const WILL_NOT_START = 'RabbitMQ will not start.'

export const REFUSES = effect('refuses-to-start', WILL_NOT_START)
/** Which of the two depends on whether the segment writer fails before the boot asks for it. */
export const STOPS_QUEUES = effect('refuses-to-start', 'RabbitMQ will not start, or will run no quorum queue.')
/** A member with an empty log starts no election. */
export const NEEDS_LEADER = effect(
  'refuses-to-start',
  'RabbitMQ will not start, unless other nodes send it the metadata.',
)
export const NEEDS_FLAGS = effect('refuses-to-start', WILL_NOT_START)
export const LOSES_FLAGS = effect('truncates', 'RabbitMQ will start as a new node, without its queues.')
export const NEEDS_DELETION = effect('refuses-to-start', WILL_NOT_START)
export const UNKNOWN = effect('unknown', 'The files do not tell whether RabbitMQ will start.')
export const LOSES_ENTRIES = effect('truncates', 'RabbitMQ will discard the rest of this file.')
export const LOSES_ROWS = effect('none', 'RabbitMQ may not find every member in this table.')
export const STOPS_VHOST = effect('none', 'The virtual host may fail to start.')
export const LOSES_CLASSIC = effect('none', 'A classic queue will lose messages, or fail.')
export const LOSES_STREAM = effect('none', 'The stream will lose messages, or fail.')
export const REPAIRS = effect('repairs', 'RabbitMQ will repair this.')
export const DROPS_TAIL = effect('truncates', 'RabbitMQ will discard the incomplete write.')
export const NEEDS_CONTEXT = effect('none', 'The effect depends on the other files of the node.')
export const UNUSED = effect('repairs', 'RabbitMQ does not need this to start.')

/** By the way in which a member of a Raft group is damaged. */
export type MemberEffects = Record<'fails' | 'losesEntries' | 'startsEmpty' | 'losesVote' | 'unnoticed', NextStart>

function memberEffects(member: string, fails?: NextStart): MemberEffects {
  return {
    fails: fails ?? effect('none', `${member} will fail on this node.`),
    losesEntries: effect('truncates', `${member} will start without these entries.`),
    startsEmpty: effect('truncates', `${member} will start empty on this node.`),
    losesVote: effect('none', `${member} will start with an old term, and may vote twice.`),
    unnoticed: effect('none', `${member} will not notice this.`),
  }
}

export const OF_KHEPRI = memberEffects('The metadata store', REFUSES)
export const OF_COORDINATOR = memberEffects('The stream coordinator')
export const OF_QUORUM_QUEUE = memberEffects('The queue')

export function isHarmless({nextStart}: DiskProblem): boolean {
  return nextStart === REPAIRS || nextStart === DROPS_TAIL || nextStart === UNUSED
}

/** `isComplete`: chronik has read everything on which the start depends. */
export function nextStartOf(problems: readonly DiskProblem[], isComplete: boolean): NextStart | undefined {
  const effects = problems.flatMap(problem => problem.nextStart ?? [])
  const having = (action: NextStart['action']): NextStart | undefined => effects.find(one => one.action === action)
  const worst = having('refuses-to-start') ?? having('unknown')
  if (worst || !isComplete) return worst
  if (problems.some(one => one.nextStart && !isHarmless(one)))
    return {action: having('truncates') ? 'truncates' : 'none', text: 'RabbitMQ will start, but with damaged data.'}
  return {action: (having('truncates') ?? having('repairs'))?.action ?? 'none', text: 'RabbitMQ will start.'}
}
