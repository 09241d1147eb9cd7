import http, {type IncomingMessage} from 'node:http'
import {text} from 'node:stream/consumers'
import type {Address} from '../api.ts'
import {PASSWORD, ROOT, withToken} from './tokens.ts'

export type Endpoint = Pick<Address, 'host' | 'port'>

/** Sends GET, or POST if there is a body. Returns the body of a successful response. */
export async function request(
  {host, port}: Endpoint,
  path: string,
  signal: AbortSignal,
  body?: string,
  token?: string,
): Promise<string> {
  const headers = token ? {authorization: token} : {}
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    http
      .request({host, port, path, signal, headers, method: body ? 'POST' : 'GET'}, resolve)
      .on('error', reject)
      .end(body),
  )
  const content = await text(response)
  if (response.statusCode === 200) return content
  throw new Error(/"message": *"(.*?)"/.exec(content)?.[1] ?? `${path}: HTTP ${response.statusCode}`)
}

/** Calls a gRPC method through etcd's JSON gateway, which omits fields that have their default value. */
export function call<Response>(
  at: Endpoint,
  method: string,
  body: object,
  signal: AbortSignal,
  user = ROOT,
): Promise<Response> {
  return asUser(at, user, signal, async token =>
    JSON.parse(await request(at, `/v3/${method}`, signal, JSON.stringify(body), token)),
  )
}

/** Runs `send`, and logs in first if the node demands that. */
export function asUser<T>(
  at: Endpoint,
  name: string,
  signal: AbortSignal,
  send: (token?: string) => Promise<T>,
): Promise<T> {
  const logIn = async (): Promise<string> =>
    JSON.parse(await request(at, '/v3/auth/authenticate', signal, JSON.stringify({name, password: PASSWORD}))).token
  return withToken(`${name}@${at.host}:${at.port}`, signal, logIn, send)
}
