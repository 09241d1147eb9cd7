// The log directories of Apache Kafka.
import type {Inspector} from '../inspector.ts'
import {replicaSets} from './diff.ts'
import {dump} from './dump.ts'
import {storedStates} from './hardstate.ts'
import {checkFiles} from './verify.ts'

export const kafkaInspector: Inspector = {checkFiles, replicaSets, storedStates, dump}
