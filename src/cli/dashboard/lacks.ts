import {type Lacks, lacksOfEngine, lacksOfSize, withDisksOf} from '../../base/contracts/capabilities.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {lacksOfSetup} from '../../cluster/faults/nemesis.ts'
import {contractOf} from '../../engines/index.ts'
import {lacksOfAttached} from '../../lab/evidence/lacking.ts'

/** What a running cluster does not offer. Separate controllers count as nodes. */
export function lacksOfCluster(snapshot: ClusterSnapshot): Lacks {
  return {
    ...lacksOfSize(snapshot.nodes.length),
    ...lacksOfSetup(snapshot),
    ...withDisksOf(snapshot, lacksOfEngine(contractOf(snapshot))),
    ...lacksOfAttached(snapshot.attached),
  }
}
