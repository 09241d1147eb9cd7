import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {folder, home} from './labs.setup.ts'

describe('lab new', () => {
  it('its starter runs and passes; nothing that is there is overwritten', async () => {
    const cwd = folder('starter')
    const made = await home.run(['lab', 'new', 'lost-follower'], {cwd})
    expect(made.stdout).toBe('lost-follower.ts\ntsconfig.json\n')
    const again = await home.run(['lab', 'new', 'lost-follower'], {cwd})
    expect(again.code).toBe(2)
    const second = await home.run(['lab', 'new', 'other'], {cwd})
    expect(second.stdout).toMatch(/tsconfig\.json already exists/)
    const done = await home.run(['verify', './lost-follower.ts'], {cwd})
    expect(`${done.stdout}${done.stderr}`).toMatch(
      /^PASS {2}1 {2}lost follower +2 checks .* n\d leads, n\d is paused$/m,
    )
    expect(done.code).toBe(0)
  })

  it('its starter also runs as .mjs, in a folder where chronik is not installed', async () => {
    const cwd = folder('module')
    await home.run(['lab', 'new', 'plain'], {cwd})
    writeFileSync(join(cwd, 'plain.mjs'), readFileSync(join(cwd, 'plain.ts')))
    const done = await home.run(['verify', './plain.mjs'], {cwd})
    expect(done.code, done.stderr).toBe(0)
  })

  it('with the line that its comment names it fails, and says why', {timeout: 240_000}, async () => {
    const cwd = folder('starter')
    const path = join(cwd, 'no-majority.ts')
    await home.run(['lab', 'new', 'no-majority'], {cwd})
    const text = readFileSync(path, 'utf8')
    writeFileSync(
      path,
      text
        .replace('  await follower.pause()\n', line => `${line}  await leader.pause()\n`)
        .replace('acknowledged(50, {withinMs: 10_000})', 'acknowledged(50, {withinMs: 2_000})'),
    )
    const done = await home.run(['verify', './no-majority.ts'], {cwd})
    const why =
      /^FAIL {2}1\.\d {2}writes are acknowledged .* \d+ of 50 in \d+ ms \(n\d paused, n\d paused: 1 of 3 nodes is not a majority\), expected 50$/m
    expect(`${done.stdout}${done.stderr}`).toMatch(why)
    expect(done.code).toBe(1)
  })
})
