import {type Lacks, lacksOfEngine, lacksOfSize, withDisksOf} from '../../contracts/capabilities.ts'
import type {ClusterSnapshot} from '../../contracts/supervisor-protocol.ts'
import {contractOf} from '../../engines/index.ts'
import {lacksOfAttached} from '../../evidence/lacking.ts'
import {lacksOfSetup} from '../../faults/nemesis.ts'

/** What a running cluster does not offer. Separate controllers count as nodes. */
export function lacksOfCluster(snapshot: ClusterSnapshot): Lacks {
  return {
    ...lacksOfSize(snapshot.nodes.length),
    ...lacksOfSetup(snapshot),
    ...withDisksOf(snapshot, lacksOfEngine(contractOf(snapshot))),
    ...lacksOfAttached(snapshot.attached),
  }
}
