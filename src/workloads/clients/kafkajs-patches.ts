import apiVersions from 'kafkajs/src/protocol/requests/apiVersions/index.js'
import {stopIdlePolling} from '../../base/tuning/kafkajs-polling.ts'
import {registerCodecs} from './codecs.ts'

/** Patches our copy of kafkajs 2.2.4. Call it before creating a client. */
export function patchKafkajs(): void {
  registerCodecs()
  // Version 0 is the same on every broker. chronik-server 2.5.0 encodes the fields of later versions in another order,
  // so kafkajs would read an empty list.
  apiVersions.versions = ['0']
  stopIdlePolling()
}
