import {messageOf} from '../../base/errors.ts'
import type {Broker, Committed, KeyChange, Rejected, WatchClient, WatchRequest} from '../api.ts'
import {changeOf, decode, encode, type KeyValue, keysUnder, rejection} from './gateway.ts'
import {asUser, call} from './http.ts'
import {disableAuthentication, enableAuthentication, setPermission} from './permissions.ts'
import {ROOT} from './tokens.ts'
import {WatchStream} from './watch-stream.ts'

interface Response {
  header: {revision: string}
}

/** A year. */
const LEASE_SECONDS = 31_536_000
/** Each node decides these when it applies a request, before it changes anything. */
const REFUSALS = /required revision (has been compacted|is a future revision)|permission denied|lease not found/

export function connectWatch([node]: readonly Broker[]): WatchClient {
  let current: {name: string; stream: WatchStream} | undefined
  const closeStream = (): void => {
    current?.stream.close()
    current = undefined
  }
  const streamFor = async (request: WatchRequest, signal: AbortSignal): Promise<WatchStream> => {
    const name = request.stream ?? request.watcher
    if (current?.name === name && !current.stream.isEmpty) return current.stream
    return asUser(node, ROOT, signal, async token => {
      closeStream()
      signal.throwIfAborted()
      const stream = new WatchStream(node, request, token)
      current = {name, stream}
      await stream.opened
      return stream
    })
  }
  const send = (method: string, body: object, signal: AbortSignal, user?: string): Promise<Committed> =>
    call<Response>(node, method, body, signal, user).then(({header}) => ({revision: Number(header.revision)}))
  return {
    write({bucket, change, lease, asUser: isUser}, {signal}) {
      const method = change.value === null ? 'kv/deleterange' : 'kv/put'
      return send(method, {...bodyOf(change), lease}, signal, isUser ? bucket : ROOT).catch(refusal)
    },
    transact({changes, readAt}, {signal}) {
      const reads = readAt === undefined ? [] : [{request_range: {key: encode(changes[0].key), revision: readAt}}]
      const writes = changes.map(one => ({[one.value === null ? 'request_delete_range' : 'request_put']: bodyOf(one)}))
      return send('kv/txn', {success: [...reads, ...writes]}, signal).catch(refusal)
    },
    deleteRange: ({prefix}, {signal}) => send('kv/deleterange', keysUnder(prefix), signal).catch(rejection),
    grantLease: (_, {signal}) =>
      call<{ID: string}>(node, 'lease/grant', {TTL: LEASE_SECONDS}, signal).then(({ID}) => ({lease: ID}), rejection),
    revokeLease: ({lease}, {signal}) =>
      send('lease/revoke', {ID: lease}, signal).catch((error: unknown) =>
        messageOf(error).includes('requested lease not found') ? {} : rejection(error),
      ),
    watch: async (request, {signal}) => (await streamFor(request, signal)).take(request),
    read: ({prefix, at}, {signal}) =>
      call<Response & {kvs?: KeyValue[]}>(
        node,
        'kv/range',
        {...keysUnder(prefix), revision: at, serializable: true},
        signal,
      ).then(
        ({header, kvs = []}) => ({
          revision: at ?? Number(header.revision),
          entries: kvs.map(kv => changeOf(decode(kv.key), decode(kv.value))),
        }),
        refusal,
      ),
    // `physical` waits until the revisions are gone from the database, so that a defragmentation frees their pages.
    compact: ({revision}, {signal}) =>
      call(node, 'kv/compaction', {revision, physical: revision % 2 === 0}, signal).then(() => undefined, refusal),
    defragment: (_, {signal}) => call(node, 'maintenance/defragment', {}, signal).then(() => undefined, rejection),
    setAuthentication: ({bucket, isOn}, {signal}) =>
      isOn ? enableAuthentication(node, bucket, signal) : disableAuthentication(node, signal),
    setPermission: (request, {signal}) => setPermission(node, request, signal).catch(rejection),
    close: closeStream,
  }
}

function bodyOf({key, value, bytes}: KeyChange): object {
  return {key: encode(key), ...(value !== null && {value: encode(value.padEnd(bytes))})}
}

function refusal(error: unknown): Rejected {
  return REFUSALS.test(messageOf(error)) ? {rejected: messageOf(error)} : rejection(error)
}
