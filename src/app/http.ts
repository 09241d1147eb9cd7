import {messageOf} from '../base/errors.ts'

export function isUrl(text: string): boolean {
  return /^https?:\/\//i.test(text)
}

/** Sends a POST request without following redirects. Credentials in the URL become basic authentication. */
export async function post(
  to: string,
  body: string,
  more: Record<string, string>,
  signal: AbortSignal,
): Promise<{status: number; text: string}> {
  const url = new URL(to)
  const headers = new Headers()
  if (url.username !== '')
    headers.set(
      'authorization',
      `Basic ${Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64')}`,
    )
  Object.assign(url, {username: '', password: ''})
  for (const [name, value] of Object.entries(more)) headers.set(name, value)
  try {
    const response = await fetch(url, {method: 'POST', body, headers, signal, redirect: 'manual'})
    return {status: response.status, text: await response.text()}
  } catch (error) {
    const cause = (error as Error).cause ?? error
    throw new Error(`${url.origin}: ${messageOf(cause) || 'the connection failed'}`, {cause})
  }
}
