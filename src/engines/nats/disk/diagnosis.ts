// Whether a server starts on its store.
import type {DiskProblem, NextStart} from '../../api.ts'
import {META_GROUP} from '../names.ts'
import {natsWill} from './side-files.ts'

/** Only the metadata group can stop a server. It starts without a stream or a group that it cannot load. */
export function nextStartOf(problems: readonly DiskProblem[]): NextStart {
  const refusal = problems.find(({nextStart}) => nextStart?.action === 'refuses-to-start')
  if (refusal) return refusal.nextStart as NextStart
  if (problems.some(({problem, file}) => problem === 'undecoded' && file.includes(`/_js_/${META_GROUP}/`)))
    return {action: 'unknown', text: 'The files that chronik can decode do not show whether NATS will start.'}
  if (problems.some(one => one.problem !== 'undecoded' && !isHarmless(one)))
    return natsWill('none', 'start, but data may be missing or wrong')
  const action = problems.some(({problem}) => problem === 'torn')
    ? 'truncates'
    : problems.some(isHarmless)
      ? 'repairs'
      : 'none'
  return natsWill(action, 'start')
}

export function isHarmless({problem, nextStart}: DiskProblem): boolean {
  return problem === 'torn' || nextStart?.action === 'repairs'
}
