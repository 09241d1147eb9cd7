// The WAL of the embedded broker and of chronik-server.
import type {Inspector} from '../inspector.ts'
import {replicaSets} from './diff.ts'
import {dump} from './dump.ts'
import {stateHistory, storedStates} from './hardstate.ts'
import {checkFiles} from './verify.ts'

export const raftInspector: Inspector = {checkFiles, replicaSets, storedStates, stateHistory, dump}
