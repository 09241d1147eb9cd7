import {describe, expect, it} from 'vitest'
import {CHECK_IDS, CHECKS, findCheck} from '../../src/checks/definitions/index.ts'

describe('names of checks', () => {
  it('each is found by its name and by its id, which labs of 0e96de8 use', () => {
    for (const [name, id] of Object.entries(CHECK_IDS)) {
      expect(findCheck(name)?.id).toBe(id)
      expect(findCheck(id)).toBe(findCheck(name))
    }
    expect(CHECKS.size).toBe(Object.keys(CHECK_IDS).length)
    expect(findCheck('D88') ?? findCheck('toString')).toBeUndefined()
  })
})
