// A rerun tests advice on a new cluster. An existing cluster needs further steps.
import {isOlder} from '../api.ts'
import type {Change} from '../defined/definition.ts'

/** Does a new cluster of this release have eligible leader replicas (KIP-966)? Undefined is the latest release. */
export function enablesElr(release: string | undefined): boolean {
  return release === undefined || !isOlder(release, '4.1')
}

export function furtherSteps({names, from, to}: Change): string[] {
  const steps: string[] = []
  if (to && enablesElr(to) && !enablesElr(from))
    steps.push(
      'An upgrade does not enable eligible leader replicas, which the advice relies on. Raise metadata.version, then run kafka-features upgrade --feature eligible.leader.replicas.version=1.',
    )
  if (names.some(name => name.endsWith('.replication.factor')))
    steps.push('Existing topics, including internal ones, get more replicas only with kafka-reassign-partitions.')
  if (names.includes('min.insync.replicas') && enablesElr(from))
    steps.push(
      'An existing cluster stores min.insync.replicas. Also change it with kafka-configs --alter --entity-type brokers --entity-default.',
    )
  return steps
}
