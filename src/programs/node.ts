// One broker: `node dist/node.cjs CONFIG_FILE`.
import '../base/tuning/young-generation.ts'
import {defaultBrokerParts} from '../embedded/broker/parts.ts'
import {startNodeProgram} from './shared/node-process.ts'

void startNodeProgram(defaultBrokerParts)
