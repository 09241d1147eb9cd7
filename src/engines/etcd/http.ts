import http, {type IncomingMessage} from 'node:http'
import {text} from 'node:stream/consumers'
import type {Address} from '../api.ts'

type Endpoint = Pick<Address, 'host' | 'port'>

/** Sends GET, or POST if there is a body. Returns the body of a successful response. */
export async function request(at: Endpoint, path: string, signal: AbortSignal, body?: string): Promise<string> {
  return text(await open(at, path, signal, body))
}

/** As `request`, but returns the response as a stream. */
export async function open(
  {host, port}: Endpoint,
  path: string,
  signal: AbortSignal,
  body?: string,
): Promise<IncomingMessage> {
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    http
      .request({host, port, path, signal, method: body ? 'POST' : 'GET'}, resolve)
      .on('error', reject)
      .end(body),
  )
  if (response.statusCode === 200) return response
  throw new Error(/"message": *"(.*?)"/.exec(await text(response))?.[1] ?? `${path}: HTTP ${response.statusCode}`)
}

/** Calls a gRPC method through etcd's JSON gateway, which omits fields that have their default value. */
export async function call<Response>(
  at: Endpoint,
  method: string,
  body: object,
  signal: AbortSignal,
): Promise<Response> {
  return JSON.parse(await request(at, `/v3/${method}`, signal, JSON.stringify(body)))
}
