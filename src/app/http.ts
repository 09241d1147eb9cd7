import {messageOf} from '../base/errors.ts'

export function isUrl(text: string): boolean {
  return /^https?:\/\//i.test(text)
}

/** A POST, or without a body a GET. It follows no redirects. Credentials in the URL become basic authentication. */
export async function httpRequest(
  to: string,
  body: string | undefined,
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
    const response = await fetch(url, {
      method: body === undefined ? 'GET' : 'POST',
      body,
      headers,
      signal,
      redirect: 'manual',
    })
    return {status: response.status, text: await response.text()}
  } catch (error) {
    const cause = (error as Error).cause ?? error
    throw new Error(`${url.origin}: ${messageOf(cause) || 'the connection failed'}`, {cause})
  }
}
