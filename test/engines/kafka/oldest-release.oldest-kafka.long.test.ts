import {installKafka} from '../../../src/engines/kafka/install.ts'
import {crashBug, testRelease} from '../test-release.ts'

const RELEASE = '3.5.0'

testRelease(`Kafka ${RELEASE}`, {
  async install() {
    await installKafka(() => {}, RELEASE)
    return `--engine kafka@${RELEASE}`
  },
  searchFor: '180s',
  bugs: [
    crashBug('kafka-time-index', 'not-synced', /\.timeindex$/),
    {
      name: 'kafka-reused-offsets',
      explains: ({anomalies}) => anomalies?.[0].kind === 'reused' && /^\S+-purged /.test(anomalies[0].text),
    },
    {name: 'kafka-isolated-leader', explains: ({title}) => title === 'the isolated leader steps down'},
    {
      name: 'KAFKA-16310: a recovery changes the offset of the highest timestamp',
      explains: ({restart}) => restart?.differences.every(({path}) => path.endsWith('/byTime/-3')) === true,
    },
  ],
})
