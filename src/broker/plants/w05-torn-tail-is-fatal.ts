import {decide} from '../wal/rules.ts'
import type {Plant} from './plant.ts'

/** That batch was never acknowledged. Seen in etcd#5230 and ra#170. */
export const w05: Plant = {
  id: 'W05',
  name: 'torn-tail-is-fatal',
  change: 'a log whose last batch is torn is rejected',
  caughtBy: 'leader-elected',
  scenarios: ['storage'],
  parts: {
    wal: {
      decide: facts => {
        const rule = decide(facts)
        return rule.name === 'torn-batch' ? {...rule, does: {do: 'refuse', at: 'last end'}} : rule
      },
    },
  },
}
