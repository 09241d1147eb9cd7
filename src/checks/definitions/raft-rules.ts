import {offers} from '../../base/contracts/capabilities.ts'
import {BROKEN_RULE, RAFT_RULES} from '../../base/contracts/raft-story.ts'
import {count} from '../../base/plural.ts'
import {described} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import type {PushedChange} from '../evidence.ts'
import {Permissions} from '../promise/permissions.ts'
import {examinedIn, occasionsOf} from '../raft/examined.ts'
import {RaftHistory} from '../raft/history.ts'
import type {LogRecording} from '../raft/recording.ts'
import {type Commit, commitsIn} from '../raft/rules/commits.ts'
import {violationsIn} from '../raft/rules/index.ts'
import {accountOf} from '../raft/story.ts'
import {entryWords} from '../raft/violation.ts'
import {fail, type Judgement, labelled, notApplicable, pass, unknown} from '../verdict.ts'

/** Rapid faults repeat the check after each round. A recording never changes, so it has to pass only once. */
const withoutViolation = new WeakSet<LogRecording>()

export const raftRules = defineCheck({
  name: 'raft-rules',
  title: "the votes, logs and commits follow Raft's rules",
  description:
    "Under rapid faults, a nemesis and an incident, each write to a node's disk is compared with [Raft's rules](raft-program.md#rafts-rules). A failure names the first broken rule, and its node.",
  source: 'disk contents',
  needs: ['raft-state', 'disk-entries'],
  evidence: [],
  judge: (e, about) => {
    const expected = 'no write breaks a rule'
    if (e.recordings.length === 0)
      return offers(about.engine, 'simulated-disk')
        ? notApplicable('the writes to a simulated disk are not traced')
        : unknown({reason: 'no evidence', expected, seen: 'no recording', because: 'no writes were traced'})
    const permissions = new Permissions(e, about)
    for (const recording of e.recordings) {
      const failure = withoutViolation.has(recording) ? undefined : failureIn(recording, e.changes, permissions)
      if (failure) return failure
      withoutViolation.add(recording)
    }
    const examined = examinedIn(e)
    // The claim is then open.
    if (examined.appends === 0) return notApplicable('no traced write has added an entry')
    return pass({expected, seen: coverageWords(e.recordings), occasions: occasionsOf(examined)})
  },
})

function failureIn(
  recording: LogRecording,
  reports: readonly PushedChange[],
  permissions: Permissions,
): Judgement | undefined {
  const history = new RaftHistory(recording, reports)
  const commits = commitsIn(history)
  const violations = violationsIn(history, commits, permissions)
  if (violations.length === 0) return undefined
  const account = accountOf(history, commits, violations)
  const {atMs, entry, node, rule, term, text} = account.violation
  const times = violations.filter(violation => violation.rule === rule).length
  const where = `${entry ? `at index ${entry.index}, ` : ''}in term ${term}`
  const others = times > 1 ? ` It was broken ${times} times.` : ''
  const facts = {rule, group: recording.group, term, entry, lostEntry: account.lost?.entry}
  const found = {nodes: [node], atMs, facts, identity: [rule]}
  const judgement = fail({
    expected: RAFT_RULES[rule],
    anomalies: [described(BROKEN_RULE, account.lost ? 'loss' : 'wrong result', text, found)],
    lines: [
      {label: 'rule', text: `n${node} breaks this rule ${where}: ${RAFT_RULES[rule]}.${others}`},
      ...labelled('harm', account.lost ? [lossWords(account.lost)] : []),
    ],
  })
  return {...judgement, story: account.story}
}

function lossWords({acknowledgement, entry}: Commit): string {
  return `the ${acknowledgement ? `acknowledged ${acknowledgement.request}` : `committed ${entryWords(entry)}`} is lost`
}

function coverageWords(recordings: readonly LogRecording[]): string {
  const sum = (of: (recording: LogRecording) => number): number => recordings.reduce((all, one) => all + of(one), 0)
  const readMs = sum(({fromMs, toMs}) => toMs - fromMs)
  const share = Math.floor((100 * readMs) / (readMs + sum(({unreadMs}) => unreadMs)))
  const writes = sum(recording => recording.writes.length)
  return `${count(writes, 'write')} of terms, votes and entries, in ${share}% of the time of the faults`
}
