import type {Address} from '../api.ts'

type Endpoint = Pick<Address, 'host' | 'port'>

/** Returns the body of a successful response. */
export async function request({host, port}: Endpoint, path: string, init: RequestInit): Promise<string> {
  const response = await fetch(`http://${host}:${port}${path}`, {...init, redirect: 'error'}).catch(error => {
    throw error.cause ?? error
  })
  const text = await response.text()
  if (!response.ok) throw new Error(/"message": ?"(.*?)"/.exec(text)?.[1] ?? `${path}: HTTP ${response.status}`)
  return text
}

/** Calls a gRPC method through etcd's JSON gateway, which omits fields that have their default value. */
export async function call<Response>(
  at: Endpoint,
  method: string,
  body: object,
  signal: AbortSignal,
): Promise<Response> {
  return JSON.parse(await request(at, `/v3/${method}`, {method: 'POST', body: JSON.stringify(body), signal}))
}
