import net from 'node:net'
import {
  type ApiName,
  decodeAnswer,
  framed,
  type RequestOf,
  type ResponseOf,
  requestFrame,
} from '../helpers/kafka-apis.ts'

/** Asks once, over its own connection or one that is given; undefined when the connection ends instead. */
export function ask<N extends ApiName>(
  at: number | net.Socket,
  name: N,
  body: RequestOf<N>,
  version: number,
): Promise<ResponseOf<N> | undefined> {
  const socket = typeof at === 'number' ? net.connect(at, '127.0.0.1') : at
  return new Promise(resolve => {
    const pieces: Buffer[] = []
    const end = (response?: ResponseOf<N>): void => {
      socket.removeAllListeners('data')
      if (typeof at === 'number') socket.destroy()
      void resolve(response)
    }
    socket.on('error', () => end())
    socket.on('close', () => end())
    socket.on('data', piece => {
      pieces.push(piece)
      const all = Buffer.concat(pieces)
      if (all.length >= 4 && all.length >= 4 + all.readInt32BE(0))
        end(decodeAnswer(name, version, all.subarray(4)).body)
    })
    socket.write(framed(requestFrame(name, version, body)))
  })
}
