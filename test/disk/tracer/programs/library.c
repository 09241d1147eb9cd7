/* Its code needs no relocation, so it also runs when the file is only mapped. */
#define BARRIER __asm__ volatile("" ::: "memory")

__attribute__((noinline, noipa)) static void within(void (*back)(const char *), const char *name) {
#ifdef IS_LONGER
  __asm__ volatile("nop; nop; nop; nop");
#endif
  back(name);
  BARRIER;
}

void call(void (*back)(const char *), const char *name) { within(back, name); BARRIER; }
