import {createHash, createHmac, pbkdf2Sync, timingSafeEqual} from 'node:crypto'

export function sha256(...pieces: Uint8Array[]): Uint8Array {
  const hash = createHash('sha256')
  for (const piece of pieces) hash.update(piece)
  return hash.digest()
}

/** Compares two secrets in constant time. They are hashed first, because `timingSafeEqual` needs equal lengths. */
export function sameSecret(a: string, b: string): boolean {
  // UTF-8 would map different lone surrogates to the same bytes.
  return timingSafeEqual(sha256(Buffer.from(a, 'utf16le')), sha256(Buffer.from(b, 'utf16le')))
}

export function sha256Hex(...pieces: Uint8Array[]): string {
  return Buffer.from(sha256(...pieces)).toString('hex')
}

/** For names, not for security. */
export function sha1Hex(text: string): string {
  return createHash('sha1').update(text).digest('hex')
}

export function hmacSha256(key: Uint8Array, ...pieces: Uint8Array[]): Uint8Array {
  const hmac = createHmac('sha256', key)
  for (const piece of pieces) hmac.update(piece)
  return hmac.digest()
}

export type HashName = 'sha256' | 'sha512'

export function digestOf(hash: HashName, ...pieces: Uint8Array[]): Uint8Array {
  const hasher = createHash(hash)
  for (const piece of pieces) hasher.update(piece)
  return hasher.digest()
}

export function hmacOf(hash: HashName, key: Uint8Array, ...pieces: Uint8Array[]): Uint8Array {
  const hmac = createHmac(hash, key)
  for (const piece of pieces) hmac.update(piece)
  return hmac.digest()
}

/** PBKDF2 with a key as long as the hash: `Hi` of RFC 5802. */
export function pbkdf2Of(hash: HashName, password: Uint8Array, salt: Uint8Array, iterations: number): Uint8Array {
  return pbkdf2Sync(password, salt, iterations, hash === 'sha256' ? 32 : 64, hash)
}

/** Compares in constant time. */
export function sameDigest(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && timingSafeEqual(a, b)
}
