import {describe, expect, it} from 'vitest'
import {
  type Acl,
  type AclFilter,
  isAllowed,
  isAllowedSomewhere,
  matches,
  OPERATION as OP,
  PATTERN_TYPE,
  PERMISSION,
  RESOURCE_TYPE,
} from '../../../src/protocol/kafka/acl.ts'

const allow = (operation: number, more: Partial<Acl> = {}): Acl => ({
  resourceType: RESOURCE_TYPE.TOPIC,
  resourceName: 'orders',
  patternType: PATTERN_TYPE.LITERAL,
  principal: 'User:alice',
  host: '*',
  operation,
  permission: PERMISSION.ALLOW,
  ...more,
})
const deny = (operation: number, more: Partial<Acl> = {}): Acl =>
  allow(operation, {permission: PERMISSION.DENY, ...more})
const prefixed = (resourceName: string) => ({resourceName, patternType: PATTERN_TYPE.PREFIXED})
const wants = (operation: number, resourceName = 'orders', host = '127.0.0.1') => ({
  principal: 'User:alice',
  host,
  operation,
  resourceType: RESOURCE_TYPE.TOPIC,
  resourceName,
})

describe('access control lists decide as Kafka’s StandardAuthorizer does', () => {
  it.each<[string, Acl[], ReturnType<typeof wants>, boolean]>([
    ['nothing is said', [], wants(OP.READ), false],
    ['it is allowed', [allow(OP.READ)], wants(OP.READ), true],
    ['another operation is allowed', [allow(OP.READ)], wants(OP.WRITE), false],
    ['all operations are', [allow(OP.ALL)], wants(OP.ALTER_CONFIGS), true],
    ['Read implies Describe', [allow(OP.READ)], wants(OP.DESCRIBE), true],
    ['Write does', [allow(OP.WRITE)], wants(OP.DESCRIBE), true],
    ['Delete does', [allow(OP.DELETE)], wants(OP.DESCRIBE), true],
    ['Alter does', [allow(OP.ALTER)], wants(OP.DESCRIBE), true],
    ['Create does not', [allow(OP.CREATE)], wants(OP.DESCRIBE), false],
    ['Describe implies nothing', [allow(OP.DESCRIBE)], wants(OP.READ), false],
    ['AlterConfigs implies DescribeConfigs', [allow(OP.ALTER_CONFIGS)], wants(OP.DESCRIBE_CONFIGS), true],
    ['Alter does not', [allow(OP.ALTER)], wants(OP.DESCRIBE_CONFIGS), false],
    ['a denial counts more', [allow(OP.ALL), deny(OP.READ)], wants(OP.READ), false],
    ['whatever comes first', [deny(OP.READ), allow(OP.ALL)], wants(OP.READ), false],
    ['denied Read leaves Describe', [allow(OP.ALL), deny(OP.READ)], wants(OP.DESCRIBE), true],
    ['all denied', [allow(OP.READ), deny(OP.ALL)], wants(OP.READ), false],
    ['another user', [allow(OP.READ, {principal: 'User:bob'})], wants(OP.READ), false],
    ['every user', [allow(OP.READ, {principal: 'User:*'})], wants(OP.READ), true],
    ['another host', [allow(OP.READ, {host: '10.0.0.1'})], wants(OP.READ), false],
    ['this host', [allow(OP.READ, {host: '10.0.0.1'})], wants(OP.READ, 'orders', '10.0.0.1'), true],
    ['every topic', [allow(OP.READ, {resourceName: '*'})], wants(OP.READ), true],
    ['a prefix', [allow(OP.READ, prefixed('ord'))], wants(OP.READ), true],
    ['a prefix of others', [allow(OP.READ, prefixed('ord'))], wants(OP.READ, 'or'), false],
    ['a literal name is no prefix', [allow(OP.READ)], wants(OP.READ, 'orders-2'), false],
    ['a denied prefix', [allow(OP.READ), deny(OP.READ, prefixed('o'))], wants(OP.READ), false],
    ['a group of that name', [allow(OP.READ, {resourceType: RESOURCE_TYPE.GROUP})], wants(OP.READ), false],
  ])('%s', (_, acls, access, expected) => {
    expect(isAllowed(acls, access)).toBe(expected)
  })

  it.each<[string, Acl[], boolean]>([
    ['one topic', [allow(OP.WRITE)], true],
    ['only Read', [allow(OP.READ)], false],
    ['the one that is denied', [allow(OP.WRITE), deny(OP.WRITE)], false],
    ['a prefix of which one is denied', [allow(OP.WRITE, prefixed('o')), deny(OP.WRITE)], true],
    ['a prefix under a denied one', [allow(OP.WRITE, prefixed('ord')), deny(OP.ALL, prefixed('o'))], false],
    ['every topic but a prefix', [allow(OP.WRITE, {resourceName: '*'}), deny(OP.WRITE, prefixed('o'))], true],
    ['all are denied', [allow(OP.WRITE), deny(OP.WRITE, {resourceName: '*'})], false],
  ])('a write to some topic: %s', (_, acls, expected) => {
    expect(isAllowedSomewhere(acls, wants(OP.WRITE))).toBe(expected)
  })

  it('filters find lists by name, or all that decide about a name', () => {
    const acls = [
      allow(OP.READ),
      allow(OP.WRITE, prefixed('ord')),
      allow(OP.ALL, {resourceName: '*'}),
      allow(OP.READ, {resourceName: 'other'}),
    ]
    const found = (more: Partial<AclFilter>) =>
      acls.flatMap((acl, i) =>
        matches(
          {
            resourceTypeFilter: RESOURCE_TYPE.ANY,
            resourceNameFilter: null,
            patternTypeFilter: PATTERN_TYPE.ANY,
            principalFilter: null,
            hostFilter: null,
            operation: OP.ANY,
            permissionType: PERMISSION.ANY,
            ...more,
          },
          acl,
        )
          ? [i]
          : [],
      )
    expect(found({})).toEqual([0, 1, 2, 3])
    expect(found({resourceNameFilter: 'orders'})).toEqual([0])
    expect(found({resourceNameFilter: 'orders', patternTypeFilter: PATTERN_TYPE.MATCH})).toEqual([0, 1, 2])
    expect(found({patternTypeFilter: PATTERN_TYPE.PREFIXED})).toEqual([1])
    expect(found({operation: OP.READ})).toEqual([0, 3])
    expect(found({principalFilter: 'User:bob'})).toEqual([])
  })
})
