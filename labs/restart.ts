// Makes generated calls, and compares all that the broker's API shows before and after a restart.
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'restart',
    typicalMs: 60_000,
    proves: 'After any sequence of calls, a restart changes nothing that the API shows, and the replicas are equal.',
    needs: ['generated-calls'],
    damages: true,
  },
  ({restarts, step}) => step({id: 'generated-calls', title: 'generated calls and restarts'}, () => restarts.search()),
)
