import {describe, expect, it} from 'vitest'
import {groupName} from '../../../src/base/ids.ts'
import {type VerifyOptions, verify} from '../../../src/cli/wal/verify.ts'
import type {NextStart} from '../../../src/engines/api.ts'
import type {DecodedFile, DecodedLog} from '../../../src/engines/disk/reader.ts'
import {inspectionOf} from '../../helpers/inspection.ts'

const STEP = {text: 'Replace the node. '.repeat(9), commands: ['broker remove n1'], loses: 'nothing'}
const FILE: DecodedFile = {kind: 'File', file: 'users', at: 0, bytes: 4, summary: 'the users', checked: false}

async function verified(log: Partial<DecodedLog>, asJson = true, options: VerifyOptions = {}) {
  const read = () => [{group: groupName('m', 0), items: [], files: [FILE], ...log}]
  const reader = {metadataGroup: 'm/0', recognises: () => true, logsAt: read, logsOfNode: read}
  const inspection = await inspectionOf([], {reader, targets: [{name: 'copy', path: '/copy'}], asJson})
  return {exit: await verify(inspection, options), lines: inspection.lines, rows: inspection.rows}
}

describe('the diagnosis of a node', () => {
  it.each<[NextStart['action'] | undefined, boolean | null | undefined, number]>([
    ['none', true, 0],
    ['truncates', true, 0],
    ['refuses-to-start', false, 1],
    ['unknown', null, 3],
    [undefined, undefined, 0],
  ])('action %s: willStart %s, exit %i', async (action, willStart, exit) => {
    const result = await verified({nextStart: action && {action, text: 'A sentence.'}})
    expect(result).toMatchObject({exit, rows: [{verdict: 'NOT CHECKED', willStart}]})
  })

  it('fails for a torn file that stops the broker, whatever is said about the node', async () => {
    const nextStart = {action: 'refuses-to-start', text: 'No.'} as const
    const torn: DecodedFile = {kind: 'Problem', file: 'log', at: 0, bytes: 1, problem: 'torn', why: 'short', nextStart}
    const result = await verified({files: [FILE, torn], nextStart: {action: 'none', text: 'Yes.'}})
    expect(result).toMatchObject({exit: 1, rows: [{willStart: false}, {willStart: false}]})
  })

  it('begins with the answer and the directory, and only counts sound files', async () => {
    const sound = Array.from({length: 50}, (_, n) => ({...FILE, file: `log${n}`, checked: n % 2 === 0}))
    const damage: DecodedFile = {kind: 'Problem', file: 'log', at: 0, bytes: 1, problem: 'corrupt', why: 'checksum'}
    const {lines} = await verified({files: [...sound, damage], nextStart: {action: 'none', text: 'Yes.'}}, false)
    expect(lines.slice(0, 3)).toEqual(['copy  Yes.', '  /copy', '  51 files: 25 OK, 25 NOT CHECKED, 1 CORRUPT'])
    expect(lines.filter(line => /^[A-Z ]{9} {2}copy/.test(line))).toHaveLength(1)
  })

  it('says why there is no prediction', async () => {
    expect((await verified({whyUndecided: 'of a reason'}, false)).lines[0]).toMatch(/of a reason/)
  })

  it('ends with the next step and its loss, within 80 columns', async () => {
    expect((await verified({nextSteps: [STEP]})).rows).toMatchObject([{nextSteps: [STEP]}])
    const {lines} = await verified({nextSteps: [STEP], files: [{...FILE, checked: true}]}, false)
    expect(lines.slice(-2)).toEqual(['    broker remove n1', expect.stringContaining(STEP.loses)])
    expect(lines.slice(1).filter(line => line.length > 80)).toEqual([])
  })
})

describe('the script of a step', () => {
  const nextSteps = ['one', 'two'].map(name => ({text: `Do ${name}.`, commands: ['(', name, ')'], loses: name}))
  const printed = async (options: VerifyOptions): Promise<string> =>
    (await verified({nextSteps}, false, options)).lines.join('\n')

  it('is left out on a terminal, where the step keeps its loss and names the flag that prints it', async () => {
    const text = await printed({width: 80})
    expect(text).toMatch(/Do one\.\n.*--step 1\.\n.* one\.\n- Do two\.\n.*--step 2\./)
    expect(text).not.toMatch(/^ +\($/m)
  })

  it.each([80, undefined])('is printed alone with --step (width %s)', async width => {
    const text = await printed({width, step: 2})
    expect(text).toMatch(/\n- Do two\.\n +\(\n +two\n +\)\n +.* two/)
    expect(text).not.toContain('Do one')
  })

  it('is printed for every step in a pipe', async () => {
    expect((await printed({})).match(/^ +\($/gm)).toHaveLength(2)
  })

  it('is refused for a step that does not exist', () =>
    expect(printed({step: 3})).rejects.toThrowErrorMatchingInlineSnapshot(
      `[ChronikError: There is no step 3. Run the command without --step to see the steps.]`,
    ))
})

describe('a file that is not checked', () => {
  const vote: DecodedFile = {...FILE, file: 'vote', holdsData: false}
  const damage: DecodedFile = {kind: 'Problem', file: 'log', at: 0, bytes: 1, problem: 'corrupt', why: 'checksum'}

  it.each<[string, DecodedFile[], number, number]>([
    ['holds data', [vote, FILE], 0, 3],
    ['holds no data', [vote], 0, 0],
    ['lies beside a damaged one', [FILE, damage], 1, 1],
  ])('and %s', async (_, files, usual, strict) => {
    const exits = [await verified({files}), await verified({files}, true, {strict: true})].map(({exit}) => exit)
    expect(exits).toEqual([usual, strict])
  })

  it('is named in the last line, and in JSON', async () => {
    const files = [vote, FILE]
    expect((await verified({files, nextSteps: [STEP]}, false)).lines.at(-1)).toMatch(/2 files, 1 .*\(users\)/)
    expect((await verified({files})).rows).toMatchObject([{holdsData: false}, {holdsData: true}])
  })
})
