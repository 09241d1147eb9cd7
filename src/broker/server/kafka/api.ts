import type {NodeId} from '../../../base/ids.ts'
import type {WireReader, WireWriter} from '../../../protocol/kafka/wire.ts'
import type {Backend} from '../backend.ts'
import type {Guard, Guarded, Permissions} from './guards/guard.ts'
import {GUARDS} from './guards/index.ts'
import type {Login} from './login.ts'

/** One request as a handler sees it. */
export interface Request {
  version: number
  correlationId: number
  clientId: string | null
  body: WireReader
  /** `ip:port` of the client. */
  remote: string
  login: Login
  /** What the client may do. Absent: everything. */
  may?: Permissions
}

/**
 * Closes the connection. With acks=0, this is the only way to report a failure, and makes the client look up the leader
 * again.
 */
export const CLOSE = 'close'

/** Writes the body of a response. Undefined: no response (acks=0). */
export type ResponseWriter = ((w: WireWriter) => void) | typeof CLOSE | undefined

export interface Api {
  key: number
  name: string
  /** The versions that are handled. ApiVersions advertises exactly these. */
  first: number
  last: number
  /** A lower version to advertise although it is not handled, because some clients break without it. */
  advertisedFirst?: number
  /** First version with compact types and tagged fields (KIP-482) in request and response header. */
  flexible: number
  /**
   * For APIs that need DESCRIBE on the cluster: the only broker that can respond now, or 0 if unknown. Others forward
   * the request to it.
   */
  handledBy?(backend: Backend): NodeId
  handle(request: Request, backend: Backend): Promise<ResponseWriter>
}

/** The part of a message's definition that an API needs. */
export interface Versions {
  first: number
  last: number
}

/** Defines an API: decodes the request, handles it, and encodes the response in the same version. */
export function api<Q, P extends object>(of: {
  key: number
  name: string
  versions: Versions
  advertisedFirst?: number
  flexible: number
  handledBy?(backend: Backend): NodeId
  read(r: WireReader, v: number): Q
  write(w: WireWriter, response: P, v: number): void
  respond(
    request: Q,
    context: {backend: Backend; version: number; clientId: string | null; remote: string; login: Login},
  ): Promise<P | typeof CLOSE | undefined>
}): Api {
  return {
    key: of.key,
    name: of.name,
    first: of.versions.first,
    last: of.versions.last,
    advertisedFirst: of.advertisedFirst,
    flexible: of.flexible,
    handledBy: of.handledBy,
    async handle(request, backend) {
      const {version, clientId, remote, login, may} = request
      const asked = of.read(request.body, version)
      const guard = GUARDS.get(of.key) as Guard<Q, P> | undefined
      let guarded: Guarded<Q, P> = (may && guard?.(asked, may, {backend, version})) ?? {request: asked}
      if (guard && may?.hasRefused) {
        // The ACL may have just been created through another node.
        await backend.metadata.caughtUp()
        guarded = guard(asked, may, {backend, version})
      }
      if (guarded.closes) return CLOSE
      const result = guarded.request && (await of.respond(guarded.request, {backend, version, clientId, remote, login}))
      // With acks=0, there is no response in which to report the denial.
      const isSilent = result === CLOSE || (guarded.request !== undefined && result === undefined)
      const response = isSilent || !guarded.respond ? result : guarded.respond(result as P | undefined)
      if (response === CLOSE) return CLOSE
      return response && (w => of.write(w, response as P, version))
    },
  }
}
