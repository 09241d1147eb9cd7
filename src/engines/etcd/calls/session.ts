// A client of etcd's JSON gateway that logs in when it has to. Scripts contain a copy: see `sourceOfModule`.
import type Http from 'node:http'

// biome-ignore lint/suspicious/noExplicitAny: the installed release defines the messages
export type Body = Record<string, any>

export interface Session {
  http: typeof Http
  host: string
  port: number
  agent: Http.Agent
  /** Of the user root. */
  token?: string
  /** The server compacts its history within seconds of each write. */
  compactsItself: boolean
  /** The events that were last read, which all scopes share. */
  watched?: {range: string; events: Promise<Body[]>}
}

export interface RequestOptions {
  signal?: AbortSignal
  token?: string
}

export function openSession(http: typeof Http, host: string, port: number, compactsItself: boolean): Session {
  return {http, host, port, agent: new http.Agent({keepAlive: true}), compactsItself}
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64')
}

export function passwords(): string[] {
  return ['first', 'second']
}

/** Yields each message of the response. A refusal is `{refused}`; an unknown outcome throws. */
export async function* responses(
  {http, host, port, agent}: Session,
  path: string,
  body: Body,
  {signal, token}: RequestOptions,
): AsyncGenerator<Body> {
  const headers = token ? {authorization: token} : {}
  const response = await new Promise<Http.IncomingMessage>((resolve, reject) =>
    http
      .request({host, port, agent, signal, headers, method: 'POST', path: `/v3/${path}`}, resolve)
      .on('error', reject)
      .end(JSON.stringify(body)),
  )
  // etcd's own refusals with this status are JSON.
  if (response.statusCode === 404 && !/json/.test(`${response.headers['content-type']}`)) {
    response.resume()
    yield {refused: 'this release does not serve it', isUnknownPath: true}
    return
  }
  let rest = ''
  for await (const chunk of response.setEncoding('utf8')) {
    const lines = chunk.split('\n')
    lines[0] = rest + lines[0]
    rest = lines.pop()
    for (const line of lines) if (line) yield messageIn(line)
  }
  if (rest) yield messageIn(rest)
}

export function messageIn(line: string): Body {
  const parsed = JSON.parse(line)
  const status = typeof parsed.error === 'object' ? parsed.error : parsed
  const code = status.code ?? status.grpc_code
  return code === undefined ? (parsed.result ?? parsed) : refusal(code, status.message)
}

/** Throws if the outcome is unknown: for gRPC's Canceled, DeadlineExceeded and Unavailable. */
export function refusal(code: number, message: string): Body {
  if ([1, 4, 14].includes(code) || /timed out|deadline exceeded/.test(message)) throw new Error(message)
  return {refused: message}
}

/** Calls HashKV with gRPC, because the gateway has no path for it before etcd 3.5.10. */
export async function hashKv({host, port}: Session, {signal, token}: RequestOptions): Promise<Body> {
  const connection = process.getBuiltinModule('node:http2').connect(`http://${host}:${port}`)
  // The stream reports the same error.
  connection.on('error', () => undefined)
  try {
    const method = {':method': 'POST', ':path': '/etcdserverpb.Maintenance/HashKV'}
    const headers = {...method, 'content-type': 'application/grpc', te: 'trailers', ...(token && {token})}
    const status: Body = {}
    const note = (received: Body): void => void Object.assign(status, received)
    const stream = connection.request(headers, {signal}).on('response', note).on('trailers', note)
    // Each message begins with a flag and its length. The request is empty.
    const message = Buffer.concat(await stream.end(Buffer.alloc(5)).toArray()).subarray(5)
    const code = Number(status['grpc-status'] ?? 14)
    if (code !== 0) return refusal(code, decodeURIComponent(status['grpc-message'] ?? 'HashKV has no response'))
    const {1: header, 2: hash, 3: compacted} = protobufFields(message)
    return {header: {revision: protobufFields(header)[3]}, hash, compact_revision: compacted}
  } finally {
    connection.destroy()
  }
}

/** The fields of a message that has only integers and messages, by their numbers. */
export function protobufFields(bytes: Buffer): Body {
  let at = 0
  const integer = (): number => {
    let value = 0n
    for (let shift = 0n, more = true; more; shift += 7n) {
      more = bytes[at] > 0x7f
      value |= BigInt(bytes[at++] & 0x7f) << shift
    }
    return Number(BigInt.asIntN(64, value))
  }
  const fields: Body = {}
  while (at < bytes.length) {
    const [tag, value] = [integer(), integer()]
    const hasLength = (tag & 7) === 2
    fields[tag >> 3] = hasLength ? bytes.subarray(at, at + value) : value
    if (hasLength) at += value
  }
  return fields
}

export async function post(session: Session, path: string, body: Body, options: RequestOptions): Promise<Body> {
  if (path === 'HashKV') return hashKv(session, options)
  let last: Body | undefined
  for await (const message of responses(session, path, body, options)) last = message
  if (!last) throw new Error(`${path} has an empty response`)
  return last
}

/** Sends a request as root, or as `user` if that user can log in. */
export async function send(
  session: Session,
  path: string,
  body: Body,
  {signal, user}: {signal?: AbortSignal; user?: string} = {},
): Promise<Body> {
  const token = user && (await logIn(session, user, signal)).token
  for (;;) {
    const response = await post(session, path, body, {signal, token: token || session.token})
    // Another scope has changed a user or role since the request was admitted.
    if (/revision of auth store is old/.test(response.refused)) continue
    if (token || !/user name is empty|invalid auth token/.test(response.refused) || path === 'auth/authenticate')
      return response
    const root = await logIn(session, 'root', signal)
    if (!root.token) return response
    session.token = root.token
  }
}

/** Tries each password. */
export async function logIn(
  session: Session,
  name: string,
  signal?: AbortSignal,
): Promise<{password?: string; token?: string}> {
  for (const password of passwords()) {
    const {token} = await post(session, 'auth/authenticate', {name, password}, {signal})
    if (token) return {password, token}
  }
  return {}
}

/** As `send`, but a refusal throws. */
export async function read(session: Session, path: string, body: Body, signal?: AbortSignal): Promise<Body> {
  const response = await send(session, path, body, {signal})
  if (response.refused) throw new Error(`${path}: ${response.refused}`)
  return response
}

/** Sends a generated request, and adds the revision of a write to `revisions`. */
export async function make(
  session: Session,
  revisions: string[],
  path: string,
  body: Body,
  options: {signal?: AbortSignal; user?: string} = {},
): Promise<Body> {
  const response = await send(session, path, body, options)
  const revision = response.header?.revision
  if (/^kv\/(put|deleterange|txn)|revoke$/.test(path) && revision && revision !== revisions.at(-1))
    revisions.push(revision)
  return response
}

/** The revision of a scope's last write but `back`. */
export function revisionOf(revisions: readonly string[], back: number): string {
  return revisions[Math.max(0, revisions.length - 1 - back)] ?? '1'
}

/** The id of a member, by the order of names. */
export async function memberId(session: Session, index: number): Promise<string> {
  const {members} = await read(session, 'cluster/member/list', {})
  members.sort((a: Body, b: Body) => (a.name < b.name ? -1 : 1))
  return members[index % members.length].ID
}

/**
 * All that the API shows of a scope. It is in this module because it uses the client. No request here may commit the
 * database, or a start would have nothing to replay. `Hash` and `RoleList` do (GetAllRoles in schema/auth_roles.go).
 */
export async function readState(
  session: Session,
  scope: {
    name: string
    ownsServer: boolean
    leases: readonly string[]
    keys: readonly string[]
    roles: readonly string[]
  },
  revisions: readonly string[],
  signal?: AbortSignal,
): Promise<Body> {
  const get = (path: string, body: Body = {}): Promise<Body> => read(session, path, body, signal)
  const range = {key: base64(`${scope.name}/`), range_end: base64(`${scope.name}0`)}
  // This read is linearizable, so the node has applied every earlier write when the others begin.
  const current = await get('kv/range', range)
  const store = await compactedStore(session, signal)
  const state: Body = {keys: byKey(current.kvs), history: {}, events: {}, leases: {}, users: {}, roles: {}}

  const kept = revisions.filter(one => Number(one) >= store.compacted && Number(one) <= store.revision)
  const success = kept.map(revision => ({request_range: {...range, revision, serializable: true}}))
  const {responses: ranges} = kept.length > 0 ? await get('kv/txn', {success}) : {responses: []}
  // Revisions are named by their order, which is the same on another server.
  for (const [index, revision] of revisions.entries()) {
    const absence = Number(revision) < store.compacted ? 'compacted' : 'a future revision'
    state.history[index] = kept.includes(revision) ? byKey(ranges[kept.indexOf(revision)].response_range.kvs) : absence
  }
  for (const {type = 'PUT', kv} of await allEvents(session, store, signal)) {
    const [[key, entry]] = Object.entries(byKey([kv]))
    if (key.startsWith(`${scope.name}/`)) state.events[`${kv.mod_revision} ${key}`] = {type, ...entry}
  }

  const listed = ((await get('lease/leases')).leases ?? []).map((lease: Body) => lease.ID)
  for (const ID of scope.leases.filter(id => listed.includes(id))) {
    const {header: _, keys = [], ...lease} = await get('lease/timetolive', {ID, keys: true})
    state.leases[ID] = {...lease, keys: keys.map(printable).sort()}
  }

  // etcd 3.4 has no AuthStatus.
  const {header: _, isUnknownPath, ...status} = await send(session, 'auth/status', {}, {signal})
  const auth = isUnknownPath ? {enabled: (await logIn(session, 'root', signal)).token !== undefined} : status
  const isOwn = (name: string): boolean => name.startsWith(scope.name) || (scope.ownsServer && name === 'root')
  for (const role of [...scope.roles, 'root'].filter(isOwn)) {
    const {perm = [], refused} = await send(session, 'auth/role/get', {role}, {signal})
    if (/role name not found/.test(refused)) continue
    if (refused) throw new Error(`auth/role/get: ${refused}`)
    const lineOf = (one: Body): string => `${one.permType ?? 'READ'} ${printable(one.key)} ${printable(one.range_end)}`
    state.roles[role] = perm.map(lineOf).sort()
  }
  for (const name of ((await get('auth/user/list')).users ?? []).filter(isOwn)) {
    const {roles = []} = await get('auth/user/get', {name})
    state.users[name] = {roles, ...(auth.enabled && (await accessOf(session, name, scope.keys, signal)))}
  }

  if (scope.ownsServer) {
    const {alarms = []} = await get('maintenance/alarm', {action: 'GET'})
    const {members} = await get('cluster/member/list')
    state.server = {
      ...store,
      auth,
      cluster: current.header.cluster_id,
      alarms: alarms.map((one: Body) => `${one.alarm} ${one.memberID ?? 0}`).sort(),
      members: Object.fromEntries(members.map((member: Body) => [member.name, member])),
    }
  }
  return state
}

/** Waits for an automatic compaction that is due. */
export async function compactedStore(
  session: Session,
  signal?: AbortSignal,
): Promise<{revision: number; compacted: number; hash: number}> {
  for (;;) {
    const {header, compact_revision, hash} = await read(session, 'HashKV', {}, signal)
    const revision = Number(header.revision)
    const compacted = Math.max(0, Number(compact_revision ?? 0))
    if (!session.compactsItself || compacted === revision) return {revision, compacted, hash}
    await new Promise(resolve => setTimeout(resolve, 250))
  }
}

/** Watches all keys, because only then does the last event have a revision that is known beforehand. */
export function allEvents(
  session: Session,
  {revision, compacted, hash}: {revision: number; compacted: number; hash: number},
  signal?: AbortSignal,
): Promise<Body[]> {
  const watch = async (): Promise<Body[]> => {
    const events: Body[] = []
    if (revision <= Math.max(compacted, 1)) return events
    const body = {create_request: {key: 'AA==', range_end: 'AA==', start_revision: Math.max(compacted, 1)}}
    for await (const message of responses(session, 'watch', body, {signal, token: session.token})) {
      if (message.refused || message.canceled) break
      events.push(...(message.events ?? []))
      if (Number(events.at(-1)?.kv.mod_revision) >= revision) return events
    }
    throw new Error(`a watch from revision ${compacted} has ended before revision ${revision}`)
  }
  const range = `${compacted} ${revision} ${hash}`
  if (session.watched?.range !== range) {
    session.watched = {range, events: watch()}
    session.watched.events.catch(() => {
      session.watched = undefined
    })
  }
  return session.watched.events
}

/** The password with which a user logs in, and the keys that it may read. */
export async function accessOf(
  session: Session,
  name: string,
  keys: readonly string[],
  signal?: AbortSignal,
): Promise<Body> {
  const {password = null, token} = await logIn(session, name, signal)
  const reads: string[] = []
  for (const key of token ? keys : []) {
    const {refused} = await post(session, 'kv/range', {key: base64(key), serializable: true}, {signal, token})
    if (!refused) reads.push(key)
    else if (!/permission denied/.test(refused)) throw new Error(refused)
  }
  return {password, reads}
}

export function byKey(kvs: Body[] = []): Record<string, Body> {
  return Object.fromEntries(kvs.map(({key, value, ...rest}) => [printable(key), {...rest, value: printable(value)}]))
}

/** Decodes Base64, and shortens each long run of one character without losing its length. */
export function printable(encoded = ''): string {
  const text = Buffer.from(encoded, 'base64').toString('latin1')
  return text.replace(/x{20,}/g, run => `x*${run.length}`)
}
