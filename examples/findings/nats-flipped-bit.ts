// A bit is flipped in an old message of a stopped NATS server. As leader, it skips that message, although the other
// replicas have it.
// chronik verify examples/findings/nats-flipped-bit.ts -e nats@2.15.3
import {DamageTest, lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-flipped-bit',
    proves: 'A replica with a damaged message does not serve an incomplete stream.',
    needs: ['damage', 'broker-failover'],
    damages: true,
    skipsIdleTime: true,
  },
  context =>
    context.step('read after a bit flip', () =>
      new DamageTest(context).run({how: 'flip', where: 'old record', after: 'stop'}),
    ),
)
