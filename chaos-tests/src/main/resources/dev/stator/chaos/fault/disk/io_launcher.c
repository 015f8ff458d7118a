/*
 * Runs a command under the faults of io_faults.c, which is compiled in front of this file. It is
 * for programs that do not call the C library, such as those written in Go. A seccomp filter
 * suspends each of their I/O calls until this process answers. Needs Linux 5.5.
 */
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#define NOTIFY(call) \
  BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_##call, 0, 1), BPF_STMT(BPF_RET, SECCOMP_RET_USER_NOTIF)

static atomic_int listener = -1;

static void answer(struct seccomp_notif *call, int result) {
  struct seccomp_notif_resp response = {
      .id = call->id,
      .error = result < 0 ? -EIO : 0,
      .flags = result == 1 ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0};
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  free(call);
}

static void *answer_after_fault(void *argument) {
  struct seccomp_notif *call = argument;
  bool is_fsync = call->data.nr == SYS_fsync || call->data.nr == SYS_fdatasync;
  answer(call, inject(is_fsync ? FAIL_FSYNC : call->data.nr == SYS_pread64 ? FAIL_READ : FAIL_WRITE));
  return NULL;
}

static bool is_on_disk(const struct seccomp_notif *call) {
  char path[64];
  struct stat status;
  snprintf(path, sizeof path, "/proc/%u/fd/%d", call->pid, (int)call->data.args[0]);
  return stat(path, &status) == 0 && status.st_dev == device;
}

static void *supervise(void *unused) {
  while (listener < 0) {
    sleep_micros(1000);
  }
  while (true) {
    struct seccomp_notif *call = calloc(1, sizeof *call);
    pthread_t thread;
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, call) != 0) {
      free(call);
    } else if (control[MODE] == NORMAL || !is_on_disk(call)) {
      answer(call, 1);
    } else if (pthread_create(&thread, NULL, answer_after_fault, call) == 0) {
      pthread_detach(thread);
    } else {
      abort();
    }
  }
}

int main(int count, char **arguments) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      NOTIFY(fsync), NOTIFY(fdatasync), NOTIFY(write), NOTIFY(pwrite64), NOTIFY(pread64),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  pthread_t supervisor; /* Started first, so that the filter does not apply to it. */
  if (pthread_create(&supervisor, NULL, supervise, NULL) != 0 ||
      prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      (listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter)) < 0) {
    perror("io_launcher");
    return 2;
  }
  if (fork() == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    execvp(arguments[1], arguments + 1);
    perror(arguments[1]);
    _exit(2);
  }
  int status;
  if (wait(&status) < 0) {
    return 2;
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
