import {createHash, createHmac, pbkdf2Sync} from 'node:crypto'
import {beforeEach, describe, expect, it} from 'vitest'
import {fromUtf8, utf8} from '../../../../src/base/bytes.ts'
import {KafkaError} from '../../../../src/protocol/kafka/errors.ts'
import {credentialOf} from '../../../../src/protocol/kafka/scram.ts'
import {described} from '../../../helpers/described.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {requestFrame} from '../../../helpers/kafka-apis.ts'
import {KafkaClient} from '../../../helpers/kafka-client.ts'

describe('login', () => {
  let backend: FakeBackend
  let client: KafkaClient

  beforeEach(() => {
    backend = new FakeBackend()
    backend.users.set('alice', {'SCRAM-SHA-512': credentialOf('SCRAM-SHA-512', 'secret', utf8('salt'))})
    backend.logins = {
      own: {username: '__chronik', password: 'own'},
      credentials: async user => backend.users.get(user),
    }
    client = new KafkaClient(backend)
  })

  const plain = async (text: string) => {
    await client.ask('SaslHandshake', {mechanism: 'PLAIN'}, 1)
    return client.raw(requestFrame('SaslAuthenticate', 2, {authBytes: utf8(text)}, 77, 'test'))
  }
  /** Both messages of SCRAM-SHA-512 as alice sends them (RFC 5802); the answer to the last. */
  const scram = async () => {
    await client.ask('SaslHandshake', {mechanism: 'SCRAM-SHA-512'}, 1)
    const first = 'n=alice,r=nonce'
    const challenge = fromUtf8((await client.ask('SaslAuthenticate', {authBytes: utf8(`n,,${first}`)})).authBytes)
    const last = `c=biws,${challenge.split(',')[0]}`
    const salted = pbkdf2Sync('secret', 'salt', 4_096, 64, 'sha512')
    const key = createHmac('sha512', salted).update('Client Key').digest()
    const stored = createHash('sha512').update(key).digest()
    const signature = createHmac('sha512', stored).update(`${first},${challenge},${last}`).digest()
    const proof = Buffer.from(key.map((byte, i) => byte ^ signature[i])).toString('base64')
    return client.ask('SaslAuthenticate', {authBytes: utf8(`${last},p=${proof}`)})
  }
  const topics = () => client.raw(requestFrame('Metadata', 12, {topics: null}, 77, 'test'))

  it('before it, only versions can be asked for; after it, everything', async () => {
    expect((await client.ask('ApiVersions', {clientSoftwareName: 'test', clientSoftwareVersion: '1'})).errorCode).toBe(
      0,
    )
    expect(described((await topics()).close)).toMatchInlineSnapshot(`"Metadata before a login"`)
    expect((await plain('\0alice\0secret')).close).toBeUndefined()
    expect((await topics()).close).toBeUndefined()
  })

  it.each([
    '\0alice\0wrong',
    '\0nobody\0secret',
    'root\0alice\0secret',
    '\0alice',
    '\0alice\0',
    '\0__chronik\0secret',
    '',
  ])('with %j it fails, and the connection ends with the answer', async text => {
    const {bytes, close} = await plain(text)
    expect([bytes !== undefined, close]).toEqual([true, expect.any(String)])
    expect(await topics()).toEqual({close: expect.any(String)})
  })

  it('nodes and the lab have a password of their own, which no change of users touches', async () => {
    const taken = {name: '__chronik', mechanism: 2, iterations: 4_096, salt: utf8('s'), saltedPassword: utf8('p')}
    const open = new KafkaClient(new FakeBackend())
    const {results} = await open.ask('AlterUserScramCredentials', {deletions: [], upsertions: [taken]})
    expect(results[0].errorCode).toBe(KafkaError.UNACCEPTABLE_CREDENTIAL)
    expect((await plain('\0__chronik\0own')).close).toBeUndefined()
  })

  it('after version 0 of the handshake its messages come alone', async () => {
    await client.ask('SaslHandshake', {mechanism: 'PLAIN'}, 0)
    expect(await client.raw(utf8('\0alice\0secret'))).toEqual({bytes: new Uint8Array(4)})
    expect((await topics()).close).toBeUndefined()
    const other = new KafkaClient(backend)
    await other.ask('SaslHandshake', {mechanism: 'PLAIN'}, 0)
    expect(await other.raw(utf8('\0alice\0wrong'))).toEqual({close: expect.any(String)})
  })

  it('an unknown mechanism is answered with those that there are', async () => {
    const {bytes, close} = await client.raw(requestFrame('SaslHandshake', 1, {mechanism: 'GSSAPI'}, 77, 'test'))
    expect(described(close)).toMatchInlineSnapshot(`"its login failed"`)
    expect(Buffer.from(bytes ?? []).toString()).toContain('SCRAM-SHA-256')
  })

  it('without connections.max.reauth.ms it lasts, and cannot be repeated', async () => {
    await plain('\0alice\0secret')
    await backend.clock.advance(86_400_000)
    expect((await topics()).close).toBeUndefined()
    expect((await client.ask('SaslHandshake', {mechanism: 'PLAIN'}, 1)).errorCode).toBe(KafkaError.ILLEGAL_SASL_STATE)
  })

  describe('with connections.max.reauth.ms', () => {
    beforeEach(() => {
      backend.settings['connections.max.reauth.ms'] = 5_000
    })

    it('it expires after the time that its answer tells, unless it is renewed', async () => {
      await client.ask('SaslHandshake', {mechanism: 'PLAIN'}, 1)
      const {sessionLifetimeMs} = await client.ask('SaslAuthenticate', {authBytes: utf8('\0alice\0secret')})
      expect(sessionLifetimeMs).toBe(5_000)
      await backend.clock.advance(4_000)
      expect((await plain('\0alice\0secret')).close).toBeUndefined()
      await backend.clock.advance(5_000)
      expect((await topics()).close).toBeUndefined()
      await backend.clock.advance(1)
      expect(described((await topics()).close)).toMatchInlineSnapshot(`"Metadata after its login has expired"`)
    })

    it('by SCRAM it is renewed with a new challenge', async () => {
      for (const _ of ['first', 'renewed']) {
        expect(await scram()).toMatchObject({errorCode: KafkaError.NONE, sessionLifetimeMs: 5_000})
        await backend.clock.advance(4_000)
        expect((await topics()).close).toBeUndefined()
      }
    })

    it('a user who was removed meanwhile cannot renew it', async () => {
      await plain('\0alice\0secret')
      backend.users.delete('alice')
      expect(described((await plain('\0alice\0secret')).close)).toMatchInlineSnapshot(`"its login failed"`)
    })

    it('another user cannot renew it', async () => {
      await plain('\0alice\0secret')
      expect(described((await plain('\0__chronik\0own')).close)).toMatchInlineSnapshot(`"its login failed"`)
    })

    it('another mechanism cannot renew it', async () => {
      await plain('\0alice\0secret')
      const {close} = await client.raw(requestFrame('SaslHandshake', 1, {mechanism: 'SCRAM-SHA-512'}, 77, 'test'))
      expect(described(close)).toMatchInlineSnapshot(`"its login failed"`)
    })

    it('that of nodes and the lab lasts', async () => {
      await plain('\0__chronik\0own')
      await backend.clock.advance(60_000)
      expect((await topics()).close).toBeUndefined()
    })
  })

  it('where nobody has to log in, a login is out of place', async () => {
    const open = new KafkaClient(new FakeBackend())
    const {errorCode} = await open.ask('SaslHandshake', {mechanism: 'PLAIN'}, 1)
    expect(errorCode).toBe(KafkaError.ILLEGAL_SASL_STATE)
  })
})

describe('SCRAM credentials', () => {
  it('are made, told without their keys, and removed; what is wrong is refused a user', async () => {
    const backend = new FakeBackend()
    const client = new KafkaClient(backend)
    const of = (name: string, iterations = 4_096) => ({
      name,
      mechanism: 1,
      iterations,
      salt: utf8('salt'),
      saltedPassword: utf8('salted'),
    })
    const altered = await client.ask('AlterUserScramCredentials', {
      deletions: [{name: 'nobody', mechanism: 1}],
      upsertions: [of('alice'), of('bob', 100), of('eve'), of('eve')],
    })
    expect(Object.fromEntries(altered.results.map(r => [r.user, r.errorCode]))).toEqual({
      alice: KafkaError.NONE,
      nobody: KafkaError.RESOURCE_NOT_FOUND,
      bob: KafkaError.UNACCEPTABLE_CREDENTIAL,
      eve: KafkaError.DUPLICATE_RESOURCE,
    })
    const {results} = await client.ask('DescribeUserScramCredentials', {users: null})
    expect(results).toMatchObject([{user: 'alice', errorCode: 0, credentialInfos: [{mechanism: 1, iterations: 4_096}]}])
    const missing = await client.ask('DescribeUserScramCredentials', {users: [{name: 'bob'}]})
    expect(missing.results[0].errorCode).toBe(KafkaError.RESOURCE_NOT_FOUND)
  })
})
