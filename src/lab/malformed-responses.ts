import type {Address} from '../base/io/ports.ts'
import type {Operation} from '../checks/evidence.ts'
import {type ClientPorts, KafkaConnection, NoResponse} from '../protocol/client/connection.ts'
import {API_VERSIONS, CLIENT_SOFTWARE} from '../protocol/client/versions.ts'
import {type Support, supportOf} from '../workloads/support.ts'

const RESPONSE_TIMEOUT_MS = 5_000
/** The newest version of ApiVersions whose request says nothing of the cluster. */
const VERSION_MAX = 4
/** What Node.js throws when a client library reads past the end of a response. */
const TRUNCATED: ReadonlySet<unknown> = new Set(['ERR_OUT_OF_RANGE', 'ERR_BUFFER_OUT_OF_BOUNDS'])
const KEPT_MAX = 20

/**
 * Responses that violate Kafka's protocol. The lab's clients work around them, but other clients
 * may not, so the report lists them. They are not verdicts, because they lose no data.
 */
export class MalformedResponses {
  readonly #seen = new Set<string>()

  /** A sentence for each kind, in the order in which they were seen. */
  get findings(): string[] {
    return [...this.#seen].map(what => `Malformed response: ${what}.`)
  }

  readonly add = (what: string): void => {
    if (this.#seen.size < KEPT_MAX) this.#seen.add(what)
  }

  /** Adds the responses that a client library could not decode. */
  addFrom(history: readonly Operation[]): void {
    for (const o of history) if (TRUNCATED.has(o.error)) this.add(`the response to a ${o.do} operation is truncated`)
  }

  /**
   * Returns what the broker supports, or undefined if it does not respond. Clients differ in their version of
   * ApiVersions, so all versions that the broker offers must agree.
   */
  async tryApiVersions(ports: ClientPorts, broker: Address): Promise<Support | undefined> {
    const connection = new KafkaConnection({...ports, negotiation: {malformed: this.add}}, broker, 'chronik-verify')
    const known = await connection.versions(RESPONSE_TIMEOUT_MS).catch(ignoreNoResponse)
    const last = Math.min(VERSION_MAX, known?.get(API_VERSIONS.key)?.[1] ?? 0)
    const trusted = connection.needsFlexibleHandshake ? 3 : 0
    for (let version = trusted === 0 ? 1 : 0; known && version <= last; version++) {
      const response = await connection
        .ask({...API_VERSIONS, version}, CLIENT_SOFTWARE, RESPONSE_TIMEOUT_MS)
        .catch(ignoreNoResponse)
      if (response?.errorCode === 0 && response.apiKeys.length !== known.size)
        this.add(`ApiVersions v${version} reads as ${response.apiKeys.length} APIs, v${trusted} as ${known.size}`)
    }
    connection.close()
    return known && supportOf(known, connection.needsFlexibleHandshake)
  }
}

function ignoreNoResponse(error: unknown): undefined {
  if (error instanceof NoResponse) return undefined
  throw error
}
