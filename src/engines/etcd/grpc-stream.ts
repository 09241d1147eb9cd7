// A bidirectional gRPC call on its own connection. The JSON gateway has neither that nor flow control.
import http2, {type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders} from 'node:http2'
import type {Endpoint} from './http.ts'

/** Each message begins with a flag for compression, and its length. */
const PREFIX_BYTES = 5

interface GrpcOptions {
  token?: string
  /** How much the server may send that has not been read. */
  windowBytes: number
  onMessage(message: Buffer): void
  /** May be called more than once. */
  onEnd(error: unknown): void
}

export class GrpcStream {
  readonly #session: ClientHttp2Session
  readonly #stream: ClientHttp2Stream
  #rest: Buffer = Buffer.alloc(0)

  constructor({host, port}: Endpoint, path: string, {token, windowBytes, onMessage, onEnd}: GrpcOptions) {
    const authority = `${host.includes(':') ? `[${host}]` : host}:${port}`
    this.#session = http2
      .connect(`http://${authority}`, {settings: {initialWindowSize: windowBytes}})
      .on('error', onEnd)
    const headers = {':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers'}
    let status = 'the stream has ended'
    const noteStatus = (received: IncomingHttpHeaders): void => {
      status = `${received['grpc-message'] ?? status}`
    }
    this.#stream = this.#session
      .request({...headers, ...(token && {token})})
      .on('response', noteStatus)
      .on('trailers', noteStatus)
      .on('error', error => onEnd(error.cause ?? error))
      .on('end', () => onEnd(new Error(status)))
      .on('close', () => onEnd(new Error(status)))
      .on('data', (chunk: Buffer) => {
        try {
          this.#split(chunk, onMessage)
        } catch (error) {
          onEnd(error)
          this.close()
        }
      })
  }

  send(message: Uint8Array): void {
    const prefix = Buffer.alloc(PREFIX_BYTES)
    prefix.writeUInt32BE(message.length, 1)
    if (this.#stream.writable) this.#stream.write(Buffer.concat([prefix, message]))
  }

  pause(): void {
    this.#stream.pause()
  }

  resume(): void {
    this.#stream.resume()
  }

  close(): void {
    this.#session.destroy()
  }

  #split(chunk: Buffer, onMessage: GrpcOptions['onMessage']): void {
    this.#rest = Buffer.concat([this.#rest, chunk])
    while (this.#rest.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + this.#rest.readUInt32BE(1)
      if (this.#rest.length < end) return
      onMessage(this.#rest.subarray(PREFIX_BYTES, end))
      this.#rest = this.#rest.subarray(end)
    }
  }
}
