import {concat, fromUtf8, toHex, utf8} from '../bytes.ts'
import {crc32} from '../crc32.ts'
import {hmacSha256, sameSecret} from '../hash.ts'
import type {NodeId} from '../ids.ts'
import type {NodeConfig} from './node-config.ts'

/** The first payload byte of a peer's frame that is a probe, in both directions. */
export const PROBE_KIND = 4
const HEADER = 8

/**
 * A probe measures a link end to end, along the path of a peer's messages. It is the first frame on a connection to a
 * node's Raft port, and the sender must know the cluster's secret. The node responds with the nonce and its id, then
 * closes the connection.
 */
export interface ProbeResponse {
  nonce: string
  node: NodeId
  incarnation: string
}

interface ProbeRequest {
  magic: 'chronik-probe'
  nonce: string
  proof: string
}

type Known = Pick<NodeConfig, 'clusterId' | 'secret'>

/** The whole frame, big-endian: u32 length and u32 CRC-32 of the payload, then the payload: kind and JSON. */
export function probeFrame(of: Known, to: NodeId, nonce: string): Uint8Array {
  const question: ProbeRequest = {magic: 'chronik-probe', nonce, proof: proofOf(of, to, nonce)}
  const payload = concat([Uint8Array.of(PROBE_KIND), utf8(JSON.stringify(question))])
  const header = new DataView(new ArrayBuffer(HEADER))
  header.setUint32(0, payload.length)
  header.setUint32(4, crc32(payload))
  return concat([new Uint8Array(header.buffer), payload])
}

/** The nonce of a probe of this node; undefined when it is not one, or the sender does not know the secret. */
export function probeNonce(of: Known, self: NodeId, body: Uint8Array): string | undefined {
  try {
    const {magic, nonce, proof} = JSON.parse(fromUtf8(body)) as ProbeRequest
    if (magic !== 'chronik-probe' || typeof nonce !== 'string' || nonce.length > 64) return undefined
    return sameSecret(String(proof), proofOf(of, self, nonce)) ? nonce : undefined
  } catch {
    return undefined
  }
}

/** The response in the bytes received so far; undefined if it is incomplete. Throws if they are not a response. */
export function probeResponse(bytes: Uint8Array): ProbeResponse | undefined {
  if (bytes.length < HEADER) return undefined
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0)
  if (bytes.length < HEADER + length) return undefined
  return JSON.parse(fromUtf8(bytes.subarray(HEADER + 1, HEADER + length))) as ProbeResponse
}

function proofOf({clusterId, secret}: Known, to: NodeId, nonce: string): string {
  return toHex(hmacSha256(utf8(secret), utf8(JSON.stringify(['probe', clusterId, to, nonce]))))
}
