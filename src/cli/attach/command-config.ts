// Reads the client.properties of Kafka's tools. Errors name keys and files, never a value that may be secret.
import {existsSync, readFileSync} from 'node:fs'
import {basename, dirname, resolve} from 'node:path'
import {type ClientTls, type Credentials, SASL_MECHANISMS, type SaslLogin} from '../../base/credentials.ts'
import {messageOf, UsageError} from '../../base/errors.ts'
import {clientTlsOptions} from '../../base/io/node/tls.ts'
import {parseProperties} from '../../base/java-properties.ts'
import {oneLine} from '../../base/one-line.ts'
import {savedText} from '../../base/saved-text.ts'
import {shellWord} from '../../base/shell-word.ts'
import {jaasOptions} from './jaas.ts'
import type {KeyStore} from './jks.ts'
import {identityIn, readKeyStore, trustedIn, UnknownStoreFormat} from './key-store.ts'

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const

/** The keys that may hold each store: Java's first, then those of librdkafka. */
const STORES = {
  truststore: ['ssl.truststore.location', 'ssl.truststore.certificates', 'ssl.ca.location'],
  keystore: [
    'ssl.keystore.location',
    'ssl.keystore.key',
    'ssl.keystore.certificate.chain',
    'ssl.key.location',
    'ssl.certificate.location',
  ],
}

/** Keys that Java's clients do not have. */
const OF_LIBRDKAFKA = /^(sasl\.(mechanisms|username|password)|ssl\.(ca|key|certificate)\.location)$/

export interface CommandConfig {
  credentials: Credentials
  bootstrap: string | undefined
  /** The keys that have no effect. */
  unused: string[]
}

export function readCommandConfig(path: string): CommandConfig {
  try {
    return new ClientProperties(path).read()
  } catch (error) {
    const next = error instanceof UsageError ? error.next : undefined
    throw new UsageError(oneLine(`--command-config ${path}: ${messageOf(error)}`), next)
  }
}

/** A file for librdkafka is read as kcat reads it: without escapes or continued lines. */
function parseClientFile(text: string): Map<string, string> {
  const java = parseProperties(text)
  const lines = text.split(/[\r\n]/).filter(line => !/^\s*(#|$)/.test(line))
  const pairs = lines.map(line => /^\s*([\w.]+)\s*=(.*)/.exec(line)).filter(pair => pair !== null)
  const isLiteral = pairs.length === lines.length && !java.has('sasl.jaas.config')
  if (!isLiteral || !pairs.some(([, key]) => OF_LIBRDKAFKA.test(key))) return java
  return new Map(pairs.map(([, key, value]) => [key, value]))
}

class ClientProperties {
  readonly #dir: string
  readonly #values: Map<string, string>
  readonly #used = new Set<string>()

  constructor(path: string) {
    this.#dir = dirname(path)
    this.#values = parseClientFile(savedText(readFileSync(path), basename(path)))
  }

  read(): CommandConfig {
    const keys = [...this.#values.keys()]
    const secured = keys.find(key => /^(ssl|sasl)\./.test(key))
    if (secured && !this.#get('security.protocol'))
      throw new Error(`${secured} is set, but security.protocol is not. Set it to one of ${PROTOCOLS.join(', ')}.`)
    const protocol = oneOf('security.protocol', this.#get('security.protocol') ?? 'PLAINTEXT', PROTOCOLS)
    const credentials = {
      tls: protocol.endsWith('SSL') ? this.#tls() : undefined,
      login: protocol.startsWith('SASL') ? this.#login() : undefined,
    }
    const bootstrap = this.#get('bootstrap.servers')
    // The rest of a value whose line continuation is missing becomes a key, so only plausible keys are shown.
    return {
      credentials,
      bootstrap,
      unused: keys.filter(key => !this.#used.has(key) && /^(acks|retries|[a-z]+(\.[a-z]+)+)$/.test(key)),
    }
  }

  #get(key: string): string | undefined {
    this.#used.add(key)
    const value = this.#values.get(key)?.trim()
    if (this.#values.has('config.providers') && /\$\{\w+:[^}]*\}/.test(value ?? ''))
      throw new Error(`${key} refers to a config provider, which chronik does not run. Put the value in the file.`)
    return value
  }

  #login(): SaslLogin {
    // GSSAPI is Kafka's default.
    const name = this.#get('sasl.mechanism') ?? this.#get('sasl.mechanisms') ?? 'GSSAPI'
    const mechanism = oneOf('sasl.mechanism', name, SASL_MECHANISMS)
    const jaas = this.#get('sasl.jaas.config')
    const options = jaas ? jaasOptions(jaas) : undefined
    if (options?.get('tokenauth') === 'true') throw new Error('delegation tokens (tokenauth) are not supported.')
    const [username, password] = ['username', 'password'].map(key =>
      jaas ? options?.get(key) : this.#get(`sasl.${key}`),
    )
    if (!username || !password)
      throw new Error(
        'expected sasl.jaas.config=MODULE required username="…" password="…"; with a backslash at the end of each continued line.',
      )
    return {mechanism, username, password}
  }

  #tls(): ClientTls {
    const identification = this.#get('ssl.endpoint.identification.algorithm')
    const tls: ClientTls = {
      ca: this.#store('truststore', trustedIn),
      ...this.#store('keystore', store =>
        identityIn(store, this.#get('ssl.key.password') ?? this.#get('ssl.keystore.password')),
      ),
      anyHost: identification === '' || identification === 'none' || undefined,
    }
    // OpenSSL may still reject a key, for example as too short.
    clientTlsOptions(tls)
    return tls
  }

  #store<T>(name: keyof typeof STORES, extract: (store: KeyStore) => T): T | undefined {
    const sources = STORES[name].flatMap(key => {
      const value = this.#get(key)
      return value ? {key, value, file: key.endsWith('.location') ? this.#locate(value) : undefined} : []
    })
    if (sources.length === 0) return undefined
    const type = this.#get(`ssl.${name}.type`)
    const password = this.#get(`ssl.${name}.password`)
    try {
      const parts = sources.map(({file, value}) => (file ? readFileSync(file) : Buffer.from(value)))
      return extract(readKeyStore(Buffer.concat(parts), password))
    } catch (error) {
      const [{file}] = sources
      const from = file && `-srckeystore ${shellWord(file)}${type ? ` -srcstoretype ${shellWord(type)}` : ''}`
      throw new UsageError(
        `cannot read ${sources.map(source => source.key).join(' and ')}: ${messageOf(error)}`,
        from && error instanceof UnknownStoreFormat
          ? `keytool -importkeystore ${from} -destkeystore ${name}.p12 -deststoretype PKCS12`
          : undefined,
      )
    }
  }

  /** Relative to the working directory, as in Kafka, or else to the properties file. */
  #locate(path: string): string {
    return existsSync(path) ? path : resolve(this.#dir, path)
  }
}

function oneOf<T extends string>(key: string, value: string, supported: readonly T[]): T {
  const found = supported.find(word => word === value.toUpperCase())
  if (found) return found
  throw new Error(`${key} ${/^[\w-]*/.exec(value)?.[0]} is not supported. Use one of ${supported.join(', ')}.`)
}
