// The `watch` workload may turn authentication on. All clients then log in, and share their tokens.
import {messageOf} from '../../base/errors.ts'

export const ROOT = 'root'
export const PASSWORD = 'first'

const ATTEMPTS = 5
// etcd checks these before a request has any effect.
const NEEDS_TOKEN = /user name is empty|invalid auth token/
const PERMISSIONS_CHANGED = /revision of auth store is old/

/** By user and node. A node forgets its tokens when it restarts. */
const tokens = new Map<string, string>()

export function forgetTokens(): void {
  tokens.clear()
}

/** Repeats a request that was refused for its token. Without authentication, it is sent once, and has no token. */
export async function withToken<T>(
  account: string,
  signal: AbortSignal,
  logIn: () => Promise<string>,
  send: (token?: string) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const token = tokens.get(account)
    try {
      return await send(token)
    } catch (error) {
      const needsToken = NEEDS_TOKEN.test(messageOf(error))
      // A node waits until it has applied the index in a token, which may be from an earlier cluster on that port.
      if ((needsToken || signal.aborted) && tokens.get(account) === token) tokens.delete(account)
      if (attempt === ATTEMPTS || !(needsToken || PERMISSIONS_CHANGED.test(messageOf(error)))) throw error
      if (needsToken && !tokens.has(account)) await logIn().then(fresh => tokens.set(account, fresh), unlessTurnedOff)
    }
  }
}

function unlessTurnedOff(error: unknown): void {
  if (!messageOf(error).includes('authentication is not enabled')) throw error
}
