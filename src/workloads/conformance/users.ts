// What the metadata holds about users: quotas, passwords and access control lists.
import {OPERATION, PATTERN_TYPE, PERMISSION, RESOURCE_TYPE} from '../../protocol/kafka/acl.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {CheckingClient} from './client.ts'
import type {ConformanceTarget} from './target.ts'

const [SHA_256, SHA_512] = [1, 2]
const [EXACT, DEFAULT, ANY] = [0, 1, 2]

/** A test user and the requests about it. Each change returns its error code. */
export class User {
  readonly name: string
  readonly #client: CheckingClient
  readonly #topic: string

  constructor(client: CheckingClient, topic: string) {
    this.name = `user-of-${topic}`
    this.#client = client
    this.#topic = topic
  }

  /** Null removes the quota. `of`: the entity, if it is not this user. */
  async setQuota(key: string, value: number | null, {of = [['user', this.name]], validateOnly = false} = {}) {
    const entity = of.map(([entityType, entityName]) => ({entityType, entityName}))
    const ops = [{key, value: value ?? 0, remove: value === null}]
    return (await this.#client.ask(CALLS.AlterClientQuotas, {entries: [{entity, ops}], validateOnly})).entries[0]
      .errorCode
  }

  /** `strict` excludes quotas for the user combined with a client id. `more`: additional filter components. */
  async quotas(strict = true, ...more: Array<[entityType: string, matchType: number]>): Promise<number | string[]> {
    const others = more.map(([entityType, matchType]) => ({entityType, matchType, match: null}))
    const components = [{entityType: 'user', matchType: EXACT, match: this.name}, ...others]
    const {entries, errorCode} = await this.#client.ask(CALLS.DescribeClientQuotas, {components, strict})
    return errorCode || (entries ?? []).flatMap(({values}) => values.map(v => `${v.key}=${v.value}`)).sort()
  }

  async setPassword(...overrides: object[]): Promise<number> {
    const usual = {name: this.name, mechanism: SHA_256, iterations: 4_096}
    const upsertions = overrides.map(d => ({...usual, salt: Uint8Array.of(1), saltedPassword: Uint8Array.of(2), ...d}))
    return (await this.#client.ask(CALLS.AlterUserScramCredentials, {upsertions})).results[0].errorCode
  }

  async deletePassword(mechanism: number): Promise<number> {
    const deletions = [{name: this.name, mechanism}]
    return (await this.#client.ask(CALLS.AlterUserScramCredentials, {deletions})).results[0].errorCode
  }

  /** The mechanism and the iterations of each. `times`: how often the request names the user. */
  async passwords(times = 1): Promise<number | number[][]> {
    const users = Array.from({length: times}, () => ({name: this.name}))
    const [{credentialInfos, errorCode}] = (await this.#client.ask(CALLS.DescribeUserScramCredentials, {users})).results
    return errorCode || credentialInfos.map(({iterations, mechanism}) => [mechanism, iterations]).sort()
  }

  /** Allows the user to read the test topic, with optional overrides. */
  async allow(overrides: object = {}): Promise<number> {
    const what = {
      resourceType: RESOURCE_TYPE.TOPIC,
      resourceName: this.#topic,
      resourcePatternType: PATTERN_TYPE.LITERAL,
    }
    const identity = {
      principal: `User:${this.name}`,
      host: '*',
      operation: OPERATION.READ,
      permissionType: PERMISSION.ALLOW,
    }
    return (await this.#client.ask(CALLS.CreateAcls, {creations: [{...what, ...identity, ...overrides}]})).results[0]
      .errorCode
  }

  /** The operations of its ACLs. */
  async acls(overrides: object = {}): Promise<number | number[]> {
    const {errorCode, resources} = await this.#client.ask(CALLS.DescribeAcls, this.#filter(overrides))
    return errorCode || resources.flatMap(({acls}) => acls.map(acl => acl.operation)).sort()
  }

  /** Returns the operations of the deleted ACLs. */
  async deleteAcls(overrides: object = {}): Promise<number | number[]> {
    const {filterResults} = await this.#client.ask(CALLS.DeleteAcls, {filters: [this.#filter(overrides)]})
    return filterResults[0].errorCode || filterResults[0].matchingAcls.map(acl => acl.operation).sort()
  }

  #filter(overrides: object) {
    const what = {resourceTypeFilter: RESOURCE_TYPE.ANY, resourceNameFilter: null, patternTypeFilter: PATTERN_TYPE.ANY}
    const identity = {principalFilter: `User:${this.name}`, hostFilter: null}
    return {...what, ...identity, operation: OPERATION.ANY, permissionType: PERMISSION.ANY, ...overrides}
  }
}

/** Each change is read back from another broker than the one that received it. */
export async function changeUsers(client: CheckingClient, {keepsAcls, topic}: ConformanceTarget): Promise<void> {
  const user = new User(client, topic)
  await changeQuotas(client, user)
  await changePasswords(client, user)
  if (keepsAcls) return changeAcls(client, user, topic)
  const responses = [await user.allow(), await user.acls(), await user.deleteAcls()]
  client.expectEqual('ACLs where none are kept', responses, Array(3).fill(KafkaError.SECURITY_DISABLED))
}

async function changeQuotas(client: CheckingClient, user: User): Promise<void> {
  const {INVALID_REQUEST} = KafkaError
  const [rate, share] = ['producer_byte_rate', 'request_percentage']
  const own = ['user', user.name]
  const wrong: Array<[key: string, value: number, of: string[][]]> = [
    ['colour', 1, [own]],
    [rate, -1, [own]],
    [rate, 1.5, [own]],
    [rate, 1, []],
    [rate, 1, [['planet', 'mars']]],
    [rate, 1, [['user', '']]],
    [rate, 1, [own, ['ip', '127.0.0.1']]],
  ]
  // Kafka accepts a repeated entity type, an empty salt and an empty ACL host.
  if (client.differs('strict-validation')) wrong.push([rate, 1, [own, own]])
  for (const [key, value, of] of wrong)
    client.expectEqual(
      `the quota ${key}=${value} of ${JSON.stringify(of)}`,
      await user.setQuota(key, value, {of}),
      INVALID_REQUEST,
    )
  client.expectEqual('a quota that is only validated', await user.setQuota(rate, 1, {validateOnly: true}), 0)
  client.expectEqual('the quotas of a new user', await user.quotas(false), [])
  const withClient = {of: [own, ['client-id', 'visitor']]}
  const set = [
    await user.setQuota(rate, 1_000),
    await user.setQuota(share, 1.5),
    await user.setQuota(rate, 7, withClient),
  ]
  client.expectEqual('three quotas', set, [0, 0, 0])
  client.expectEqual('those of the user alone', await user.quotas(), [`${rate}=1000`, `${share}=1.5`])
  client.expectEqual('those with the user in them', await user.quotas(false), [
    `${rate}=1000`,
    `${rate}=7`,
    `${share}=1.5`,
  ])
  client.expectEqual('those with any client', await user.quotas(true, ['client-id', ANY]), [`${rate}=7`])
  client.expectEqual('those with the default client', await user.quotas(true, ['client-id', DEFAULT]), [])
  client.expectEqual('quotas of a type that is named twice', await user.quotas(true, ['user', ANY]), INVALID_REQUEST)
  client.expectEqual('quotas of no type', await user.quotas(true, ['planet', ANY]), KafkaError.UNSUPPORTED_VERSION)
  client.expectEqual(
    'quotas are taken away',
    [await user.setQuota(rate, null), await user.setQuota(rate, null, withClient)],
    [0, 0],
  )
  client.expectEqual('the quota that is left', await user.quotas(false), [`${share}=1.5`])
}

async function changePasswords(client: CheckingClient, user: User): Promise<void> {
  const {DUPLICATE_RESOURCE, RESOURCE_NOT_FOUND, UNACCEPTABLE_CREDENTIAL, UNSUPPORTED_SASL_MECHANISM} = KafkaError
  const wrong: Array<[differs: object, right: number]> = [
    [{name: ''}, UNACCEPTABLE_CREDENTIAL],
    [{iterations: 4_095}, UNACCEPTABLE_CREDENTIAL],
    [{iterations: 16_385}, UNACCEPTABLE_CREDENTIAL],
    [{mechanism: 3}, UNSUPPORTED_SASL_MECHANISM],
  ]
  if (client.differs('strict-validation')) wrong.push([{salt: new Uint8Array(0)}, UNACCEPTABLE_CREDENTIAL])
  for (const [overrides, expected] of wrong)
    client.expectEqual(`a password with ${JSON.stringify(overrides)}`, await user.setPassword(overrides), expected)
  client.expectEqual('two passwords for one mechanism', await user.setPassword({}, {}), DUPLICATE_RESOURCE)
  client.expectEqual('the passwords of a new user', await user.passwords(), RESOURCE_NOT_FOUND)
  client.expectEqual('the deletion of no password', await user.deletePassword(SHA_256), RESOURCE_NOT_FOUND)
  client.expectEqual('a password', await user.setPassword({}), 0)
  client.expectEqual('one for another mechanism', await user.setPassword({mechanism: SHA_512, iterations: 16_384}), 0)
  client.expectEqual('both passwords', await user.passwords(), [
    [SHA_256, 4_096],
    [SHA_512, 16_384],
  ])
  client.expectEqual('passwords of a user who is named twice', await user.passwords(2), DUPLICATE_RESOURCE)
  client.expectEqual('the deletion of a password', await user.deletePassword(SHA_256), 0)
  client.expectEqual('the password that is left', await user.passwords(), [[SHA_512, 16_384]])
  client.expectEqual('the deletion of the last one', await user.deletePassword(SHA_512), 0)
  client.expectEqual('a user without passwords', await user.passwords(), RESOURCE_NOT_FOUND)
}

async function changeAcls(client: CheckingClient, user: User, topic: string): Promise<void> {
  const {READ, WRITE} = OPERATION
  const wrong: object[] = [{resourceType: RESOURCE_TYPE.CLUSTER}, {resourceName: ''}, {principal: 'nobody'}]
  // Kafka fails with an internal error on values that only a filter may have.
  if (client.differs('strict-validation'))
    wrong.push(
      {resourceType: RESOURCE_TYPE.ANY},
      {resourcePatternType: PATTERN_TYPE.MATCH},
      {permissionType: PERMISSION.ANY},
      {operation: OPERATION.ANY},
      {host: ''},
    )
  for (const overrides of wrong)
    client.expectEqual(
      `an ACL with ${JSON.stringify(overrides)}`,
      await user.allow(overrides),
      KafkaError.INVALID_REQUEST,
    )
  const byPrefix = {operation: WRITE, resourcePatternType: PATTERN_TYPE.PREFIXED, resourceName: topic.slice(0, 3)}
  client.expectEqual(
    'two ACLs, one of them twice',
    [await user.allow(), await user.allow(), await user.allow(byPrefix)],
    [0, 0, 0],
  )
  client.expectEqual('the ACLs of the user', await user.acls(), [READ, WRITE])
  const ofTopic = {resourceNameFilter: topic}
  client.expectEqual('those that name the topic', await user.acls(ofTopic), [READ])
  client.expectEqual('those that apply to it', await user.acls({...ofTopic, patternTypeFilter: PATTERN_TYPE.MATCH}), [
    READ,
    WRITE,
  ])
  client.expectEqual('the deletion of an ACL', await user.deleteAcls({operation: READ}), [READ])
  client.expectEqual('the ACL that is left', await user.acls(), [WRITE])
}
