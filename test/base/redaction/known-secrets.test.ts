import {describe, expect, it} from 'vitest'
import {KnownSecrets} from '../../../src/base/redaction/known-secrets.ts'
import {REDACTED} from '../../../src/base/secrets.ts'

function knowing(value: string, name = 'DB_PASSWORD'): KnownSecrets {
  const secrets = new KnownSecrets()
  secrets.add([{name, value}])
  return secrets
}

describe('a secret that a program prints', () => {
  const secret = `p@ss "wo/rd" <&'é>`
  const json = (text: string): string => JSON.stringify(text).slice(1, -1)

  it.each([
    secret,
    json(secret),
    json(json(secret)),
    String.raw`p@ss \"wo\/rd\" \u003c\u0026'\u00E9\u003e`,
    encodeURIComponent(secret),
    new URLSearchParams({a: secret}).toString().slice(2),
    'p@ss &quot;wo&#x2F;rd&#34; &lt;&amp;&#39;é&gt;',
    secret.replace("'", String.raw`'\''`),
    Buffer.from(secret).toString('base64'),
  ])('is redacted as %s', form => {
    expect(knowing(secret).redact(`(${form})`)).toBe(`(${REDACTED})`)
  })

  it.each(['a', 'ab', 'abc'])('is redacted in the base64 of the user %s and the password', user => {
    expect(knowing('hunter2-hunter2').redact(btoa(`${user}:hunter2-hunter2`))).toContain(REDACTED)
  })

  it.each(['\\n', '%3D', '\u001b[31m'])('is redacted after the escape sequence %j', before => {
    expect(knowing('hunter2').redact(`${before}hunter2 xhunter2`)).toBe(`${before}${REDACTED} xhunter2`)
  })

  it('is one marker however long it is, and leaves the number of lines', () => {
    const long = Array.from({length: 300}, (_, at) => at.toString(36)).join('-')
    expect(knowing(long).redact(`(${long})`)).toBe(`(${REDACTED})`)
    expect(knowing('first line\nsecond line').redact('first line\nsecond line\n')).toBe(`${REDACTED}\n\n`)
  })

  it('is not found again in the marker', () => {
    expect(knowing('redacted').redactOutput(REDACTED)).toBe(REDACTED)
  })
})

describe('an ordinary value', () => {
  it.each(['test', 'error', '1234', 'postgres'])('%s is redacted only where it is named as a secret', value => {
    const named = (shown: string) => `KEY=${shown} {"password": "${shown}"} --token ${shown} db://a:${shown}@b`
    const text = `${value} -s f; regression ${value}`
    expect(knowing(value, 'KEY').redactOutput(`${named(value)} ${text}`)).toBe(`${named(REDACTED)} ${text}`)
  })

  it('that is a longer word is redacted in output, and stays in commands and sentences', () => {
    const secrets = knowing('leader')
    expect([secrets.redactOutput('a leader'), secrets.redact('a leader')]).toEqual([`a ${REDACTED}`, 'a leader'])
  })
})

describe('a quoted line', () => {
  it.each([
    '[ERROR] secrets.system.system_5f1c: error occurred during enable mount: path=secret/',
    'secrets.kv.kv_12: v2-upgrade finished',
    'invalid token: expired',
    String.raw`sh -c 'db --token '\''[redacted]'\'''`,
    'failed to read secret: /run/x: no such file',
    'auth: 3 attempts with Basic authentication; use --password to log in',
  ])('keeps its words: %s', line => {
    expect(new KnownSecrets().redactQuote(line)).toBe(line)
  })

  it.each(['password=word', 'token: s.5f1c9a77', '{"secret": "word"}'])('loses an unknown secret: %s', line => {
    expect(new KnownSecrets().redactQuote(line)).toContain(REDACTED)
  })
})

it('names a variable after the one that has the value, or else after its flag, and never twice', () => {
  const secrets = new KnownSecrets()
  secrets.setEnvironment({MY_TOKEN: 'one-1', PASSWORD: 'other'})
  const given = [
    ['--token', 'one-1'],
    ['--api-key', 'two-2'],
    ['api.key', 'three-3'],
    ['--secret', 'two-2'],
    ['password', 'four-4'],
  ]
  const variables = given.map(([name, value]) => secrets.variableFor({name, value}))
  expect(variables).toEqual(['MY_TOKEN', 'API_KEY', 'API_KEY_2', 'API_KEY', 'PASSWORD_2'])
})
