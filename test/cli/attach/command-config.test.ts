import {createPrivateKey, X509Certificate} from 'node:crypto'
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {parseAddresses} from '../../../src/cli/attach/addresses.ts'
import {readCommandConfig} from '../../../src/cli/attach/command-config.ts'
import {refusalOf} from '../../engines/refusal.ts'
import {store, storePath} from '../../helpers/key-stores.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const dir = tempDir()

function read(...lines: string[]) {
  writeFileSync(join(dir, 'client.properties'), lines.join('\r\n'))
  return readCommandConfig(join(dir, 'client.properties'))
}

const SSL = 'security.protocol=ssl'
const SASL = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN'
const ca = new X509Certificate(readFileSync(storePath('ca.pem')))
const inline = (name: string): string => readFileSync(storePath(name), 'utf8').trim().replace(/\r?\n/g, '\\\n  ')

describe('--command-config', () => {
  it("takes librdkafka's values literally", () => {
    const {login} = read(SASL, 'sasl.password=pä\\ss\\', 'sasl.username=a\\b').credentials
    expect(login).toMatchObject({username: 'a\\b', password: 'pä\\ss\\'})
  })

  it("reads a key in OpenSSL's traditional encrypted format", () => {
    const {cert = '', key = ''} =
      read(SSL, store('keystore', 'client.pem'), 'ssl.key.password=key-secret').credentials.tls ?? {}
    const plain = createPrivateKey(key)
    const type = plain.asymmetricKeyType === 'rsa' ? 'pkcs1' : 'sec1'
    writeFileSync(
      join(dir, 'old.key'),
      plain.export({type, format: 'pem', cipher: 'des-ede3-cbc', passphrase: 'se\\cret'}),
    )
    writeFileSync(join(dir, 'old.crt'), cert)
    const files = 'ssl.key.location=old.key\nssl.certificate.location=old.crt'
    expect(read(SSL, files, 'ssl.key.password=se\\cret').credentials.tls).toEqual({cert, key})
  })

  it.each([
    ...['ca.pem', 'trust.p12', 'trust-legacy.p12', 'trust.jks'].map(name => [name, store('truststore', name)]),
    ['JKS without its password', `ssl.truststore.location=${storePath('trust.jks')}`],
    ['inline PEM', `ssl.truststore.certificates=${inline('ca.pem')}`],
    ["librdkafka's key", `ssl.ca.location=${storePath('ca.pem')}`],
  ])('reads a trust store: %s', (_, lines) => {
    expect(read(SSL, lines).credentials.tls).toEqual({ca: ca.toString()})
  })

  it.each(['broker.p12', 'client.p12', 'client.jks', 'client.pem'])('reads the key and chain in %s', name => {
    const {cert = '', key = ''} =
      read(SSL, store('keystore', name), 'ssl.key.password=key-secret').credentials.tls ?? {}
    const leaf = new X509Certificate(cert)
    expect([leaf.checkPrivateKey(createPrivateKey(key)), leaf.verify(ca.publicKey)]).toEqual([true, true])
    expect(cert).toBe(`${leaf}${ca}`)
  })

  it.each([
    ['a b;c=d', 'sasl.jaas.config=a.Module required \\\r\n  username="u" \\\r\n  password="a b;c=d" ;'],
    ['a"b\\c', String.raw`sasl.jaas.config: a.Module required password="a\\"b\\\\c" username=u;`],
    ['p', "sasl.jaas.config=a.Module required username = 'u' password='p';"],
    ['p', 'sasl.username=u\nsasl.password=p'],
  ])('reads the password %s', (password, lines) => {
    expect(read(SASL, lines).credentials).toEqual({login: {mechanism: 'PLAIN', username: 'u', password}})
  })

  it('names the keys that have no effect', () => {
    expect(read(SSL, 'bootstrap.servers=k:1', 'acks=1', 'sasl.mechanism=PLAIN')).toMatchObject({
      bootstrap: 'k:1',
      unused: ['acks', 'sasl.mechanism'],
    })
  })

  it.each([
    ['no protocol', ['sasl.password=hunter2']],
    ['the default mechanism', ['security.protocol=SASL_SSL']],
    ['an open quote', [SASL, 'sasl.jaas.config=a.Module required username="u" password="hunter2']],
    ['a config provider', [SASL, 'config.providers=env', `sasl.jaas.config=$${'{env:hunter2}'}`]],
    ['a wrong password of a PKCS12 store', [SSL, store('truststore', 'trust.p12', 'hunter2')]],
    ['a wrong password of a JKS store', [SSL, store('truststore', 'trust.jks', 'hunter2')]],
    ['a wrong password of a JKS key', [SSL, store('keystore', 'client.jks'), 'ssl.key.password=hunter2']],
    ['a wrong password of a PEM key', [SSL, store('keystore', 'client.pem', 'hunter2')]],
    ['a key store without a key', [SSL, store('keystore', 'trust.jks')]],
    ['a missing store', [SSL, store('truststore', 'absent.jks')]],
  ])('refuses without showing a secret: %s', async (_, lines) => {
    const message = await refusalOf(() => read(...lines))
    expect(message).not.toContain('hunter2')
    expect(message.replaceAll(storePath(''), 'STORES')).toMatchSnapshot()
  })

  it('gives the command that converts another format', () => {
    expect(() => read(SSL, store('truststore', 'trust.jceks'), 'ssl.truststore.type=JCEKS')).toThrow(
      expect.objectContaining({
        next: expect.stringMatching(/^keytool -importkeystore .* -srcstoretype JCEKS .* PKCS12$/),
      }),
    )
  })
})

describe('--bootstrap-server', () => {
  it("accepts the forms in Kafka's configuration", () => {
    expect(parseAddresses('k1:1, SASL_SSL://[::1]:2,INTERNAL://:3,0.0.0.0:4,0@k0:5,')).toEqual([
      {host: 'k1', port: 1},
      {host: '::1', port: 2},
      {host: 'localhost', port: 3},
      {host: 'localhost', port: 4},
      {host: 'k0', port: 5, broker: 0},
    ])
  })

  it.each(['', 'k1', 'k1:0', 'k1:70000', '-x:1', 'kafka://u:hunter2@k1:1'])('refuses "%s"', text => {
    expect(() => parseAddresses(text)).toThrow(/^(?!.*hunter2).*HOST:PORT/)
  })
})
