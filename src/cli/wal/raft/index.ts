import type {Inspector} from '../inspector.ts'
import {diff} from './diff.ts'
import {dump} from './dump.ts'
import {hardState} from './hardstate.ts'
import {ls, verify} from './verify.ts'

export const raftInspector: Inspector = {ls, verify, dump, diff, hardState}
