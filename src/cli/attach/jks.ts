// Java's JKS key store format, as written by sun.security.provider.JavaKeyStore.
import {createHash, createPrivateKey, type KeyObject, X509Certificate} from 'node:crypto'
import forge from 'node-forge'

export const JKS_MAGIC = 'feedfeed'
const PRIVATE_KEY_ENTRY = 1
const SHA1_BYTES = 20
/** Part of the format: it is hashed between the password and the contents. */
const DIGEST_PHRASE = 'Mighty Aphrodite'

export interface KeyStore {
  certificates: X509Certificate[]
  /** Decrypts the private keys. Throws if the password is wrong. */
  keys(password: string | undefined): KeyObject[]
}

/** As in Java, the integrity of the file is checked only if there is a password. */
export function readJks(bytes: Buffer, password: string | undefined): KeyStore {
  const body = bytes.subarray(0, -SHA1_BYTES)
  if (password !== undefined && !digest(password, Buffer.from(DIGEST_PHRASE), body).equals(bytes.subarray(-SHA1_BYTES)))
    throw new Error('the password is wrong, or the file is corrupt')
  let at = 4
  const take = (length: number): Buffer => {
    at += length
    if (at > body.length) throw new Error('the file is truncated')
    return body.subarray(at - length, at)
  }
  const int = (): number => take(4).readUInt32BE()
  const skipString = (): Buffer => take(take(2).readUInt16BE())
  const hasCertificateTypes = int() >= 2
  const certificates: X509Certificate[] = []
  const encrypted: Buffer[] = []
  for (let entries = int(); entries > 0; entries--) {
    const hasKey = int() === PRIVATE_KEY_ENTRY
    // The alias and the creation time.
    skipString()
    take(8)
    if (hasKey) encrypted.push(take(int()))
    for (let chain = hasKey ? int() : 1; chain > 0; chain--) {
      if (hasCertificateTypes) skipString()
      certificates.push(new X509Certificate(take(int())))
    }
  }
  return {certificates, keys: (keyPassword = '') => encrypted.map(key => decrypt(key, keyPassword))}
}

/** An EncryptedPrivateKeyInfo holds a salt, the key XORed with a chain of digests, and a digest of the key. */
function decrypt(info: Buffer, password: string): KeyObject {
  const [, data] = forge.asn1.fromDer(info.toString('binary')).value as forge.asn1.Asn1[]
  const bytes = Buffer.from(data.value as string, 'binary')
  const key = bytes.subarray(SHA1_BYTES, -SHA1_BYTES)
  let mask: Buffer = bytes.subarray(0, SHA1_BYTES)
  for (let at = 0; at < key.length; at++) {
    if (at % SHA1_BYTES === 0) mask = digest(password, mask)
    key[at] ^= mask[at % SHA1_BYTES]
  }
  if (!digest(password, key).equals(bytes.subarray(-SHA1_BYTES))) throw new Error('the key password is wrong')
  return createPrivateKey({key, format: 'der', type: 'pkcs8'})
}

function digest(password: string, ...parts: Buffer[]): Buffer {
  return createHash('sha1')
    .update(Buffer.concat([Buffer.from(password, 'utf16le').swap16(), ...parts]))
    .digest()
}
