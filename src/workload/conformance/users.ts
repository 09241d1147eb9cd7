// What the metadata holds about users: quotas, passwords and access control lists.
import {OPERATION, PATTERN_TYPE, PERMISSION, RESOURCE_TYPE} from '../../formats/acl.ts'
import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {CheckingClient} from './client.ts'
import type {ConformanceTarget} from './target.ts'

const [SHA_256, SHA_512] = [1, 2]
const [EXACT, DEFAULT, ANY] = [0, 1, 2]

/** A user of the visitor's own, and what brokers say of it. Each order returns its error. */
export class User {
  readonly name: string
  readonly #client: CheckingClient
  readonly #topic: string

  constructor(client: CheckingClient, topic: string) {
    this.name = `user-of-${topic}`
    this.#client = client
    this.#topic = topic
  }

  /** Null takes the quota away. `of`: the parts of the entity, where it is not this user. */
  async setQuota(key: string, value: number | null, {of = [['user', this.name]], validateOnly = false} = {}) {
    const entity = of.map(([entityType, entityName]) => ({entityType, entityName}))
    const ops = [{key, value: value ?? 0, remove: value === null}]
    return (await this.#client.ask(CALLS.AlterClientQuotas, {entries: [{entity, ops}], validateOnly})).entries[0]
      .errorCode
  }

  /** `strict`: without those of the user together with a client id. `more`: what else the entity has to have. */
  async quotas(strict = true, ...more: Array<[entityType: string, matchType: number]>): Promise<number | string[]> {
    const others = more.map(([entityType, matchType]) => ({entityType, matchType, match: null}))
    const components = [{entityType: 'user', matchType: EXACT, match: this.name}, ...others]
    const {entries, errorCode} = await this.#client.ask(CALLS.DescribeClientQuotas, {components, strict})
    return errorCode || (entries ?? []).flatMap(({values}) => values.map(v => `${v.key}=${v.value}`)).sort()
  }

  async setPassword(...differ: object[]): Promise<number> {
    const usual = {name: this.name, mechanism: SHA_256, iterations: 4_096}
    const upsertions = differ.map(d => ({...usual, salt: Uint8Array.of(1), saltedPassword: Uint8Array.of(2), ...d}))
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

  /** It may read the visitor's topic, or what differs from that. */
  async allow(differs: object = {}): Promise<number> {
    const what = {
      resourceType: RESOURCE_TYPE.TOPIC,
      resourceName: this.#topic,
      resourcePatternType: PATTERN_TYPE.LITERAL,
    }
    const who = {principal: `User:${this.name}`, host: '*', operation: OPERATION.READ, permissionType: PERMISSION.ALLOW}
    return (await this.#client.ask(CALLS.CreateAcls, {creations: [{...what, ...who, ...differs}]})).results[0].errorCode
  }

  /** The operations in its lists. */
  async acls(differs: object = {}): Promise<number | number[]> {
    const {errorCode, resources} = await this.#client.ask(CALLS.DescribeAcls, this.#filter(differs))
    return errorCode || resources.flatMap(({acls}) => acls.map(acl => acl.operation)).sort()
  }

  /** Returns the operations in the lists that it deleted. */
  async deleteAcls(differs: object = {}): Promise<number | number[]> {
    const {filterResults} = await this.#client.ask(CALLS.DeleteAcls, {filters: [this.#filter(differs)]})
    return filterResults[0].errorCode || filterResults[0].matchingAcls.map(acl => acl.operation).sort()
  }

  #filter(differs: object) {
    const what = {resourceTypeFilter: RESOURCE_TYPE.ANY, resourceNameFilter: null, patternTypeFilter: PATTERN_TYPE.ANY}
    const who = {principalFilter: `User:${this.name}`, hostFilter: null}
    return {...what, ...who, operation: OPERATION.ANY, permissionType: PERMISSION.ANY, ...differs}
  }
}

/** Each answer comes from another broker than the order before it went to. */
export async function changeUsers(client: CheckingClient, {keepsAcls, topic}: ConformanceTarget): Promise<void> {
  const user = new User(client, topic)
  await changeQuotas(client, user)
  await changePasswords(client, user)
  if (keepsAcls) return changeAcls(client, user, topic)
  const responses = [await user.allow(), await user.acls(), await user.deleteAcls()]
  client.same('ACLs where none are kept', responses, Array(3).fill(KafkaError.SECURITY_DISABLED))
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
  if (!client.foreign) wrong.push([rate, 1, [own, own]])
  for (const [key, value, of] of wrong)
    client.same(
      `the quota ${key}=${value} of ${JSON.stringify(of)}`,
      await user.setQuota(key, value, {of}),
      INVALID_REQUEST,
    )
  client.same('a quota that is only validated', await user.setQuota(rate, 1, {validateOnly: true}), 0)
  client.same('the quotas of a new user', await user.quotas(false), [])
  const withClient = {of: [own, ['client-id', 'visitor']]}
  const set = [
    await user.setQuota(rate, 1_000),
    await user.setQuota(share, 1.5),
    await user.setQuota(rate, 7, withClient),
  ]
  client.same('three quotas', set, [0, 0, 0])
  client.same('those of the user alone', await user.quotas(), [`${rate}=1000`, `${share}=1.5`])
  client.same('those with the user in them', await user.quotas(false), [`${rate}=1000`, `${rate}=7`, `${share}=1.5`])
  client.same('those with any client', await user.quotas(true, ['client-id', ANY]), [`${rate}=7`])
  client.same('those with the default client', await user.quotas(true, ['client-id', DEFAULT]), [])
  client.same('quotas of a type that is named twice', await user.quotas(true, ['user', ANY]), INVALID_REQUEST)
  client.same('quotas of no type', await user.quotas(true, ['planet', ANY]), KafkaError.UNSUPPORTED_VERSION)
  client.same(
    'quotas are taken away',
    [await user.setQuota(rate, null), await user.setQuota(rate, null, withClient)],
    [0, 0],
  )
  client.same('the quota that is left', await user.quotas(false), [`${share}=1.5`])
}

async function changePasswords(client: CheckingClient, user: User): Promise<void> {
  const {DUPLICATE_RESOURCE, RESOURCE_NOT_FOUND, UNACCEPTABLE_CREDENTIAL, UNSUPPORTED_SASL_MECHANISM} = KafkaError
  const wrong: Array<[differs: object, right: number]> = [
    [{name: ''}, UNACCEPTABLE_CREDENTIAL],
    [{iterations: 4_095}, UNACCEPTABLE_CREDENTIAL],
    [{iterations: 16_385}, UNACCEPTABLE_CREDENTIAL],
    [{mechanism: 3}, UNSUPPORTED_SASL_MECHANISM],
  ]
  if (!client.foreign) wrong.push([{salt: new Uint8Array(0)}, UNACCEPTABLE_CREDENTIAL])
  for (const [differs, right] of wrong)
    client.same(`a password with ${JSON.stringify(differs)}`, await user.setPassword(differs), right)
  client.same('two passwords for one mechanism', await user.setPassword({}, {}), DUPLICATE_RESOURCE)
  client.same('the passwords of a new user', await user.passwords(), RESOURCE_NOT_FOUND)
  client.same('the deletion of no password', await user.deletePassword(SHA_256), RESOURCE_NOT_FOUND)
  client.same('a password', await user.setPassword({}), 0)
  client.same('one for another mechanism', await user.setPassword({mechanism: SHA_512, iterations: 16_384}), 0)
  client.same('both passwords', await user.passwords(), [
    [SHA_256, 4_096],
    [SHA_512, 16_384],
  ])
  client.same('passwords of a user who is named twice', await user.passwords(2), DUPLICATE_RESOURCE)
  client.same('the deletion of a password', await user.deletePassword(SHA_256), 0)
  client.same('the password that is left', await user.passwords(), [[SHA_512, 16_384]])
  client.same('the deletion of the last one', await user.deletePassword(SHA_512), 0)
  client.same('a user without passwords', await user.passwords(), RESOURCE_NOT_FOUND)
}

async function changeAcls(client: CheckingClient, user: User, topic: string): Promise<void> {
  const {READ, WRITE} = OPERATION
  const wrong: object[] = [{resourceType: RESOURCE_TYPE.CLUSTER}, {resourceName: ''}, {principal: 'nobody'}]
  // Kafka fails with an internal error on values that only a filter may have.
  if (!client.foreign)
    wrong.push(
      {resourceType: RESOURCE_TYPE.ANY},
      {resourcePatternType: PATTERN_TYPE.MATCH},
      {permissionType: PERMISSION.ANY},
      {operation: OPERATION.ANY},
      {host: ''},
    )
  for (const differs of wrong)
    client.same(`an ACL with ${JSON.stringify(differs)}`, await user.allow(differs), KafkaError.INVALID_REQUEST)
  const byPrefix = {operation: WRITE, resourcePatternType: PATTERN_TYPE.PREFIXED, resourceName: topic.slice(0, 3)}
  client.same(
    'two ACLs, one of them twice',
    [await user.allow(), await user.allow(), await user.allow(byPrefix)],
    [0, 0, 0],
  )
  client.same('the ACLs of the user', await user.acls(), [READ, WRITE])
  const ofTopic = {resourceNameFilter: topic}
  client.same('those that name the topic', await user.acls(ofTopic), [READ])
  client.same('those that apply to it', await user.acls({...ofTopic, patternTypeFilter: PATTERN_TYPE.MATCH}), [
    READ,
    WRITE,
  ])
  client.same('the deletion of an ACL', await user.deleteAcls({operation: READ}), [READ])
  client.same('the ACL that is left', await user.acls(), [WRITE])
}
