import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import {join} from 'node:path'
import {pipeline} from 'node:stream/promises'
import {createGunzip, createGzip, gunzipSync, gzipSync} from 'node:zlib'
import tar from 'tar-stream'
import {beforeEach, describe, expect, it} from 'vitest'
import {createBundle, extractBundle, scrubbed} from '../../src/run/bundle.ts'
import {refusalIn} from '../helpers/refusal.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

const ID = '2026-01-31T12-40-58Z-recovery'

function run(): string {
  const at = join(dir, ID)
  mkdirSync(join(at, 'nodes', 'n1', 'wal'), {recursive: true})
  writeFileSync(join(at, 'report.json'), '{"where":"/home/ada/x","mac":"/Users/ada/y","root":"/root/z"}')
  writeFileSync(join(at, 'evidence.jsonl.gz'), gzipSync('{"dir":"/home/ada/cluster"}\n'))
  writeFileSync(join(at, 'nodes', 'n1.log'), 'opened "/home/ada/wal"\n')
  writeFileSync(join(at, 'nodes', 'n1', 'wal', 'wal_0_0.log'), Buffer.from([0x7e, 0xca, 0, 255]))
  writeFileSync(join(at, 'suite-host.log'), 'TOKEN=secret')
  writeFileSync(join(at, 'notes.txt'), 'mine')
  symlinkSync('/etc/passwd', join(at, 'nodes', 'n1', 'link'))
  return at
}

type Entry = Partial<tar.Header> & {name: string} & {content?: string}

async function hostile(entries: Entry[]): Promise<string> {
  const file = join(dir, 'bad.tgz')
  const archive = tar.pack()
  for (const {content = '', ...header} of entries) archive.entry(header, content)
  archive.finalize()
  await pipeline(archive, createGzip(), createWriteStream(file))
  return file
}

/** Requires that the bundle is refused, and returns the message. */
async function whyRefused(attempt: Promise<unknown>): Promise<string> {
  await expect(attempt).rejects.toMatchObject({code: 'CHRONIK_BUNDLE'})
  return refusalIn(await attempt.catch(thrown => thrown), dir).message
}

describe('bundle', () => {
  it('what is packed is a run, without home folders, lab output, links and files of others', async () => {
    const out = join(dir, 'x.tgz')
    await createBundle(run(), ID, out)
    const {id} = await extractBundle(out, join(dir, 'in'))
    expect(id).toBe(ID)
    expect(readdirSync(join(dir, 'in'), {recursive: true}).sort()).toEqual(
      [
        'evidence.jsonl.gz',
        'nodes',
        'nodes/n1',
        'nodes/n1.log',
        'nodes/n1/wal',
        'nodes/n1/wal/wal_0_0.log',
        'report.json',
      ].sort(),
    )
    expect(readFileSync(join(dir, 'in', 'report.json'), 'utf8')).toBe('{"where":"~/x","mac":"~/y","root":"~/z"}')
    expect(gunzipSync(readFileSync(join(dir, 'in', 'evidence.jsonl.gz'))).toString()).toBe('{"dir":"~/cluster"}\n')
    expect(readFileSync(join(dir, 'in', 'nodes', 'n1.log'), 'utf8')).toBe('opened "~/wal"\n')
    expect([...readFileSync(join(dir, 'in', 'nodes', 'n1', 'wal', 'wal_0_0.log'))]).toEqual([0x7e, 0xca, 0, 255])
    const owners: string[] = []
    const names = tar.extract()
    names.on('entry', (header, stream, next) => {
      owners.push(`${header.uid} ${header.gid} ${header.mtime?.getTime()} ${header.uname ?? ''}`)
      stream.resume()
      stream.on('end', next)
    })
    await pipeline(createReadStream(out), createGunzip(), names)
    expect([...new Set(owners)]).toEqual(['0 0 0 '])
  })

  it('the holes of a preallocated log do not count as data, and stay holes', async () => {
    const log = 'nodes/n1/wal/wal_0_0.log'
    const at = run()
    truncateSync(join(at, log), 8 << 20)
    const [out, into] = [join(dir, 'x.tgz'), join(dir, 'in')]
    await createBundle(at, ID, out, 1 << 20)
    await extractBundle(out, into, 1 << 20)
    expect(readFileSync(join(into, log)).equals(readFileSync(join(at, log)))).toBe(true)
    // Other file systems may fill a hole.
    if (process.platform === 'linux') expect(statSync(join(into, log)).blocks).toBeLessThan(1_000)

    const refused = {code: 'CHRONIK_BUNDLE'}
    await expect(createBundle(at, ID, join(dir, 'y.tgz'), 1 << 17)).rejects.toMatchObject(refused)
    await expect(extractBundle(out, join(dir, 'other'), 1 << 17)).rejects.toMatchObject(refused)
  })

  it('a run that is too large is refused, and its largest file named', async () => {
    const message = await whyRefused(createBundle(run(), ID, join(dir, 'x.tgz'), 10))
    expect(message).toContain('report.json')
    expect(message).toMatchInlineSnapshot(
      `"The run is 1 MB, but bundles are limited to 1 MB; its largest file is report.json (1 MB)"`,
    )
    expect(existsSync(join(dir, 'x.tgz'))).toBe(false)
  })

  it.each<[string, Entry[]]>([
    ['a way out', [{name: `${ID}/../../evil`, content: 'x'}]],
    ['an absolute name', [{name: '/etc/evil', content: 'x'}]],
    ['a way out in the middle', [{name: `${ID}/nodes/../../../evil`, content: 'x'}]],
    ['a symbolic link', [{name: `${ID}/nodes/l`, type: 'symlink', linkname: '/etc'}]],
    ['a hard link', [{name: `${ID}/nodes/l`, type: 'link', linkname: '/etc/passwd'}]],
    ['a device', [{name: `${ID}/nodes/d`, type: 'character-device'}]],
    ['a FIFO', [{name: `${ID}/nodes/f`, type: 'fifo'}]],
    ['a file of no run', [{name: `${ID}/.bashrc`, content: 'x'}]],
    ['two runs', [{name: `${ID}/plan.json`}, {name: 'other/plan.json'}]],
    [
      'a name twice',
      [
        {name: `${ID}/plan.json`, content: 'a'},
        {name: `${ID}/plan.json`, content: 'b'},
      ],
    ],
    ['nothing', []],
  ])('%s in a bundle is refused, and nothing of it stays', async (_, entries) => {
    const file = await hostile(
      [{name: `${ID}/report.json`, content: '{}'}, ...entries].slice(entries.length === 0 ? 1 : 0),
    )
    expect(await whyRefused(extractBundle(file, join(dir, 'in')))).toMatchSnapshot()
    expect(readdirSync(dir).sort()).toEqual(['bad.tgz'])
  })

  it('a bundle that unpacks to more than a run has is refused', async () => {
    const file = await hostile([{name: `${ID}/report.json`, content: 'x'.repeat(5_000)}])
    expect(await whyRefused(extractBundle(file, join(dir, 'in'), 4_000))).toMatchInlineSnapshot(
      `"DIR/bad.tgz decompresses to more than 1 MB"`,
    )
    expect(existsSync(join(dir, 'in'))).toBe(false)
  })

  it('bytes that are no bundle are refused', async () => {
    writeFileSync(join(dir, 'bad.tgz'), 'none')
    expect(await whyRefused(extractBundle(join(dir, 'bad.tgz'), join(dir, 'in')))).toMatchInlineSnapshot(
      `"DIR/bad.tgz is not a chronik bundle: incorrect header check"`,
    )
    expect(existsSync(join(dir, 'in'))).toBe(false)
  })

  it('home folders are known by their shape, and other paths left alone', () => {
    expect(scrubbed('/srv/me/a /home/b/c "/root" x/root/y /rooted', '/srv/me')).toBe('~/a ~/c "~" x/root/y /rooted')
  })
})
