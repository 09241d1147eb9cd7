/** Why a file cannot be tested, and what to do. The message follows the file's name, and contains no secret. */
export class FileProblem extends Error {}

export const DESCRIBE_INSTEAD = 'the output of kafka-configs --describe --all --broker ID'

/** Throws if a value still refers to a variable or a template. */
export function requireValues(settings: Readonly<Record<string, string>>): void {
  const open = Object.entries(settings).flatMap(([name, value]) => {
    const placeholder = /\$[{(]?[\w:.]+[})]?|\{\{.*|<%.*/.exec(value)?.[0]
    return placeholder ? {name, placeholder} : []
  })
  if (open.length === 0) return
  const causes = open.map(({name, placeholder}) => `${name} has a placeholder without a value, ${placeholder}`)
  throw new FileProblem(`${causes.join('; ')}. Add ${open.map(({name}) => `--set ${name}=VALUE`).join(' ')}.`)
}
