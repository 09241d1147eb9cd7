// Reads trust stores and key stores. As in Java, a file's content decides between JKS and PKCS12, not its stated type.
import {createPrivateKey, type KeyObject, X509Certificate} from 'node:crypto'
import forge from 'node-forge'
import {JKS_MAGIC, type KeyStore, readJks} from './jks.ts'

/** The tag of an ASN.1 SEQUENCE. */
const PKCS12_START = 0x30
/** A key in OpenSSL's traditional format names its cipher and IV in headers. */
const PEM_BLOCK = /-----BEGIN ([A-Z ]+)-----(?:\s*Proc-Type: 4,ENCRYPTED\s+DEK-Info: (\S+)\s)?([^-]*)-----END \1-----/g

export class UnknownStoreFormat extends Error {}

export function readKeyStore(bytes: Buffer, password: string | undefined): KeyStore {
  if (bytes.toString('hex', 0, 4) === JKS_MAGIC) return readJks(bytes, password)
  if (bytes.includes('-----BEGIN ')) return readPem(bytes.toString('latin1'))
  if (bytes[0] === PKCS12_START) return readPkcs12(bytes, password)
  throw new UnknownStoreFormat('it is not in PEM, PKCS12 or JKS format')
}

/** PEM in a properties file has lost its line breaks, which OpenSSL needs. */
function readPem(text: string): KeyStore {
  const blocks = (kind: string): string[] =>
    [...text.matchAll(PEM_BLOCK)]
      .filter(([, label]) => label.endsWith(kind))
      .map(([, label, cipher, body]) => {
        const headers = cipher ? ['Proc-Type: 4,ENCRYPTED', `DEK-Info: ${cipher}`, ''] : []
        const lines = body.replace(/\s/g, '').match(/.{1,64}/g) ?? []
        return [`-----BEGIN ${label}-----`, ...headers, ...lines, `-----END ${label}-----`].join('\n')
      })
  const decrypt = (key: string, passphrase: string): KeyObject => {
    try {
      return createPrivateKey({key, passphrase})
    } catch {
      throw new Error(key.includes('ENCRYPTED') ? 'the key password is wrong' : 'the private key is invalid')
    }
  }
  return {
    certificates: blocks('CERTIFICATE').map(pem => new X509Certificate(pem)),
    keys: (password = '') => blocks('PRIVATE KEY').map(key => decrypt(key, password)),
  }
}

/** Node.js itself reads neither a PKCS12 file without a key nor the RC2 encryption of older JDKs. */
function readPkcs12(bytes: Buffer, password = ''): KeyStore {
  const {asn1, pkcs12, pki} = forge
  const der = (value: forge.asn1.Asn1): Buffer => Buffer.from(asn1.toDer(value).getBytes(), 'binary')
  const {safeContents} = pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString('binary')), password)
  const bags = safeContents.flatMap(contents => contents.safeBags)
  // The library decodes RSA keys and certificates, and leaves all others as ASN.1.
  return {
    certificates: bags
      .filter(bag => bag.type === pki.oids.certBag)
      .map(bag => new X509Certificate(der(bag.cert ? pki.certificateToAsn1(bag.cert) : bag.asn1))),
    keys: () =>
      bags
        .filter(bag => bag.type !== pki.oids.certBag)
        .map(bag =>
          createPrivateKey(bag.key ? pki.privateKeyToPem(bag.key) : {key: der(bag.asn1), format: 'der', type: 'pkcs8'}),
        ),
  }
}

/** All certificates of a trust store, as PEM. */
export function trustedIn({certificates}: KeyStore): string {
  if (certificates.length === 0) throw new Error('it contains no certificate')
  return certificates.join('')
}

/** The first private key of a store with its certificate chain, as PEM. */
export function identityIn({certificates, keys}: KeyStore, password: string | undefined): {cert: string; key: string} {
  const [key] = keys(password)
  if (!key) throw new Error('it contains no private key')
  const chain: X509Certificate[] = []
  const issuerOf = (issued: X509Certificate): X509Certificate | undefined =>
    certificates.find(c => issued.checkIssued(c) && !chain.some(known => known.raw.equals(c.raw)))
  for (let next = certificates.find(c => c.checkPrivateKey(key)); next; next = issuerOf(next)) chain.push(next)
  if (chain.length === 0) throw new Error('it contains no certificate for its private key')
  return {cert: chain.join(''), key: key.export({type: 'pkcs8', format: 'pem'}).toString()}
}
