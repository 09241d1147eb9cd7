import {readFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import {afterEach, describe, expect, it} from 'vitest'
import {clientPorts} from '../../src/base/io/node/client-ports.ts'
import {MalformedResponses} from '../../src/lab/malformed-responses.ts'
import {KafkaClients} from '../../src/workloads/clients/kafkajs.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {fakeBroker} from '../helpers/fake-broker.ts'

interface Answer {
  key: number
  version: number
  response: string
}

const WIRE = join(projectRoot, 'test/fixtures/chronik-server/wire/v2.5.0.json')
/** Where the recorded server listened, as it stands in its answers. */
const PORT = (48_092).toString(16).padStart(8, '0')
let server: net.Server | undefined
afterEach(() => server?.close())

/** A server that answers with the bytes of a real chronik-server 2.5.0, whichever node it was. */
function recorded(): Promise<number> {
  const responses = JSON.parse(readFileSync(WIRE, 'utf8')) as Answer[]
  let own = ''
  const made = net.createServer(socket => {
    socket.on('error', () => undefined)
    socket.on('data', request => {
      const key = request.readInt16BE(4)
      const version = request.readInt16BE(6)
      // Versions 5 and 6 of Metadata have the same fields.
      const found = responses.find(a => a.key === key && a.version === (key === 3 && version === 6 ? 5 : version))
      if (!found) {
        socket.destroy()
        return
      }
      const response = Buffer.from(found.response.replaceAll(PORT, own), 'hex')
      request.copy(response, 0, 8, 12)
      const size = Buffer.alloc(4)
      size.writeInt32BE(response.length)
      socket.write(Buffer.concat([size, response]))
    })
  })
  server = made
  return new Promise(resolve =>
    made.listen(0, '127.0.0.1', () => {
      const {port} = made.address() as net.AddressInfo
      own = port.toString(16).padStart(8, '0')
      void resolve(port)
    }),
  )
}

describe('malformed answers', () => {
  const findingsAt = async (port: number): Promise<string[]> => {
    const malformed = new MalformedResponses()
    await malformed.tryApiVersions(clientPorts({}), {host: '127.0.0.1', port})
    return malformed.findings
  }

  it('those of 2.5.0 are named, and its sound ones are not', async () => {
    const findings = await findingsAt(await recorded())
    expect(findings.map(text => /ApiVersions v(\d)/.exec(text)?.[1])).toEqual(['1', '2', '4'])
    expect(findings).toMatchInlineSnapshot(`
      [
        "Malformed response: ApiVersions v1 reads as 0 APIs, v0 as 60.",
        "Malformed response: ApiVersions v2 reads as 0 APIs, v0 as 60.",
        "Malformed response: ApiVersions v4 cannot be read (byte 7: null where an array must be).",
      ]
    `)
  })

  it('a sound broker has none', async () => {
    const broker = await fakeBroker({})
    expect(await findingsAt(broker.at.port).finally(broker.close)).toEqual([])
  })
})

describe('kafkajs and a broker that has the fields of ApiVersions v1 and v2 in another order', () => {
  it('they agree on versions, and the metadata is read', async () => {
    const port = await recorded()
    const clients = new KafkaClients(() => [`127.0.0.1:${port}`])
    const admin = await clients.admin('test')
    const {brokers} = await admin.describeCluster()
    expect(brokers.length).toBeGreaterThan(0)
    await clients.closeAll()
  })
})
