import {type ClusterSecurity, ownCredentials} from '../../base/contracts/security.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import type {Access} from '../../base/io/node/client-ports.ts'
import {ATTACHED, type EngineRef} from '../../engines/index.ts'
import {readSpec} from './files/spec.ts'

type Secured = Pick<ClusterSnapshot, 'dir' | 'security'>

/**
 * The credentials of chronik's own clients. They are read from the cluster's directory and are never part of a
 * snapshot, because snapshots go into reports.
 */
export function accessTo(snapshot: Secured & EngineRef, reporting: Pick<Access, 'malformed'> = {}): Access {
  if (snapshot.engine === ATTACHED)
    return {...readSpec(snapshot.dir)?.engineOptions?.attached?.credentials, ...reporting}
  const kept = keptSecurity(snapshot)
  return {...(kept && ownCredentials(kept, kept.secret)), ...reporting}
}

/** The keys and initial users of a cluster. Undefined: it has no security. */
export function keptSecurity({dir, security}: Secured): (ClusterSecurity & {secret: string}) | undefined {
  if (security === undefined) return undefined
  const spec = readSpec(dir)
  if (!spec?.security) throw new ChronikError('CHRONIK_SPEC', EXIT.labState, `${dir}/cluster.json has no keys`)
  return {...spec.security, secret: spec.secret}
}
