// The last steps of `chronik verify transactions`, without the crashes that precede them.
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'late-requests',
    steps: 4,
    needs: ['transactions', 'create-topics', 'client-links'],
    proves: 'A late EndTxn or Produce does no harm that the transaction protocol can prevent.',
    skipsIdleTime: true,
  },
  async ({lateRequests, step}) => {
    for (const api of ['EndTxn', 'Produce'] as const)
      for (const protocol of ['old', 'KIP-890'] as const)
        await step(`late ${api}, ${protocol === 'old' ? 'old protocol' : protocol}`, () =>
          lateRequests.run(api, protocol),
        )
  },
)
