/*
 * A preloaded library that fails, delays or skips a process's I/O on one file system.
 * IoControl.java compiles it, and changes its behaviour through a shared file.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

/* The ordinals of IoMode. */
enum mode { NORMAL, FAIL_FSYNC, FAIL_WRITE, FAIL_READ, SLOW, SKIP_FSYNC, SLOW_READ, STALL_READ, STALL_WRITE };

/* The words of the shared file. */
enum word { MODE, AMOUNT, BLOCK_FSYNC, ERRORS, DELAYS, WORDS };

static atomic_int *control;
static atomic_uint calls;
static dev_t device;

__attribute__((constructor)) static void attach(void) {
  const char *file = getenv("CHAOS_IO_CONTROL");
  const char *disk = getenv("CHAOS_IO_DISK");
  struct stat status;
  if (file == NULL || disk == NULL || stat(disk, &status) != 0) {
    fputs("io_faults: set CHAOS_IO_CONTROL to a file and CHAOS_IO_DISK to a directory\n", stderr);
    abort();
  }
  int fd = open(file, O_RDWR);
  void *shared = mmap(NULL, WORDS * sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (shared == MAP_FAILED) {
    perror(file);
    abort();
  }
  close(fd);
  device = status.st_dev;
  control = shared;
}

static void sleep_micros(unsigned micros) {
  struct timespec duration = {micros / 1000000, micros % 1000000 * 1000L};
  nanosleep(&duration, NULL);
}

static bool is_affected(int fd) {
  struct stat status;
  return control != NULL && (control[MODE] != NORMAL || control[BLOCK_FSYNC]) &&
         fstat(fd, &status) == 0 && status.st_dev == device;
}

/* Returns -1 to fail the call, 0 to skip it, and 1 to make it. */
static int inject(enum mode failure) {
  while (failure == FAIL_FSYNC && control[BLOCK_FSYNC]) {
    sleep_micros(10000);
  }
  enum mode mode = control[MODE];
  unsigned amount = control[AMOUNT];
  if (mode == SLOW) {
    control[DELAYS]++;
    sleep_micros(amount * (failure == FAIL_FSYNC ? 1000 : 10));
  } else if (mode == SLOW_READ && failure == FAIL_READ) {
    control[DELAYS]++;
    sleep_micros(amount * 1000);
  } else if (mode == (failure == FAIL_READ ? STALL_READ : STALL_WRITE)) {
    control[DELAYS]++;
    while (control[MODE] == mode) {
      sleep_micros(50000);
    }
  } else if (mode == failure && amount > 0 && ++calls % amount == 0) {
    control[ERRORS]++;
    errno = EIO;
    return -1;
  }
  return mode == SKIP_FSYNC && failure == FAIL_FSYNC ? 0 : 1;
}

#define WRAP(type, name, failure, parameters, arguments) \
  type name parameters {                                 \
    static type(*real) parameters;                       \
    if (real == NULL) {                                  \
      real = dlsym(RTLD_NEXT, #name);                    \
    }                                                    \
    int result = is_affected(fd) ? inject(failure) : 1;  \
    return result == 1 ? real arguments : result;        \
  }

WRAP(int, fsync, FAIL_FSYNC, (int fd), (fd))
WRAP(int, fdatasync, FAIL_FSYNC, (int fd), (fd))
WRAP(ssize_t, write, FAIL_WRITE, (int fd, const void *p, size_t n), (fd, p, n))
WRAP(ssize_t, writev, FAIL_WRITE, (int fd, const struct iovec *p, int n), (fd, p, n))
WRAP(ssize_t, pwrite, FAIL_WRITE, (int fd, const void *p, size_t n, off_t at), (fd, p, n, at))
WRAP(ssize_t, pwrite64, FAIL_WRITE, (int fd, const void *p, size_t n, off64_t at), (fd, p, n, at))
WRAP(ssize_t, read, FAIL_READ, (int fd, void *p, size_t n), (fd, p, n))
WRAP(ssize_t, readv, FAIL_READ, (int fd, const struct iovec *p, int n), (fd, p, n))
WRAP(ssize_t, pread, FAIL_READ, (int fd, void *p, size_t n, off_t at), (fd, p, n, at))
WRAP(ssize_t, pread64, FAIL_READ, (int fd, void *p, size_t n, off64_t at), (fd, p, n, at))
