// For LD_PRELOAD: slows each write to a regular file, while the file exists that SLOW_DISK_SWITCH names.
// Unlike the kernel's throttling, this needs no privileges.
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// A sixteenth of 500 MB/s.
enum { NANOS_PER_BYTE = 32 };

static ssize_t delayed(int file, ssize_t written) {
    int saved = errno;
    const char *flag = getenv("SLOW_DISK_SWITCH");
    struct stat status;
    if (written > 0 && flag && fstat(file, &status) == 0 && S_ISREG(status.st_mode) && access(flag, F_OK) == 0) {
        long nanos = written * NANOS_PER_BYTE;
        nanosleep(&(struct timespec){nanos / 1000000000, nanos % 1000000000}, NULL);
    }
    errno = saved;
    return written;
}

ssize_t write(int file, const void *bytes, size_t count) {
    return delayed(file, syscall(SYS_write, file, bytes, count));
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t at) {
    return delayed(file, syscall(SYS_pwrite64, file, bytes, count, at));
}

ssize_t writev(int file, const struct iovec *parts, int count) {
    return delayed(file, syscall(SYS_writev, file, parts, count));
}
