// An old segment of a stopped Kafka broker is deleted. The broker rejoins the ISR, and as leader it skips the missing
// records.
// chronik verify examples/findings/kafka-skipped-segment.ts -e kafka@4.3.1
import {DamageTest, lab} from 'chronik/lab'

export default lab(
  {
    name: 'kafka-skipped-segment',
    proves: 'A replica that lacks a segment does not serve an incomplete log.',
    needs: ['damage', 'broker-failover'],
    damages: true,
    skipsIdleTime: true,
  },
  context =>
    context.step('read after a segment is deleted', () =>
      new DamageTest(context).run({how: 'delete', where: 'old record', after: 'stop'}),
    ),
)
