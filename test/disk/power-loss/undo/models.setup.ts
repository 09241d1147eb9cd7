import {Machine, type Tree} from './machine.ts'

export async function after(files: Tree, code: string): Promise<Machine> {
  const m = new Machine('preload', files)
  await m.run(code)
  return m
}
