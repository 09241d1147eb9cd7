import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {dirname, join, relative} from 'node:path'
import {describe, expect, it} from 'vitest'
import {stateInWords} from '../../scripts/docs/findings.ts'
import {anchor, handwrittenPart} from '../../scripts/docs/markdown.ts'
import {GENERATED_PAGES} from '../../scripts/docs/pages.ts'
import {SCHEMA_FILES} from '../../scripts/docs/schemas.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {commandsIn, problemOf} from '../helpers/documented-commands.ts'
import {abridged, masked, TRANSCRIPT_COLUMNS} from '../helpers/transcripts.ts'

const pages = [
  'README.md',
  'CHANGELOG.md',
  ...readdirSync(join(projectRoot, 'docs'), {recursive: true}).map(name => `docs/${name}`),
].filter(page => page.endsWith('.md'))
/** The changelog is left out, because it also names what no longer exists. */
const current = pages.filter(page => page !== 'CHANGELOG.md')
const read = (page: string): string => readFileSync(join(projectRoot, page), 'utf8')
const withoutCode = (page: string): string => read(page).replace(/^```.*?^```$/gms, '')

function exists(file: string, fragment: string | undefined): boolean {
  if (!existsSync(join(projectRoot, file))) return false
  return !fragment || [...withoutCode(file).matchAll(/^#+ (.*)$/gm)].some(([, heading]) => anchor(heading) === fragment)
}

describe('docs', () => {
  it('every link leads to an existing file and heading', () => {
    const broken = pages.flatMap(page =>
      [...withoutCode(page).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)]
        .filter(([, file, fragment]) => !exists(file ? join(dirname(page), file) : page, fragment))
        .map(([link]) => `${page}: ${link}`),
    )
    expect(broken).toEqual([])
  })

  it('the README links to every page of the manual, and the architecture page to every other one', () => {
    const unlinked = pages.filter(page => {
      const index = page.startsWith('docs/internals/') ? 'docs/internals/architecture.md' : 'README.md'
      return page !== index && !read(index).includes(`](${relative(dirname(index), page)})`)
    })
    expect(unlinked).toEqual([])
  })

  it('only a page that `npm run docs` writes is marked as generated', () => {
    const marked = pages.filter(page => handwrittenPart(read(page)) !== read(page))
    expect(marked.sort()).toEqual(Object.keys(GENERATED_PAGES).sort())
  })

  it('every command exists, with its flags and suites', () => {
    const commands = current.flatMap(page => commandsIn(read(page)).map(command => ({page, ...command})))
    expect(commands.length).toBeGreaterThan(300)
    const refused = commands.flatMap(command => {
      const problem = problemOf(command)
      return problem ? `${command.page}: chronik ${command.words.join(' ')}: ${problem}` : []
    })
    expect(refused).toEqual([])
  })

  it.each([
    '`chronik clutser up`',
    '`cluster upp`',
    '`verify recovry`',
    '`verify scenarios/none`',
    '`verify recovery --run true`',
    '`verify chaos --every 1s`',
    '`kill 1 --file-system zfs`',
    '`chronik engine ls kafka`',
    '```sh\nseq 3 | chronik verify recovery \\\n  --seed\n```',
    '```console\n$ npx chronik help nothing\n```',
  ])('a wrong command is found: %j', page => {
    expect(commandsIn(page).map(problemOf)).toEqual([expect.any(String)])
  })

  it('every example that a page names exists, and so does every page that the code names', () => {
    const sources = ['src', 'labs', 'examples'].flatMap(dir =>
      readdirSync(join(projectRoot, dir), {recursive: true}).map(name => `${dir}/${name}`),
    )
    const missing = [...current, ...sources.filter(file => /\.(tsx?|m?js)$/.test(file))].flatMap(file =>
      [...read(file).matchAll(/(?<![\w/-])(?:examples\/[\w./-]*\w|docs\/[\w/-]+\.md)/g)]
        .filter(([path]) => !existsSync(join(projectRoot, path)))
        .map(([path]) => `${file}: ${path}`),
    )
    expect(missing).toEqual([])
  })

  it.each(
    Object.entries({...GENERATED_PAGES, ...SCHEMA_FILES}),
  )('`npm run docs` would not change %s', (page, render) => {
    expect(read(page)).toBe(render())
  })

  it('the code blocks of the README fit its width', () => {
    const lines = [...read('README.md').matchAll(/^```.*?^```$/gms)].flatMap(([block]) => block.split('\n'))
    expect(lines.length).toBeGreaterThan(40)
    expect(lines.filter(line => line.length > TRANSCRIPT_COLUMNS)).toEqual([])
  })

  it('an abridged transcript marks each gap once, and keeps everything else', () => {
    const wide = 'x'.repeat(TRANSCRIPT_COLUMNS + 1)
    const output = ['FAIL  1', '      see   a', '            b', '      see   c', '      fix   d', wide, ''].join('\n')
    const kept = ['FAIL  1', '      …', '      fix   d', `${wide.slice(2)}…`, '']
    expect(abridged(output, /^ +see /).split('\n')).toEqual(kept)
  })

  it('a masked transcript keeps the words of a line that a longer number has wrapped', () => {
    const fullLine = `9 ${'x'.repeat(TRANSCRIPT_COLUMNS - 7)} tail\n`
    const wrapped = fullLine.replace('9', '10').replace(' tail', '\ntail')
    expect(masked(wrapped)).toBe(masked(fullLine))
    expect(masked(wrapped.replace('tail', 'head'))).not.toBe(masked(fullLine))
    expect(masked('no torn\ntail\n')).not.toBe(masked('no torn tail\n'))
  })

  it('the README gives each of its findings the upstream state of its row', () => {
    const inReadme = [...read('README.md').matchAll(/\| ([^|]+) \| `([a-z\d-]+)` \|$/gm)]
    const states = new Map(FINDINGS.map(({id, upstream}) => [id, stateInWords(upstream)]))
    expect(inReadme).toHaveLength(5)
    for (const [, state, id] of inReadme) expect(state, id).toBe(states.get(id))
  })

  it('the glossary defines the main terms of the output', () => {
    const defined = [...read('docs/glossary.md').matchAll(/^\| (.+?) \|/gm)].flatMap(([, terms]) => terms.split(', '))
    const ofRuns = ['node', 'lab', 'suite', 'step', 'check', 'promise', 'required work', 'incident']
    const ofSearch = ['trace', 'site', 'covered', 'screened', 'lone node', 'Raft event', 'finding']
    const ofCounts = ['crash state', 'cluster state', 'every crash', 'each kind of crash']
    expect([...ofRuns, ...ofSearch, ...ofCounts].filter(term => !defined.includes(term))).toEqual([])
  })

  it('the guide to Raft programs has the reader that the tests run, and the reference defines each of its fields', () => {
    expect(read('docs/raft-program.md')).toContain(read('test/servers/raft-server/disk.ts'))
    const sections = read('docs/engine-api.md').split(/^## /m)
    const ofReaders = sections.filter(section => /^(Disk|Next|FilePosition)/.test(section))
    expect(ofReaders.length).toBeGreaterThan(8)
    expect(ofReaders.flatMap(section => section.match(/^.*\| {2}\|$/gm) ?? [])).toEqual([])
  })

  it('the check reference has a row for every check', () => {
    const names = [...read('docs/checks.md').matchAll(/^\| `([a-z-]+)` \| \w/gm)].map(([, name]) => name)
    expect(names).toEqual(expect.arrayContaining([...CHECKS.keys()]))
  })

  it('the architecture page describes every module', () => {
    const described = [...read('docs/internals/architecture.md').matchAll(/^\| `([a-z-]+)` \|/gm)].map(
      ([, name]) => name,
    )
    expect(described.sort()).toEqual(readdirSync(join(projectRoot, 'src')).sort())
  })

  it('contributing: every file and folder that it names is there', () => {
    const named = [
      ...read('docs/internals/contributing.md').matchAll(/`((?:src|test|labs|scripts|docs)\/[\w./-]*|package\.json)`/g),
    ]
    expect(named.length).toBeGreaterThan(30)
    // Of a file that is to be made, the folders down to its first word in capitals.
    const paths = named.map(([, path]) => path.replace(/\/?[^/]*\b[A-Z]{2,}.*$/, ''))
    expect(paths.filter(path => !existsSync(join(projectRoot, path)))).toEqual([])
  })
})
