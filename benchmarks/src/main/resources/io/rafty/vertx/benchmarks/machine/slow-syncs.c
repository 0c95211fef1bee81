/* Makes each sync take DELAY_MICROS longer, like a cloud volume. SlowSyncs compiles this file for LD_PRELOAD. */
#define _GNU_SOURCE
#include <errno.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Waits for the whole delay even if a signal arrives, and keeps the result and the errno of the sync. */
static int delayed(long result) {
  int error = errno;
  struct timespec left = { DELAY_MICROS / 1000000, DELAY_MICROS % 1000000 * 1000L };
  while (nanosleep(&left, &left) == -1 && errno == EINTR) {
  }
  errno = error;
  return (int) result;
}

int fsync(int fd) {
  return delayed(syscall(SYS_fsync, fd));
}

int fdatasync(int fd) {
  return delayed(syscall(SYS_fdatasync, fd));
}

int msync(void *address, size_t length, int flags) {
  long result = syscall(SYS_msync, address, length, flags);
  return flags & MS_SYNC ? delayed(result) : (int) result;
}
