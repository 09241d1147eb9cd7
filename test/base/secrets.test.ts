import {describe, expect, it} from 'vitest'
import {echoRedactor, REDACTED, redactArguments} from '../../src/base/secrets.ts'

const MARK = 'LEAK-4f9c'

describe('secrets in arguments', () => {
  it.each([
    'DB_PASSWORD=§',
    'PGPASSWORD=§',
    'MYSQL_PWD=§',
    'STRIPE_KEY=§',
    'X-Api-Key=§',
    'Cookie=session=§',
    'Authorization=Bearer §',
    'Authorization: Basic §',
    '--token=§',
    '--env=API_TOKEN=§',
    '-Dspring.datasource.password=§',
    'jetstream.ek=§',
    'jetstream.key=§',
    'accounts={A: {users: [{user: a, password: §}]}}',
    'accounts.A.users=[{user: a, password: "§"}]',
    'authorization={token: "§"}',
  ])('%s loses its value', template => {
    const {shown, secrets} = redactArguments([template.replace('§', MARK)])
    expect(shown[0]).toMatch(/^[\w.=-]+(=|: )\[redacted\]$/)
    // A program may print the password without the text around it.
    if (!template.startsWith('Cookie')) expect(secrets).toContain(MARK)
  })

  it.each([
    'postgres://app:§@db/x',
    'postgres://token:§@db/x',
    'URL=redis://:§@db',
    'nats://§@db:4222',
    'jdbc:postgresql://db/x?user=a&password=§&ssl=true',
    'jdbc:sqlserver://db;user=a;password=§;encrypt=true',
    'jdbc:oracle:thin:app/§@db:1521/x',
    'DSN=Server=db;Pwd=§;Uid=a',
    'https://api/x?key=§&page=2',
    'https://api/x?access_token=§',
    'jetstream={cipher: aes, key: "§"}',
    'cluster={authorization: {user: a, password: §}}',
    'CONFIG={"db": {"password": "§"}}',
    'cd x && PGPASSWORD=§ psql -c "select 1"',
    'mysql --password § shop',
    'curl -s -u app:§ http://localhost/rows',
    "curl -H 'Authorization: Bearer §' http://localhost/rows",
  ])('%s keeps everything else', template => {
    const {shown, secrets} = redactArguments([template.replace('§', MARK)])
    expect(shown).toEqual([template.replace('§', REDACTED)])
    expect(new Set(secrets)).toEqual(new Set([MARK]))
  })

  it('include the word after a flag, and a password with an @', () => {
    expect(redactArguments(['--db-password', MARK, '--port', '1', 'amqp://a:x@y@host']).shown).toEqual([
      '--db-password',
      REDACTED,
      '--port',
      '1',
      `amqp://a:${REDACTED}@host`,
    ])
  })

  it.each([
    ['min.insync.replicas=2'],
    ['BROKERS={bootstrap}'],
    ['partition-key={key}'],
    ['PWD=/work'],
    ['{"key": "k1", "token": "{uuid}"}'],
    ['postgres://app@db/x'],
    ['cd x && PGPASSWORD=$DB_PASSWORD psql'],
    ['--seed', '5eed', '--key', 'customer'],
  ])('%s is not one', (...words) => {
    expect(redactArguments(words)).toEqual({shown: words, secrets: []})
  })
})

describe('a secret that a program prints', () => {
  it('is redacted in every usual encoding', () => {
    const secret = 'p@ss "wo/rd"'
    const forms = [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(secret), btoa(secret)]
    expect(forms.map(form => echoRedactor([secret])?.(`<${form}>`))).toEqual(forms.map(() => `<${REDACTED}>`))
  })

  it('is matched as a whole word if it is short, and not at all if it would match by chance', () => {
    expect(echoRedactor(['test'])?.('test, latest')).toBe(`${REDACTED}, latest`)
    expect(echoRedactor(['1', 'true'])).toBeUndefined()
  })
})
