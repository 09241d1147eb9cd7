import {createHash, createHmac, pbkdf2Sync} from 'node:crypto'
import {describe, expect, it} from 'vitest'
import {utf8} from '../../../src/base/bytes.ts'
import {credentialOf, isPasswordOf, readClientFirst, ScramExchange} from '../../../src/protocol/kafka/scram.ts'

/** RFC 7677, section 3. */
const RFC = {
  salt: 'W22ZaJ0SNY7soEsUEjb6gQ==',
  first: 'n,,n=user,r=rOprNGfwEbeRWgbNEkqO',
  serverNonce: '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0',
  challenge: 'r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096',
  final: 'c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=',
  signature: 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
}

const exchange = (password = 'pencil'): ScramExchange => {
  const first = readClientFirst(utf8(RFC.first))
  if (!first) throw new Error('not read')
  const credential = credentialOf('SCRAM-SHA-256', password, Buffer.from(RFC.salt, 'base64'))
  return new ScramExchange('SCRAM-SHA-256', credential, first, RFC.serverNonce)
}

describe('SCRAM', () => {
  it('the exchange of RFC 7677: challenge, proof and signature are those of the RFC', () => {
    const server = exchange()
    expect(server.challenge).toBe(RFC.challenge)
    expect(server.finish(utf8(RFC.final))).toBe(RFC.signature)
  })

  it('a wrong password, another nonce, a changed or cut proof: no signature', () => {
    expect(exchange('pencil2').finish(utf8(RFC.final))).toBeUndefined()
    for (const changed of [
      RFC.final.replace('k0,p', 'k1,p'),
      RFC.final.replace('p=d', 'p=e'),
      RFC.final.slice(0, -8),
      RFC.final.replace('c=biws', 'c=eSws'),
      '',
    ])
      expect(exchange().finish(utf8(changed))).toBeUndefined()
  })

  it('SCRAM-SHA-512: a proof made from the definition in RFC 5802, section 3, is taken', () => {
    const salt = Buffer.from('0123456789abcdef')
    const credential = credentialOf('SCRAM-SHA-512', 'pencil', salt, 4_096)
    const first = readClientFirst(utf8('n,,n=user,r=abc'))
    if (!first) throw new Error('not read')
    const server = new ScramExchange('SCRAM-SHA-512', credential, first, 'def')
    const hmac = (key: Buffer, text: string): Buffer => createHmac('sha512', key).update(text).digest()
    const clientKey = hmac(pbkdf2Sync('pencil', salt, 4_096, 64, 'sha512'), 'Client Key')
    const unproven = 'c=biws,r=abcdef'
    const said = `n=user,r=abc,${server.challenge},${unproven}`
    const signature = hmac(createHash('sha512').update(clientKey).digest(), said)
    const proof = Buffer.from(clientKey.map((byte, i) => byte ^ signature[i])).toString('base64')
    expect(server.finish(utf8(`${unproven},p=${proof}`))).toMatch(/^v=/)
  })

  it('names keep their commas and equals signs; what Kafka does not have is refused', () => {
    expect(readClientFirst(utf8('n,,n=a=2Cb=3Dc,r=x'))?.user).toBe('a,b=c')
    expect(readClientFirst(utf8('n,a=user,n=user,r=x'))?.user).toBe('user')
    for (const other of ['p=tls-unique,,n=user,r=x', 'n,a=root,n=user,r=x', 'n,,n=,r=x', 'n,,n=user', 'n,,n=a=b,r=x'])
      expect(readClientFirst(utf8(other)), other).toBeUndefined()
  })

  it('a password itself is compared with what is kept of it', () => {
    const credential = credentialOf('SCRAM-SHA-512', 'right', utf8('salt'))
    expect(isPasswordOf('SCRAM-SHA-512', credential, 'right')).toBe(true)
    expect(isPasswordOf('SCRAM-SHA-512', credential, 'wrong')).toBe(false)
  })
})
