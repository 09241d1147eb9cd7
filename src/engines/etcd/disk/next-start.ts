import type {DiskProblem, FilePosition, NextStart} from '../../api.ts'
import type {Member} from './member.ts'

export function etcdWill(action: NextStart['action'], text: string): NextStart {
  return {action, text: `etcd will ${text}.`}
}

export function fatal({file, at, bytes}: FilePosition, why: string): DiskProblem {
  return {file, at, bytes, problem: 'corrupt', why, nextStart: etcdWill('refuses-to-start', 'not start')}
}

/** Undefined if the files that were read do not determine it. */
export function nextStartOf(member: Member, problems: readonly DiskProblem[]): NextStart | undefined {
  const [refusal, ...repairs] = ['refuses-to-start', 'truncates', 'repairs'].map(
    action => problems.find(({nextStart}) => nextStart?.action === action)?.nextStart,
  )
  if (refusal) return refusal
  if (!member.database || problems.some(({nextStart}) => !nextStart)) return undefined
  const {term = 0, commit = 0} = member.wal.state?.content ?? {}
  const text = `start in term ${term} with commit index ${commit} and last index ${member.lastIndex}`
  return etcdWill(repairs.find(Boolean)?.action ?? 'none', text)
}
