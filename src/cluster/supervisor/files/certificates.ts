import {webcrypto} from 'node:crypto'
import {isIP} from 'node:net'
import type {ClusterSecurity} from '../../../base/contracts/security.ts'

const {subtle} = webcrypto
const ALGORITHM = {name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256'}
const DAY_MS = 86_400_000
/** A cluster may be kept for long, and nothing renews its certificates. */
const VALID_MS = 20 * 365 * DAY_MS
/** The names under which clients reach the nodes. */
const NAMES = [
  {type: 'dns', value: 'localhost'},
  {type: 'ip', value: '127.0.0.1'},
  {type: 'ip', value: '::1'},
] as const

/**
 * A CA certificate, and one that it has signed for all nodes of the cluster. They are valid from the previous day, to
 * allow for clock skew.
 */
export async function makeCertificates(
  clusterId: string,
  advertisedHost?: string,
): Promise<Omit<ClusterSecurity, 'level'>> {
  // Loaded lazily, as few starts need it. The library's dependency injection requires this polyfill.
  await import('reflect-metadata')
  const x509 = await import('@peculiar/x509')
  const pair = (): Promise<webcrypto.CryptoKeyPair> => subtle.generateKey(ALGORITHM, true, ['sign', 'verify'])
  const [authority, nodes] = await Promise.all([pair(), pair()])
  const common = {
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + VALID_MS),
    signingAlgorithm: ALGORITHM,
  }
  const advertised = advertisedHost ? [{type: isIP(advertisedHost) ? 'ip' : 'dns', value: advertisedHost} as const] : []
  const {keyCertSign, digitalSignature} = x509.KeyUsageFlags
  const ca = await x509.X509CertificateGenerator.createSelfSigned({
    ...common,
    serialNumber: '01',
    name: `CN=chronik ${clusterId}`,
    keys: authority,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(authority.publicKey),
    ],
  })
  const certificate = await x509.X509CertificateGenerator.create({
    ...common,
    serialNumber: '02',
    subject: 'CN=localhost',
    issuer: ca.subject,
    publicKey: nodes.publicKey,
    signingKey: authority.privateKey,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension([...NAMES, ...advertised]),
      await x509.AuthorityKeyIdentifierExtension.create(ca),
    ],
  })
  const key = x509.PemConverter.encode(await subtle.exportKey('pkcs8', nodes.privateKey), 'PRIVATE KEY')
  return {ca: `${ca.toString('pem')}\n`, certificate: `${certificate.toString('pem')}\n`, key: `${key}\n`}
}
