import {readdirSync} from 'node:fs'
import {describe, expect, it} from 'vitest'
import {findLabs, SUITES, whyNotFor} from '../../src/verify/suites.ts'

const lab = (name: string, foreign?: true) => ({name, path: '', typed: name, ...(foreign ? {foreign} : {})})

describe('a suite', () => {
  it('is run on every broker of which it says something', () => {
    const on = (engine: string) => SUITES.filter(s => !whyNotFor(lab(s.name), engine)).map(s => s.name)
    expect(on('embedded')).toEqual(SUITES.map(s => s.name))
    expect(on('kafka')).toEqual(['recovery', 'transactions', 'power-loss', 'network', 'chaos'])
    expect(on('chronik-server')).toEqual(['recovery', 'network', 'chaos'])
  })

  it("of somebody's own is always run, whatever it is called", () => {
    expect(whyNotFor(lab('raft', true), 'kafka')).toBeUndefined()
  })
})

it('trials are every lab in their folder, each with the word that runs it again', () => {
  const inFolder = readdirSync('labs/trials').map(file => `trials/${file.replace(/\.ts$/, '')}`)
  expect(findLabs('trials').map(({typed}) => typed)).toEqual(inFolder.sort())
})
