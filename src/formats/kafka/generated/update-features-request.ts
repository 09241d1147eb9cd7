// Made by scripts/kafka-codecs.mjs from ../schemas/UpdateFeaturesRequest.json.
import type {Init, WireReader, WireWriter} from '../wire.ts'

export const updateFeaturesRequestFlexible = 0
export const updateFeaturesRequestVersions = {first: 0, last: 2} as const

export interface UpdateFeaturesRequest {
  timeoutMs: number
  featureUpdates: FeatureUpdateKey[]
  validateOnly: boolean
}
export type UpdateFeaturesRequestInit = Init<UpdateFeaturesRequest>

export function readUpdateFeaturesRequest(r: WireReader, v: number): UpdateFeaturesRequest {
  const f = true
  const m: UpdateFeaturesRequest = {
    timeoutMs: r.int32(),
    featureUpdates: r.array(f, () => readFeatureUpdateKey(r, v)),
    validateOnly: v >= 1 ? r.bool() : false,
  }
  if (f) r.tagged()
  return m
}

export function writeUpdateFeaturesRequest(w: WireWriter, m: Init<UpdateFeaturesRequest>, v: number): void {
  const f = true
  w.int32(m.timeoutMs ?? 60000)
  w.array(m.featureUpdates ?? [], f, item => writeFeatureUpdateKey(w, item, v))
  if (v >= 1) w.bool(m.validateOnly ?? false)
  if (f) w.tagged()
}

export interface FeatureUpdateKey {
  feature: string
  maxVersionLevel: number
  allowDowngrade: boolean
  upgradeType: number
}
export type FeatureUpdateKeyInit = Init<FeatureUpdateKey>

function readFeatureUpdateKey(r: WireReader, v: number): FeatureUpdateKey {
  const f = true
  const m: FeatureUpdateKey = {
    feature: r.string(f),
    maxVersionLevel: r.int16(),
    allowDowngrade: v <= 0 ? r.bool() : false,
    upgradeType: v >= 1 ? r.int8() : 1,
  }
  if (f) r.tagged()
  return m
}

function writeFeatureUpdateKey(w: WireWriter, m: Init<FeatureUpdateKey>, v: number): void {
  const f = true
  w.string(m.feature ?? '', f)
  w.int16(m.maxVersionLevel ?? 0)
  if (v <= 0) w.bool(m.allowDowngrade ?? false)
  if (v >= 1) w.int8(m.upgradeType ?? 1)
  if (f) w.tagged()
}
