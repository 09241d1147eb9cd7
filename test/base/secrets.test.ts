import {describe, expect, it} from 'vitest'
import {REDACTED, redactArguments} from '../../src/base/secrets.ts'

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
    if (!template.startsWith('Cookie')) expect(secrets.map(({value}) => value)).toContain(MARK)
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
    '(consul join -token §)|cat',
    'app:§@tcp(db:3306)/x',
    'echo "{\\"password\\": \\"§\\"}"',
    'curl -s -u app:§ http://localhost/rows',
    "curl -H 'Authorization: Bearer §' http://localhost/rows",
  ])('%s keeps everything else', template => {
    const {shown, secrets} = redactArguments([template.replace('§', MARK)])
    expect(shown).toEqual([template.replace('§', REDACTED)])
    expect(new Set(secrets.map(({value}) => value))).toEqual(new Set([MARK]))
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
    ['cd x; PGPASSWORD=$(cat f) psql; login --password "$pw"'],
    ['--password-file', 'pw.txt', '--no-auth', 'data', 'TOKEN_TTL=3600', 'AUTH=false'],
    ['--seed', '5eed', '--key', 'customer'],
  ])('%s is not one', (...words) => {
    expect(redactArguments(words)).toEqual({shown: words, secrets: []})
  })
})
