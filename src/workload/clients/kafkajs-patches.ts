import apiVersions from 'kafkajs/src/protocol/requests/apiVersions/index.js'
import {stopIdlePolling} from '../../base/tuning/kafkajs-polling.ts'
import {teachCodecs} from './codecs.ts'

/** What the lab changes in its own copy of kafkajs 2.2.4, before it makes a client. */
export function mendKafkajs(): void {
  teachCodecs()
  // Every broker answers version 0 alike. chronik-server 2.5.0 has the fields of later versions in another order, so
  // that kafkajs would read an empty list.
  apiVersions.versions = ['0']
  stopIdlePolling()
}
