/*
 * A preloaded library that subtracts a process's pauses from its wall, monotonic and boot clocks.
 * StoppableClocks.java compiles it, and sets the amounts through a shared file. It must precede libfaketime.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define NANOS_PER_SECOND 1000000000L
#define WALL_SECONDS_MIN 1000000000L

/* The words of the shared file: the nanoseconds by which each kind of clock is behind. */
enum word { ELAPSED, WALL, WORDS };

static _Atomic int64_t *behind;
static void *(*libc_dlsym)(void *, const char *);
static int (*next_gettime)(clockid_t, struct timespec *);
static int (*next_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
static int (*next_clockwait)(pthread_cond_t *, pthread_mutex_t *, clockid_t, const struct timespec *);

/* The constructor of another library can call these functions before this one has run. */
__attribute__((constructor)) static void attach(void) {
  if (behind != NULL) return;
  libc_dlsym = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
  const char *file = getenv("CHAOS_HIDDEN_PAUSES");
  int fd = file == NULL ? -1 : open(file, O_RDONLY);
  void *shared = mmap(NULL, WORDS * sizeof *behind, PROT_READ, MAP_SHARED, fd, 0);
  if (libc_dlsym == NULL || shared == MAP_FAILED) {
    fputs("hidden_pause: needs glibc 2.34, and a file in CHAOS_HIDDEN_PAUSES\n", stderr);
    abort();
  }
  close(fd);
  next_gettime = libc_dlsym(RTLD_NEXT, "clock_gettime");
  next_clockwait = libc_dlsym(RTLD_NEXT, "pthread_cond_clockwait");
  /* On x86-64, this name also has an older version with another ABI. */
  next_timedwait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
  if (next_timedwait == NULL) next_timedwait = libc_dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  behind = shared;
}

static int64_t nanos_behind(clockid_t clock) {
  attach();
  if (clock == CLOCK_REALTIME) return behind[WALL];
  return clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME ? behind[ELAPSED] : 0;
}

static struct timespec plus(struct timespec time, int64_t nanos) {
  int64_t fraction = time.tv_nsec + nanos % NANOS_PER_SECOND + NANOS_PER_SECOND;
  time.tv_sec += nanos / NANOS_PER_SECOND + fraction / NANOS_PER_SECOND - 1;
  time.tv_nsec = fraction % NANOS_PER_SECOND;
  return time;
}

/* A thread that is paused between its two readings starts again, or its clock would go back. */
int clock_gettime(clockid_t clock, struct timespec *now) {
  int64_t nanos;
  do {
    nanos = nanos_behind(clock);
    if (next_gettime(clock, now) != 0) return -1;
  } while (nanos != nanos_behind(clock));
  *now = plus(*now, -nanos);
  return 0;
}

int gettimeofday(struct timeval *now, void *zone) {
  (void) zone;
  struct timespec exact;
  int result = clock_gettime(CLOCK_REALTIME, &exact);
  TIMESPEC_TO_TIMEVAL(now, &exact);
  return result;
}

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *lock, clockid_t clock, const struct timespec *until) {
  struct timespec end = plus(*until, nanos_behind(clock));
  return next_clockwait(condition, lock, clock, &end);
}

/* A condition's clock cannot be queried, but the size of a deadline shows it. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *lock, const struct timespec *until) {
  struct timespec end = plus(*until, nanos_behind(until->tv_sec > WALL_SECONDS_MIN ? CLOCK_REALTIME : CLOCK_MONOTONIC));
  return next_timedwait(condition, lock, &end);
}

/*
 * Java reads the boot time through a lookup in the C library itself. The last line must compile to a jump,
 * because RTLD_NEXT depends on the caller's address.
 */
void *dlsym(void *library, const char *name) {
  attach();
  if (library != RTLD_NEXT && strcmp(name, "clock_gettime") == 0) return clock_gettime;
  return libc_dlsym(library, name);
}
