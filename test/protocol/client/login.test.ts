import {describe, expect, it, onTestFinished} from 'vitest'
import {fromUtf8, utf8} from '../../../src/base/bytes.ts'
import {nodeClock} from '../../../src/base/io/node/clock.ts'
import {nodeNetwork} from '../../../src/base/io/node/network.ts'
import {KafkaCluster} from '../../../src/protocol/client/metadata.ts'
import {fakeBroker} from '../../helpers/fake-broker.ts'
import {thrownBy} from '../../helpers/thrown.ts'

// The example in RFC 7677, section 3.
const CLIENT_NONCE = 'rOprNGfwEbeRWgbNEkqO'
const NONCE = `${CLIENT_NONCE}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`
const FIRST = `n,,n=user,r=${CLIENT_NONCE}`
const CHALLENGE = `r=${NONCE},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`
const FINAL = `c=biws,r=${NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`
const SIGNATURE = 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='

async function session({challenge = CHALLENGE, signature = SIGNATURE, errorCode = 0} = {}) {
  const received: string[] = []
  const broker = await fakeBroker({
    SaslHandshake: () => ({errorCode, mechanisms: ['GSSAPI']}),
    SaslAuthenticate: (_, {authBytes}) => {
      received.push(fromUtf8(authBytes))
      return {authBytes: utf8(received.at(-1) === FIRST ? challenge : signature), sessionLifetimeMs: 1_000}
    },
    Metadata: () => {
      received.push('Metadata')
      return {}
    },
  })
  let nowMs = 0
  const login = {mechanism: 'SCRAM-SHA-256', username: 'user', password: 'pencil', nonce: () => CLIENT_NONCE} as const
  const client = new KafkaCluster(
    {clock: {...nodeClock, monotonicMs: () => nowMs}, network: nodeNetwork, login},
    [broker.at],
    'test',
  )
  onTestFinished(() => {
    client.close()
    broker.close()
  })
  const requestAt = (ms: number) => {
    nowMs = ms
    return client.refresh([], 20_000)
  }
  return {received, requestAt}
}

describe('a SCRAM login', () => {
  it('precedes the first request, and is renewed while another request is in flight', async () => {
    const {received, requestAt} = await session()
    await requestAt(0)
    await Promise.all([requestAt(500), requestAt(900)])
    expect(received).toEqual([FIRST, FINAL, 'Metadata', 'Metadata', FIRST, FINAL, 'Metadata'])
  })

  it.each([
    ['a wrong signature', {signature: 'v=AAAA'}],
    ['another nonce', {challenge: CHALLENGE.replace('rOpr', 'else')}],
    ['too few iterations', {challenge: CHALLENGE.replace('4096', '1')}],
    ['another mechanism', {errorCode: 33}],
  ])('fails before any request is sent: %s', async (_, responses) => {
    const {received, requestAt} = await session(responses)
    expect((await thrownBy(() => requestAt(0))).message.replace(/:\d+/, ':PORT')).toMatchSnapshot()
    expect(received).not.toContain('Metadata')
  })
})
