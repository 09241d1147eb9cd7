import type {DescribeAclsRequest} from './generated/describe-acls-request.ts'

/** Access control lists as Apache Kafka's StandardAuthorizer reads them. Numbers are those of Kafka's protocol. */
export const RESOURCE_TYPE = {ANY: 1, TOPIC: 2, GROUP: 3, CLUSTER: 4, TRANSACTIONAL_ID: 5, USER: 7} as const
export const PATTERN_TYPE = {ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4} as const
export const PERMISSION = {ANY: 1, DENY: 2, ALLOW: 3} as const
export const OPERATION = {
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const

/** The only resource of the type CLUSTER. */
export const CLUSTER_NAME = 'kafka-cluster'
export const WILDCARD = '*'
const ANY_PRINCIPAL = 'User:*'

export interface Acl {
  resourceType: number
  resourceName: string
  patternType: number
  principal: string
  host: string
  operation: number
  permission: number
}

/** A principal's request to perform an operation on a resource. */
export interface Access {
  principal: string
  host: string
  operation: number
  resourceType: number
  resourceName: string
}

/** The operations that imply permission for another one. A denial is never implied. */
const IMPLIED_BY: ReadonlyMap<number, readonly number[]> = new Map([
  [OPERATION.DESCRIBE, [OPERATION.READ, OPERATION.WRITE, OPERATION.DELETE, OPERATION.ALTER]],
  [OPERATION.DESCRIBE_CONFIGS, [OPERATION.ALTER_CONFIGS]],
])

/** DENY takes precedence over ALLOW, and the default is to deny. */
export function isAllowed(acls: Iterable<Acl>, access: Access): boolean {
  let allowed = false
  for (const acl of acls) {
    if (!isOfResource(acl, access.resourceType, access.resourceName) || !isOf(acl, access)) continue
    const named = acl.operation === OPERATION.ALL || acl.operation === access.operation
    if (acl.permission === PERMISSION.DENY) {
      if (named) return false
    } else allowed ||= named || (IMPLIED_BY.get(access.operation)?.includes(acl.operation) ?? false)
  }
  return allowed
}

/** Does any ACL match this resource, for any principal? */
export function isListed(acls: readonly Acl[], resourceType: number, resourceName: string): boolean {
  return acls.some(acl => isOfResource(acl, resourceType, resourceName))
}

function isOf({host, principal}: Acl, access: Pick<Access, 'host' | 'principal'>): boolean {
  return (principal === access.principal || principal === ANY_PRINCIPAL) && (host === access.host || host === WILDCARD)
}

function isOfResource({patternType, resourceName, resourceType}: Acl, type: number, name: string): boolean {
  if (resourceType !== type) return false
  if (patternType === PATTERN_TYPE.PREFIXED) return name.startsWith(resourceName)
  return resourceName === name || resourceName === WILDCARD
}

/**
 * Is the operation allowed on at least one resource of this type, existing or not? As in Kafka's
 * `authorizeByResourceType`, an ALLOW counts unless a DENY covers its whole pattern.
 */
export function isAllowedSomewhere(acls: readonly Acl[], access: Omit<Access, 'resourceName'>): boolean {
  const own = acls.filter(
    acl =>
      acl.resourceType === access.resourceType &&
      isOf(acl, access) &&
      (acl.operation === OPERATION.ALL || acl.operation === access.operation),
  )
  const denied = own.filter(({permission}) => permission === PERMISSION.DENY)
  return own.some(allow => allow.permission === PERMISSION.ALLOW && !denied.some(deny => covers(deny, allow)))
}

/** Does the pattern of `deny` match every resource that the pattern of `allow` does? */
function covers(deny: Acl, allow: Acl): boolean {
  if (deny.patternType === PATTERN_TYPE.PREFIXED)
    return allow.resourceName !== WILDCARD && allow.resourceName.startsWith(deny.resourceName)
  if (deny.resourceName === WILDCARD) return true
  return allow.patternType === PATTERN_TYPE.LITERAL && allow.resourceName === deny.resourceName
}

/** The filter of DescribeAcls and DeleteAcls. Null and ANY match everything. */
export type AclFilter = DescribeAclsRequest

export function matches(filter: AclFilter, acl: Acl): boolean {
  const {hostFilter, operation, patternTypeFilter, permissionType, principalFilter, resourceTypeFilter} = filter
  return (
    [RESOURCE_TYPE.ANY, acl.resourceType].includes(resourceTypeFilter) &&
    matchesPattern(filter.resourceNameFilter, patternTypeFilter, acl) &&
    [null, acl.principal].includes(principalFilter) &&
    [null, acl.host].includes(hostFilter) &&
    [OPERATION.ANY, acl.operation].includes(operation) &&
    [PERMISSION.ANY, acl.permission].includes(permissionType)
  )
}

/** MATCH selects every ACL that applies to a resource of this name. Other pattern types compare the name literally. */
function matchesPattern(name: string | null, patternType: number, acl: Acl): boolean {
  const ofType =
    patternType === PATTERN_TYPE.ANY || patternType === PATTERN_TYPE.MATCH || patternType === acl.patternType
  if (!ofType) return false
  if (name === null) return true
  return patternType === PATTERN_TYPE.MATCH ? isOfResource(acl, acl.resourceType, name) : acl.resourceName === name
}

/** Equal ACLs have equal keys. */
export function aclKey(acl: Acl): string {
  const {host, operation, patternType, permission, principal, resourceName, resourceType} = acl
  return JSON.stringify([resourceType, patternType, resourceName, principal, host, operation, permission])
}
