import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {programs} from '../helpers/released.ts'

interface Word {
  options?: string[]
  required?: boolean
}

interface Flag extends Word {
  type: string
  char?: string
  multiple?: boolean
  allowNo?: boolean
  exclusive?: string[]
  dependsOn?: string[]
  default?: unknown
  summary?: string
}

interface Command {
  aliases: string[]
  hiddenAliases?: string[]
  strict?: boolean
  args: Record<string, Word>
  flags: Record<string, Flag>
}

type Commands = Record<string, Command>

const commandsNow = (): Commands => JSON.parse(readFileSync(join(projectRoot, 'oclif.manifest.json'), 'utf8')).commands

describe('command line', () => {
  it('takes all that the last release documents', () => {
    expect(refusedNow(commandsThen(), commandsNow())).toEqual([])
  })

  it('is told of whatever is taken away', () => {
    const then = commandsThen()
    const without = (change: (now: Commands) => void): string[] => {
      const now = structuredClone(then)
      change(now)
      return refusedNow(then, now)
    }
    expect(without(now => delete now.kill)).toEqual(['kill is gone'])
    expect(without(now => delete now.kill.flags.at)).toEqual(['kill --at is gone'])
    expect(without(now => delete now['cluster:up'].flags.nodes.char)).toEqual(['cluster up -n is gone'])
    expect(without(now => now['cluster:up'].flags.disk.options?.pop())).toEqual(['cluster up --disk takes no lossy'])
    expect(without(now => (now['cluster:up'].flags.seed.required = true))).toEqual(['cluster up --seed is required'])
    expect(without(now => (now['cluster:up'].flags.set.multiple = false))).toEqual(['cluster up --set is taken once'])
    expect(without(now => (now.kill.flags.leader.exclusive = ['at']))).toEqual(['kill --leader now excludes --at'])
    expect(without(now => (now.kill.strict = true))).toEqual(['kill takes no more words'])
    expect(without(now => (now['cluster:status'].aliases = []))).toEqual(['cluster status is no longer called status'])
    expect(without(now => delete now.produce.args.topic)).toEqual(['produce TOPIC is gone'])
  })
})

function commandsThen(): Commands {
  return JSON.parse(readFileSync(join(programs, 'cli.json'), 'utf8'))
}

/** What was a right command line then and is none now. */
function refusedNow(then: Commands, now: Commands): string[] {
  const broken: string[] = []
  for (const [id, old] of Object.entries(then)) {
    const name = id.replaceAll(':', ' ')
    const today = now[id]
    if (!today) {
      broken.push(`${name} is gone`)
      continue
    }
    const names = [...today.aliases, ...(today.hiddenAliases ?? [])]
    for (const alias of old.aliases) if (!names.includes(alias)) broken.push(`${name} is no longer called ${alias}`)
    if (!old.strict && today.strict) broken.push(`${name} takes no more words`)
    for (const [arg, word] of Object.entries(old.args))
      broken.push(...narrower(`${name} ${arg.toUpperCase()}`, word, today.args[arg]))
    for (const [arg, word] of Object.entries(today.args))
      if (!old.args[arg] && word.required) broken.push(`${name} requires ${arg.toUpperCase()}`)
    for (const flag of Object.keys(old.flags)) broken.push(...flagLost(name, flag, old, today.flags[flag]))
    for (const [flag, is] of Object.entries(today.flags))
      if (!old.flags[flag] && is.required) broken.push(`${name} requires --${flag}`)
  }
  return broken
}

function flagLost(command: string, flag: string, old: Command, is: Flag | undefined): string[] {
  const was = old.flags[flag]
  const name = `${command} --${flag}`
  const broken = narrower(name, was, is)
  if (!is) return broken
  if (was.type !== is.type) broken.push(`${name} was of type ${was.type}, is ${is.type}`)
  if (was.char && was.char !== is.char) broken.push(`${command} -${was.char} is gone`)
  if (was.multiple && !is.multiple) broken.push(`${name} is taken once`)
  if (was.allowNo && !is.allowNo) broken.push(`${command} --no-${flag} is gone`)
  // A command may need to know whether a time was typed. Its summary then names the default, or the page that does.
  const named =
    is.default === undefined &&
    new RegExp(`\\((default: )?${Number(was.default) / 1_000}s\\)$|help timeouts$`).test(is.summary ?? '')
  if (JSON.stringify(was.default) !== JSON.stringify(is.default) && !named)
    broken.push(`${name} is ${is.default} unless given, was ${was.default}`)
  for (const other of is.exclusive ?? [])
    if (other in old.flags && !was.exclusive?.includes(other)) broken.push(`${name} now excludes --${other}`)
  for (const other of is.dependsOn ?? [])
    if (!was.dependsOn?.includes(other)) broken.push(`${name} now needs --${other}`)
  return broken
}

function narrower(name: string, was: Word, is: Word | undefined): string[] {
  if (!is) return [`${name} is gone`]
  const broken = is.required && !was.required ? [`${name} is required`] : []
  if (is.options)
    if (!was.options) broken.push(`${name} takes only ${is.options.join(', ')}`)
    else for (const value of was.options) if (!is.options.includes(value)) broken.push(`${name} takes no ${value}`)
  return broken
}
