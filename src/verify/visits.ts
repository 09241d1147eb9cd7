// The verdict on the visits of one scene. The visitor knows the right answers of a cluster that nothing disturbs. On a
// real machine a stall may end a session, or start an election, and a sound broker then answers something else. So a
// scene that went wrong is visited again, with twice the time:
//
//   one visit is right                                 pass; the verdict tells what the others met
//   all are wrong, at the same question                fail
//   all are wrong, at several, on a quiet machine      fail
//   all are wrong, at several, on a busy machine       unknown
import {fail, type Judgement, pass, unknown} from '../judge/verdict.ts'

export const VISITS_MAX = 3

export interface Visit {
  /** How many answers were right. */
  right: number
  /** The answer that ended it; undefined: all were right. */
  wrong: string | undefined
  /** How busy the machine was meanwhile; undefined: it was not. */
  busy: string | undefined
}

export function judgeVisits(visits: readonly Visit[]): Judgement {
  const expected = 'the right answer to each request'
  const wrong = visits.flatMap(visit => visit.wrong ?? [])
  const lines = wrong.map((text, n) => ({label: `visit ${n + 1}`, text}))
  const good = visits.find(visit => visit.wrong === undefined)
  if (good) {
    const again = wrong.length > 0 ? `, at visit ${wrong.length + 1}; before that ${wrong[0]}` : ''
    return pass({expected, seen: `${good.right} answers${again}`, lines})
  }
  const [seen] = wrong
  if (new Set(wrong.map(withoutNumbers)).size === 1)
    return fail({expected, seen, because: `${wrong.length} visits got this answer, each with a new topic`})
  const busy = visits.find(visit => visit.busy !== undefined)?.busy
  const because = `each of ${wrong.length} visits got a wrong answer, but not the same`
  return (busy === undefined ? fail : unknown)({expected, seen, because, lines})
}

/** Topics, nodes, times and the ids of members differ from one visit to the next. */
function withoutNumbers(text: string): string {
  return text.replace(/\w*\d\w*/g, '#')
}
