import type {About} from '../checks/evidence.ts'
import type {Verdict} from '../checks/verdict.ts'
import type {Judged} from './evidence/stored-evidence.ts'

/** How much evidence there was when a check ran. */
export type EvidenceExtent = Pick<Judged, 'to' | 'atMs'>

/** The verdict of a check that has failed, before it is reported. */
export interface FoundFailure {
  verdict: Verdict
  about: About
  extent: EvidenceExtent
}
