// The users and roles of the `watch` workload. The user and the role of a bucket have its name.
import {messageOf} from '../../base/errors.ts'
import {encode} from './gateway.ts'
import {call, type Endpoint} from './http.ts'
import {forgetTokens, PASSWORD, ROOT} from './tokens.ts'

export async function enableAuthentication(node: Endpoint, bucket: string, signal: AbortSignal): Promise<void> {
  forgetTokens()
  for (const name of [ROOT, bucket]) {
    await call(node, 'auth/user/add', {name, password: PASSWORD}, signal).catch(ignoring('already exists'))
    await call(node, 'auth/role/add', {name}, signal).catch(ignoring('already exists'))
    await call(node, 'auth/user/grant', {user: name, role: name}, signal)
  }
  // Before 3.5, the role root permits only what it was granted. A single zero byte at both ends means all keys.
  const perm = {permType: 'READWRITE', key: encode('\0'), range_end: encode('\0')}
  await call(node, 'auth/role/grant', {name: ROOT, perm}, signal)
  await call(node, 'auth/enable', {}, signal)
}

export async function disableAuthentication(node: Endpoint, signal: AbortSignal): Promise<void> {
  await call(node, 'auth/disable', {}, signal)
  forgetTokens()
}

export async function setPermission(
  node: Endpoint,
  {bucket, key, isGranted}: {bucket: string; key: string; isGranted: boolean},
  signal: AbortSignal,
): Promise<void> {
  await (isGranted
    ? call(node, 'auth/role/grant', {name: bucket, perm: {permType: 'READWRITE', key: encode(key)}}, signal)
    : call(node, 'auth/role/revoke', {role: bucket, key: encode(key)}, signal).catch(ignoring('is not granted')))
}

function ignoring(text: string): (error: unknown) => void {
  return error => {
    if (!messageOf(error).includes(text)) throw error
  }
}
