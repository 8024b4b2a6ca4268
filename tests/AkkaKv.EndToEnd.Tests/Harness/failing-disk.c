// Preloaded into a process (LD_PRELOAD) to make fsync, write and rename fail below the runtime. See FailingDisk.cs.
//
// FAILING_DISK names a control file, which is read at every call. While it holds "OPERATION PATTERN", that operation fails for
// each path that matches the shell pattern (for rename: the new path), and one byte is appended to FAILING_DISK.hits.
// The operation "stall" makes pwrite wait instead.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

#define REAL(name) ({ static __typeof__(name) *real; if (!real) real = dlsym(RTLD_NEXT, #name); real; })

static int path_fails(const char *operation, const char *path)
{
    char text[PATH_MAX];
    const char *control = getenv("FAILING_DISK");
    int file = control ? open(control, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0)
        return 0;
    ssize_t length = read(file, text, sizeof text - 1);
    close(file);
    text[length < 0 ? 0 : length] = 0;
    size_t word = strlen(operation);
    if (strncmp(text, operation, word) != 0 || text[word] != ' ' || fnmatch(text + word + 1, path, 0) != 0)
        return 0;

    snprintf(text, sizeof text, "%s.hits", control);
    file = open(text, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    syscall(SYS_write, file, ".", 1);
    close(file);
    return 1;
}

static int file_fails(const char *operation, int file)
{
    char link[32], path[PATH_MAX];
    struct stat status;
    if (fstat(file, &status) != 0 || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)))
        return 0;
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    path[length < 0 ? 0 : length] = 0;
    return path_fails(operation, path);
}

static int fail(int error)
{
    errno = error;
    return -1;
}

int fsync(int file)
{
    return file_fails("fsync", file) ? fail(EIO) : REAL(fsync)(file);
}

int rename(const char *from, const char *to)
{
    return path_fails("rename", to) ? fail(EIO) : REAL(rename)(from, to);
}

// As on a disk that fills up, some of the bytes are written before the error.
ssize_t write(int file, const void *bytes, size_t count)
{
    int fails = file_fails("write", file);
    ssize_t written = REAL(write)(file, bytes, fails ? count / 2 : count);
    return fails ? fail(ENOSPC) : written;
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t offset)
{
    while (file_fails("stall", file))
        usleep(20000);
    int fails = file_fails("write", file);
    ssize_t written = REAL(pwrite64)(file, bytes, fails ? count / 2 : count, offset);
    return fails ? fail(ENOSPC) : written;
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset)
{
    return pwrite64(file, bytes, count, offset);
}
