// The findings in real programs.
import {ETCD} from './etcd.ts'
import type {Finding} from './finding.ts'
import {KAFKA} from './kafka.ts'
import {LIBRARIES} from './libraries.ts'
import {NATS} from './nats.ts'
import {OTHERS} from './others.ts'

export const FINDINGS: readonly Finding[] = [...KAFKA, ...NATS, ...ETCD, ...OTHERS, ...LIBRARIES]
