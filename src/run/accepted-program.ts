// Binds an accepted finding to the program in which it was found. Only a search of that program can show that the bug
// has gone, so the entry must excuse no other.
import {dirname, resolve} from 'node:path'
import type {AcceptedFinding, AcceptedList} from '../base/contracts/accepted-findings.ts'
import type {CrashProgram} from '../base/contracts/crash-search.ts'
import {REDACTED} from '../base/secrets.ts'
import {hasCommand, optionArguments, type RunOptions, shellArgument} from '../lab/request.ts'
import {withRelativePrograms} from '../search/crash/subjects/directory/portable.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** The flags that decide which bugs a search can meet. Paths are relative to `dir`, which differs between machines. */
export function programOf(options: RunOptions, dir = process.cwd()): string {
  const {engine, nodes, controllers, config, set, workload, plant, promise, fileSystem} = options
  const {setup, run, check, adapter} = withRelativePrograms(options, dir)
  const ofCluster = {engine, nodes, controllers, config, set, workload, plant, promise}
  const words = optionArguments({...(hasCommand(options) ? {setup, run, check, adapter} : ofCluster), fileSystem})
  return words.map(word => shellArgument(word.replaceAll(`${dir}/`, './'))).join(' ')
}

/** A report lacks the secrets of its flags, so no run would have the same ones. */
export function programToStore(program: string | undefined): string | undefined {
  return program?.includes(REDACTED) ? undefined : program
}

/** The regression test of a cluster has its size and settings in its lab, so its flags do not name its program. */
export function acceptedOf({accepted, lab, request}: ResolvedRun, command?: CrashProgram): AcceptedList | undefined {
  const isNamedByFlags = command !== undefined || !lab.foreign
  return accepted && isNamedByFlags ? listForProgram(accepted, {...request, ...command}) : accepted
}

export function listForProgram(list: AcceptedList, options: RunOptions): AcceptedList {
  // A rerun has absolute paths, and may start outside the project.
  const names = [process.cwd(), dirname(resolve(list.file))].map(dir => programOf(options, dir))
  const applies = ({program}: AcceptedFinding): boolean => program === undefined || names.includes(program)
  return {...list, entries: list.entries.filter(applies), ofOtherPrograms: list.entries.filter(one => !applies(one))}
}
