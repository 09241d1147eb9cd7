// The findings in real programs. docs/findings.md, the tests in test/findings and the label `known` all come from here.
import type {KnownFinding} from '../../base/contracts/accepted-findings.ts'
import {ETCD} from './etcd.ts'
import type {Finding} from './finding.ts'
import {KAFKA} from './kafka.ts'
import {LIBRARIES} from './libraries.ts'
import {NATS} from './nats.ts'
import {OTHERS} from './others.ts'

export const FINDINGS: readonly Finding[] = [...KAFKA, ...NATS, ...ETCD, ...OTHERS, ...LIBRARIES]

/** The bugs that the crash search recognises in this release of a built-in engine. */
export function knownFindingsOf(engine: string, release = ''): KnownFinding[] {
  return FINDINGS.flatMap(({id, text, recognition}) =>
    recognition?.engine === engine && recognition.releases.includes(release)
      ? {id, text, signature: recognition.signature}
      : [],
  )
}
