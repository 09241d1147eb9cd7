import {type ClientPorts, KafkaConnection, Unanswered} from '../../client/connection.ts'
import {API_VERSIONS} from '../../client/versions.ts'
import type {Address} from '../../io/ports.ts'

const ANSWER_MS = 5_000
/** The newest version of ApiVersions whose request says nothing of the cluster. */
const VERSION_MAX = 4
const SOFTWARE = {clientSoftwareName: 'chronik', clientSoftwareVersion: '1'}
const KEPT_MAX = 20

/**
 * Answers of somebody else's broker that do not keep to Kafka's protocol. The lab's clients work around them, but other
 * clients may not, so the report names them. They are no verdict: nothing was lost by them.
 */
export class MalformedAnswers {
  readonly #seen = new Set<string>()

  /** A sentence for each kind, in the order in which they were seen. */
  get findings(): string[] {
    return [...this.#seen].map(what => `Malformed response: ${what}.`)
  }

  readonly add = (what: string): void => {
    if (this.#seen.size < KEPT_MAX) this.#seen.add(what)
  }

  /** Every client begins with ApiVersions, each in its own version: all that the broker offers have to agree. */
  async tryApiVersions(ports: ClientPorts, broker: Address): Promise<void> {
    const connection = new KafkaConnection({...ports, foreign: {malformed: this.add}}, broker, 'chronik-verify')
    const known = await connection.versions(ANSWER_MS).catch(unanswered)
    const last = Math.min(VERSION_MAX, known?.get(API_VERSIONS.key)?.[1] ?? 0)
    for (let version = 1; known && version <= last; version++) {
      const answer = await connection.ask({...API_VERSIONS, version}, SOFTWARE, ANSWER_MS).catch(unanswered)
      if (answer?.errorCode === 0 && answer.apiKeys.length !== known.size)
        this.add(`ApiVersions v${version} reads as ${answer.apiKeys.length} APIs, v0 as ${known.size}`)
    }
    connection.close()
  }
}

function unanswered(error: unknown): undefined {
  if (error instanceof Unanswered) return undefined
  throw error
}
