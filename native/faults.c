#define _GNU_SOURCE
#include "faults.h"
#include "pid-file.h"
#include "system.h"
#include "watched.h"
#include <signal.h>

#define REPEATS_MAX 3

static int rules_lock;
/** The last operation that a disk which is full once has refused. */
static struct {uint64_t at, length; int times;} refused;

/** `*` and `?` do not match a slash, and `**` does. */
static int matches_glob(const char *pattern, const char *path) {
  for (; *pattern != '*'; pattern++, path++) {
    if (!*pattern || !*path) return !*pattern && !*path;
    if (*pattern == '?' ? *path == '/' : *pattern != *path) return 0;
  }
  int crosses = pattern[1] == '*';
  while (*pattern == '*') pattern++;
  for (;; path++) {
    if (matches_glob(pattern, path)) return 1;
    if (!*path || (*path == '/' && !crosses)) return 0;
  }
}

/** A pattern matches the last components of a path. */
static int matches_path(const char *pattern, const char *path) {
  for (const char *at = path; *at; at++)
    if ((at == path || at[-1] == '/') && matches_glob(pattern, at)) return 1;
  return 0;
}

static int matches(const struct rule *rule, const struct operation *op, int persists) {
  if (!(rule->kinds & KIND_BIT(op->kind))) return 0;
  if (rule->condition == ONLY_BY_OPEN && !(op->flags & BY_OPEN)) return 0;
  if (rule->condition == ONLY_PERSISTING && !persists) return 0;
  return !*rule->pattern || matches_path(rule->pattern, op->path) || matches_path(rule->pattern, op->to);
}

static int is_due(struct rule *rule) { return ++rule->matched > rule->skip && (!rule->times || rule->fired < rule->times); }

static uint64_t growth_of(const struct operation *op, uint64_t size) {
  int grows = (op->kind == WRITE || (op->kind == ALLOCATE && !(op->flags & ZEROES))) && op->at + op->length > size;
  return grows ? op->at + op->length - (op->at > size ? op->at : size) : 0;
}

static int fits(const struct operation *op, uint64_t growth, uint64_t free_bytes) {
  return growth <= free_bytes && (op->kind != MKDIR || free_bytes > 0);
}

/** As on Linux, a write stores what fits, and the next one fails. Returns the bytes that remain free. */
static uint64_t take_space(const struct operation *op, uint64_t growth, uint64_t free_bytes, struct fault *fault) {
  if (fits(op, growth, free_bytes)) return free_bytes - growth;
  if (op->kind == WRITE) fault->short_bytes = op->length - growth + free_bytes, free_bytes = 0;
  if (!fault->short_bytes) fault->error = ENOSPC;
  return free_bytes;
}

/** Returns whether the rule fires. Even without free space the first write is short, as if a block were partly used. */
static int limit(struct rule *rule, const struct operation *op, uint64_t growth, struct fault *fault) {
  int is_refused = !fits(op, growth, rule->value);
  int is_first_write = op->kind == WRITE && !rule->fired && !rule->value;
  rule->value = take_space(op, growth, is_first_write ? growth / 2 : rule->value, fault);
  return is_refused;
}

/** libuv hides the error that follows a short write, so a program sees it only when it repeats that call. */
static int has_given_up(const struct operation *op) {
  return refused.times >= REPEATS_MAX || (refused.times && (op->at != refused.at || op->length != refused.length));
}

struct fault fault_for(const struct operation *op, uint64_t size, int persists) {
  struct control *it = control();
  struct fault fault = {0};
  uint64_t growth = growth_of(op, size);
  lock(&rules_lock);
  for (struct rule *rule = it->rules; rule < it->rules + RULES; rule++) {
    enum action action = __atomic_load_n(&rule->action, __ATOMIC_ACQUIRE);
    if (action == NO_ACTION || !matches(rule, op, persists) || !is_due(rule)) continue;
    if (action == LIMIT && (fault.error || !limit(rule, op, growth, &fault))) continue;
    if (!rule->fired) record_hit(op, rule - it->rules);
    __atomic_add_fetch(&rule->fired, 1, __ATOMIC_RELEASE);
    if (action == KILL_BEFORE) fault.kills_before = 1;
    if (action == KILL_AFTER) fault.kills_after = 1;
    if (action == FAIL) fault.error = rule->value;
    if (action == DELAY) fault.not_before_ns = (fault.not_before_ns ?: monotonic_ns()) + rule->value * 1000000ull;
    if (action == HOLD) fault.hold = rule;
    if (action != FILL && action != FILL_ONCE) continue;
    it->space_limit = action == FILL ? LIMITED : LIMITED_ONCE;
    it->free_bytes = growth / 2;
    refused.times = 0;
    if (!growth) fault.error = ENOSPC;
  }
  if (it->space_limit == LIMITED_ONCE && growth && has_given_up(op)) it->space_limit = UNLIMITED;
  if (it->space_limit && !fault.error) it->free_bytes = take_space(op, growth, it->free_bytes, &fault);
  if (it->space_limit == LIMITED_ONCE && fault.error == ENOSPC) refused.at = op->at, refused.length = op->length, refused.times++;
  unlock(&rules_lock);
  return fault;
}

int has_rule_for_reads(void) {
  struct control *it = watching() ? control() : 0;
  for (int i = 0; it && i < RULES; i++)
    if (__atomic_load_n(&it->rules[i].action, __ATOMIC_ACQUIRE) && (it->rules[i].kinds & (KIND_BIT(READ) | KIND_BIT(OPEN)))) return 1;
  return 0;
}

int is_delayed(const struct fault *fault) {
  if (fault->hold && __atomic_load_n(&fault->hold->action, __ATOMIC_ACQUIRE) == HOLD) return 1;
  return fault->not_before_ns && monotonic_ns() < fault->not_before_ns;
}

void kill_by_rule(int thread) {
  __atomic_add_fetch(&control()->kills, 1, __ATOMIC_RELEASE);
  /* A shell would go on after the death of one process. */
  if (control()->is_command) kill_own_group();
  else sys(SYS_kill, thread, SIGKILL);
}
