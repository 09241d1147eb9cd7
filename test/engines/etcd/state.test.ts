import {expect, it} from 'vitest'
import {PrintedRecovery} from '../../../src/engines/defined/printed-recovery.ts'
import {recoveredIn} from '../../../src/engines/etcd/state.ts'

const NEW_RAFT = 'newRaft e1 [peers: [8d,e1,e2], term: 12, commit: 1306, applied: 1288, lastindex: 1307, lastterm: 12]'
const vote = (message: string, term: number): string =>
  `e1 [logterm: 12, index: 1307, vote: 0] cast ${message} for 8d [logterm: 12, index: 1307] at term ${term}`

it.each([
  [[], undefined],
  [[vote('MsgPreVote', 12)], 0],
  [[vote('MsgPreVote', 13)], undefined],
  // This line shows the vote after the term has been raised.
  [[vote('MsgVote', 12)], undefined],
])('a member that prints %j after its recovery has recovered the vote %s', (later, expected) => {
  const printed = new PrintedRecovery('n1.log', 'etcd/0')
  for (const [at, text] of ['starting an etcd server', NEW_RAFT, ...later].entries()) {
    const values = recoveredIn(text)
    if (values) printed.add({text, at, bytes: 1}, {...values, vote: values.vote === null ? 0 : undefined})
  }
  expect(printed.state).toMatchObject({
    hardState: {at: 1, term: 12, commit: 1306, vote: expected},
    entries: {lastIndex: 1307},
  })
})
