import type {DiskProblem, FilePosition, NextStart} from '../../api.ts'
import type {Member} from './member.ts'
import {isHarmless} from './next-steps.ts'

export function etcdWill(action: NextStart['action'], text: string): NextStart {
  return {action, text: `etcd will ${text}.`}
}

export const CANNOT_TELL: NextStart = {action: 'unknown', text: 'The files do not show whether etcd will start.'}

export function fatal({file, at, bytes}: FilePosition, why: string): DiskProblem {
  return {file, at, bytes, problem: 'corrupt', why, nextStart: etcdWill('refuses-to-start', 'not start')}
}

/** The same prediction for another program, which is assumed to use the packages as etcd's raftexample does. */
export function ofOtherProgram({action, text}: NextStart): NextStart {
  const condition = action === 'truncates' ? ' It may fail instead, unless it calls wal.Repair.' : ''
  return {action, text: text.replace(/^etcd/, 'The program') + condition}
}

/** Undefined for a part of a directory, unless that part stops etcd. */
export function nextStartOf(member: Member, problems: readonly DiskProblem[]): NextStart | undefined {
  const [refusal, ...repairs] = ['refuses-to-start', 'truncates', 'repairs'].map(
    action => problems.find(({nextStart}) => nextStart?.action === action)?.nextStart,
  )
  if (refusal) return refusal
  if (member.isOtherProgram ? member.snapDir === undefined : !member.database) return undefined
  const undecided = problems.find(({nextStart}) => !nextStart || nextStart.action === 'unknown')
  if (undecided) return undecided.nextStart ?? CANNOT_TELL
  const {term = 0, commit = 0} = member.wal.state?.content ?? {}
  const text = `start in term ${term} with commit index ${commit} and last index ${member.lastIndex}`
  const isDamaged = problems.some(one => one.problem === 'corrupt' && !isHarmless(one))
  const start = etcdWill(repairs.find(Boolean)?.action ?? 'none', isDamaged ? `${text}, but with damaged data` : text)
  return member.isOtherProgram ? ofOtherProgram(start) : start
}
