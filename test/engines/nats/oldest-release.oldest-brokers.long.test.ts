import type {Verdict} from '../../../src/checks/verdict.ts'
import {installProgram} from '../../../src/engines/go-program.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {testRelease} from '../test-release.ts'

const {release} = NATS_SERVER.oldest

/** On a mismatch of the logs, processAppendEntry in raft.go sets the term to that of the last entry, or to 0. */
function showsFallingTerm({check, seen, story}: Omit<Verdict, 'finding'>): boolean {
  if (check === 'hard-state-fits-log') return /\bterm 0 /.test(seen)
  return check === 'term-monotonic' || story?.broken?.rule === 'term-never-decreases'
}

testRelease(`NATS ${release}`, {
  async install() {
    await installProgram(NATS_SERVER, {options: {release}, log() {}})
    return `--engine nats@${release}`
  },
  searchFor: '120s',
  bugs: [
    {
      // After that, Raft guarantees nothing. A poll can miss the older term, which the disk or the log then shows.
      name: 'nats-falling-term',
      explains: (_, {failures, logs}) => failures.some(showsFallingTerm) || logs.includes('Resetting WAL state'),
    },
    {name: 'nats-cleared-vote', explains: ({check}) => check === 'vote-kept'},
    {name: 'nats-lost-retry', explains: ({check}) => check === 'workload-retries'},
    {
      // Each search meets other ones, such as a cleared vote or a deleted consumer that returns. Some sites must pass.
      name: 'bugs of recovery',
      explains: ({crash}) => crash !== undefined,
    },
    {
      name: 'nats-lost-stream',
      explains({seen}, {logs}) {
        const [, topic] = /([\w-]+)\/0 .*?(?:no longer exists|ends at 0)/.exec(seen) ?? []
        return topic?.startsWith('newest-') || logs.includes(`Detected orphaned stream '$G > ${topic}'`)
      },
    },
    {
      name: 'nats-server 6244: the first limit of messages per subject takes effect only at the next start',
      explains: ({restart}) =>
        restart?.steps.some(
          ({call, args}) => call.startsWith('update the stream') && 'max_msgs_per_subject' in Object(args),
        ) === true,
    },
  ],
  // A follower that catches up takes the leader's term without storing it (processAppendEntry in raft.go).
  explainsHardState: ({disk, live}) => disk.term < live.term,
})
