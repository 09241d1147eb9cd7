// After a restart of Kafka, a SCRAM user is gone, because another one was deleted.
// chronik verify examples/findings/kafka-deleted-user.ts -e kafka@4.4.0
import {lab} from 'chronik/lab'

const call = 'AlterUserScramCredentials'
const [a, b] = ['{scope}-a', '{scope}-b'].map(Name => ({Name, Mechanism: 1}))
const password = {Iterations: 4096, Salt: '02'.repeat(16), SaltedPassword: '02'.repeat(16)}

export default lab(
  {
    name: 'kafka-deleted-user',
    proves: 'The deletion of one user leaves the others, also after a restart.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      restarts: ['stop'],
      ownsServer: true,
      steps: [
        {call, args: {Upsertions: [a, b].map(user => ({...user, ...password}))}, round: 0},
        {call, args: {Deletions: [a]}, round: 0},
      ],
    }),
)
