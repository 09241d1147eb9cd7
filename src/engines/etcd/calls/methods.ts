// One generated call for each method of etcd's API.
import type {Call, CallContext, CallResult, Scope} from '../../api.ts'
import {requestOf, schemaOf, USERS} from './arguments.ts'
import type {Api, Method} from './descriptor.ts'
import {type Body, make, memberId, passwords, type Session} from './session.ts'

/** The methods that are not generated, and why. */
const LEFT_OUT: ReadonlyArray<[methods: RegExp, why: string]> = [
  [/^Member(Add|Remove|Update|Promote)$/, 'it can stop a member, or leave the cluster without a quorum'],
  [/^Downgrade$/, 'the members then change their versions by themselves'],
  [/^Watch$/, 'it does not end; the state reader watches'],
]

const READS = /Range$|List$|Get$|Status$|Leases$|TimeToLive$|Hash|Snapshot|Authenticate/
/** These leave their writes in the open transaction of the database. Any other method may commit it. */
const NO_COMMIT = /^(Put|Txn|Range|DeleteRange|Lease(Grant|KeepAlive|TimeToLive|Leases))$/
/** These are server-wide, but every client has to expect them. */
const HARMLESS = /^(Compact|Defragment|Hash|HashKV|Snapshot)$/
const WEIGHTS: Record<string, number> = {Put: 6, Txn: 4, DeleteRange: 2, Compact: 4, AuthEnable: 4, Defragment: 2}
const NEEDS: ReadonlyArray<[RegExp, string]> = [
  [/^(DeleteRange|Compact)$/, 'Put'],
  [/^(Put|Lease(?!Grant).*)$/, 'LeaseGrant'],
  [/^UserGrantRole$/, 'RoleGrantPermission'],
  [/^UserRevokeRole$/, 'UserGrantRole'],
  [/^RoleRevokePermission$/, 'RoleGrantPermission'],
  [/^Role(?!Add)/, 'RoleAdd'],
  [/^(User(?!Add)|RoleAdd)/, 'UserAdd'],
  [/^AuthEnable$/, 'AddRoot'],
  [/^AuthDisable$/, 'AuthEnable'],
]

/** etcd enables authentication only if this user exists. */
const ADD_ROOT: Call<Session> = {
  name: 'AddRoot',
  weight: 0,
  serverWide: true,
  checkpoints: true,
  async make(session, _, context) {
    const requests = {
      // Without `options`, releases before 3.4.4 do not store the password (etcd 11414).
      'auth/user/add': {name: 'root', password: passwords()[0], options: {}},
      'auth/role/add': {name: 'root'},
      'auth/user/grant': {user: 'root', role: 'root'},
    }
    for (const [path, body] of Object.entries(requests)) {
      context.record(`await call('${path}', ${JSON.stringify(body)})`)
      await make(session, [], path, body, context)
    }
  },
}

export function callsOf(api: Api): Array<Call<Session>> {
  const methods = api.methods.filter(({name, path}) => path && !LEFT_OUT.some(([names]) => names.test(name)))
  return [...methods.map(method => callOf(api, method)), ADD_ROOT]
}

function callOf(api: Api, method: Method): Call<Session> {
  const {service, name, request} = method
  const schema = schemaOf(api, request)
  // etcd checks a user's permissions when it applies an entry, and so again when it replays the WAL.
  const asUser = /^(KV|Lease)$/.test(service) && {asUser: {enum: USERS, probability: 0.15}}
  return {
    name,
    arguments: asUser ? {...schema, properties: {...schema.properties, ...asUser}} : schema,
    weight: WEIGHTS[name] ?? (READS.test(name) ? 0.1 : 1),
    needs: NEEDS.find(([names]) => names.test(name))?.[1],
    serverWide: !/^(KV|Lease|Auth)$/.test(service) || /^(Compact|AuthEnable|AuthDisable)$/.test(name),
    disturbsOthers: HARMLESS.test(name) ? false : undefined,
    checkpoints: !NO_COMMIT.test(name),
    nodes: name === 'MoveLeader' ? 3 : undefined,
    make: (session, args, context) => makeCall(api, method, session, args, context),
  }
}

async function makeCall(
  api: Api,
  {path = '', request}: Method,
  session: Session,
  args: Body,
  context: CallContext,
): Promise<CallResult> {
  const revisions = revisionsOf(context)
  const references = {scope: context.name, revisions, memberId: (index: number) => memberId(session, index)}
  const {value, source} = await requestOf(api, request, args, references)
  const user: string | undefined = args.asUser
  context.record(`await call('${path}', ${source}${user ? `, {user: '${user}'}` : ''})`)
  const {refused} = await make(session, revisions, path, value as Body, {signal: context.signal, user})
  return refused ? {refused} : undefined
}

/** The revisions of the scope's writes. */
export function revisionsOf({memory}: Scope): string[] {
  if (!memory.has('revisions')) memory.set('revisions', [])
  return memory.get('revisions') as string[]
}
