import {
  CLUSTER_NAME,
  isAllowed,
  isAllowedSomewhere,
  isListed,
  OPERATION,
  RESOURCE_TYPE,
  WILDCARD,
} from '../../../../protocol/kafka/acl.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {Backend} from '../../backend.ts'

/** The permissions of one client. */
export interface Permissions {
  topic(operation: number, name: string): boolean
  group(operation: number, id: string): boolean
  transaction(operation: number, id: string): boolean
  cluster(operation: number): boolean
  /** Is the operation allowed on at least one topic? */
  someTopic(operation: number): boolean
  /** At least one check has been denied. */
  hasRefused: boolean
}

/** The result of authorization: the allowed part of a request, and how to build its response. */
export interface Guarded<Q, P> {
  /** Absent: nothing is allowed. */
  request?: Q
  /** The denial closes the connection, because no response is expected. */
  closes?: true
  /** Turns the response to `request` into the one that is sent. */
  respond?(response: P | undefined): P
}

/**
 * Removes the unauthorized parts from a request, and adds their errors to the response. Handlers need not know about
 * ACLs.
 */
export type Guard<Q, P> = (request: Q, may: Permissions, context: {backend: Backend; version: number}) => Guarded<Q, P>

export function permissionsOf(backend: Backend, principal: string, remote: string): Permissions {
  const access = {principal, host: hostOf(remote)}
  const noted = (isSo: boolean): boolean => {
    if (!isSo) may.hasRefused = true
    return isSo
  }
  const isOpen = (resourceType: number, name: string): boolean =>
    backend.allowsUnlisted && !isListed(backend.acls(), resourceType, name)
  const of =
    (resourceType: number) =>
    (operation: number, resourceName: string): boolean =>
      isOpen(resourceType, resourceName) ||
      noted(isAllowed(backend.acls(), {...access, operation, resourceType, resourceName}))
  const cluster = of(RESOURCE_TYPE.CLUSTER)
  const may: Permissions = {
    hasRefused: false,
    topic: of(RESOURCE_TYPE.TOPIC),
    group: of(RESOURCE_TYPE.GROUP),
    transaction: of(RESOURCE_TYPE.TRANSACTIONAL_ID),
    cluster: operation => cluster(operation, CLUSTER_NAME),
    someTopic: operation =>
      isOpen(RESOURCE_TYPE.TOPIC, WILDCARD) ||
      noted(isAllowedSomewhere(backend.acls(), {...access, operation, resourceType: RESOURCE_TYPE.TOPIC})),
  }
  return may
}

/** A client that arrives through a relay is on loopback, the only address on which the relay listens. */
export function hostOf(remote: string): string {
  const host = remote.slice(0, remote.lastIndexOf(':')).replace(/^::ffff:/, '')
  return host === 'unix' ? '127.0.0.1' : host
}

/** Allows the whole request, or returns this response. */
function allOr<Q, P>(allowed: boolean, request: Q, refused: () => P): Guarded<Q, P> {
  return allowed ? {request} : {respond: refused}
}

/** For requests that need a permission on the cluster. */
export function ofCluster<Q, P>(operation: number, refused: (request: Q, errorCode: number) => P): Guard<Q, P> {
  return (request, may) =>
    allOr(may.cluster(operation), request, () => refused(request, KafkaError.CLUSTER_AUTHORIZATION_FAILED))
}

/** The response to the allowed items, with the denied ones appended in the same field. */
export function withRefused<P extends object, K extends keyof P>(
  field: K,
  refused: NonNullable<P[K]>,
): (response: P | undefined) => P {
  const all = (items: unknown): readonly unknown[] => (items ?? []) as readonly unknown[]
  return response => ({...response, [field]: [...all(response?.[field]), ...all(refused)]}) as P
}

export function parted<T>(items: readonly T[], allowed: (item: T) => boolean): [allowed: T[], denied: T[]] {
  const kept: T[] = []
  const denied: T[] = []
  for (const item of items) (allowed(item) ? kept : denied).push(item)
  return [kept, denied]
}

/** Later versions identify topics by id only. An unknown id is left for the handler to report. */
export function topicNameOf(backend: Backend, {name, topicId}: {name?: string | null; topicId?: string}): string {
  return name || (topicId && backend.metadata.topicById(topicId)?.name) || ''
}

export const isUnknownId = (backend: Backend, topic: {name?: string | null; topicId?: string}): boolean =>
  topicNameOf(backend, topic) === ''

export {OPERATION}
