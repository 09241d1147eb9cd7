// One broker: `node dist/node.cjs CONFIG_FILE`.
import '../../base/tuning/young-generation.ts'
import {defaultBrokerParts} from '../server/parts.ts'
import {startNodeProgram} from './node-process.ts'

void startNodeProgram(defaultBrokerParts)
