/*
 * Preloaded into a server by SkippingClock. It adds the skipped time to the wall clock and to the monotonic clock, so that
 * the server takes a skip for running time. libfaketime cannot do that for a JVM, whose timed waits would be wrong.
 *
 * SKIP_FILE   the skips, which the test appends to a shared mapping
 * TRACE_PART  optional: a file whose path contains this is appended to TRACE_FILE when it is stored or its attributes are read
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define NANOS_PER_SECOND 1000000000L
#define WAIT_NANOS_MAX 200000000L
#define WALL_SECONDS_MIN 1000000000L

struct skips {
  int64_t count;
  int64_t paused_seconds; /* the total at the last skip that counts as a pause */
  struct {
    int64_t real_nanos;    /* when it happened */
    int64_t total_seconds; /* of this skip and all earlier ones */
  } at[];
};

static const struct skips *skips;
static const char *trace_part;
static int trace_file;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_clockwait)(pthread_cond_t *, pthread_mutex_t *, clockid_t, const struct timespec *);
static int (*real_statx)(int, const char *, int, unsigned, struct statx *);

/* The constructor of another library can read the clock before this one has run. */
__attribute__((constructor)) static void start(void) {
  if (skips) return;
  real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
  real_statx = dlsym(RTLD_NEXT, "statx");
  int file = open(getenv("SKIP_FILE"), O_RDONLY);
  skips = mmap(NULL, lseek(file, 0, SEEK_END), PROT_READ, MAP_SHARED, file, 0);
  if (skips == MAP_FAILED) abort();
  close(file);
  trace_part = getenv("TRACE_PART");
  if (trace_part) trace_file = open(getenv("TRACE_FILE"), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

static int64_t skipped_until(int64_t real_nanos) {
  start();
  int64_t count = __atomic_load_n(&skips->count, __ATOMIC_ACQUIRE);
  while (count > 0 && skips->at[count - 1].real_nanos > real_nanos) count--;
  return count == 0 ? 0 : skips->at[count - 1].total_seconds;
}

/*
 * Ratis's pause monitor does not see skips until the next pause. It makes every leader step down, which restarts the timers of
 * the control plane's leader, so that no task with a delay would ever run.
 */
static int64_t skipped_for_this_thread(void) {
  static __thread __attribute__((tls_model("initial-exec"))) int64_t seen = -1;
  int64_t skipped = skipped_until(INT64_MAX);
  if (seen != skipped) {
    char name[16] = "";
    prctl(PR_GET_NAME, name);
    if (seen < 0 || strcmp(name, "JvmPauseMonitor") != 0) seen = skipped;
    else if (seen < skips->paused_seconds) seen = skips->paused_seconds;
  }
  return seen;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int64_t skipped = skipped_for_this_thread();
  int result = real_clock_gettime(clock, now);
  if (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME) now->tv_sec += skipped;
  return result;
}

int gettimeofday(struct timeval *now, void *zone) {
  (void) zone;
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  *now = (struct timeval){exact.tv_sec, exact.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result) *result = now.tv_sec;
  return now.tv_sec;
}

/* A long wait ends early with a spurious wakeup, so that its caller notices a skip. */
int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *lock, clockid_t clock, const struct timespec *until) {
  struct timespec end = {until->tv_sec - skipped_for_this_thread(), until->tv_nsec}, soon;
  if (end.tv_sec < 0) end.tv_sec = 0;
  real_clock_gettime(clock, &soon);
  soon.tv_sec += (soon.tv_nsec + WAIT_NANOS_MAX) / NANOS_PER_SECOND;
  soon.tv_nsec = (soon.tv_nsec + WAIT_NANOS_MAX) % NANOS_PER_SECOND;
  if (end.tv_sec < soon.tv_sec || (end.tv_sec == soon.tv_sec && end.tv_nsec <= soon.tv_nsec)) {
    return real_clockwait(condition, lock, clock, &end);
  }
  int result = real_clockwait(condition, lock, clock, &soon);
  return result == ETIMEDOUT ? 0 : result;
}

/* A condition's clock cannot be queried, but the size of a deadline shows it. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *lock, const struct timespec *until) {
  return pthread_cond_clockwait(condition, lock, until->tv_sec > WALL_SECONDS_MIN ? CLOCK_REALTIME : CLOCK_MONOTONIC, until);
}

/* These tests cut no power, and a simulated day would otherwise wait for thousands of fsyncs. */
int fsync(int file) {
  (void) file;
  return 0;
}

int fdatasync(int file) { return fsync(file); }

static void trace(const char *path) {
  if (trace_part && strstr(path, trace_part)) {
    struct iovec line[] = {{(char *) path, strlen(path)}, {"\n", 1}};
    if (writev(trace_file, line, 2) < 0) abort();
  }
}

/* The JDK reads attributes with this call. A file gets the time that the server's clock showed when it was written. */
int statx(int directory, const char *path, int flags, unsigned mask, struct statx *file) {
  start();
  int result = real_statx(directory, path, flags, mask, file);
  if (result != 0) return result;
  file->stx_mtime.tv_sec += skipped_until(file->stx_mtime.tv_sec * NANOS_PER_SECOND + file->stx_mtime.tv_nsec);
  if (S_ISREG(file->stx_mode)) trace(path);
  return 0;
}

/* The directory store publishes an object with one of these two calls. */
int rename(const char *from, const char *to) {
  trace(to);
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int link(const char *from, const char *to) {
  trace(to);
  return linkat(AT_FDCWD, from, AT_FDCWD, to, 0);
}
