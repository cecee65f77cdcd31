/*
 * A simulated disk for the files under $TCK_FOLDER, preloaded into a child process. See Disk.java.
 *
 * A sync copies its file, so the copies are what a power loss would leave, however the file was written.
 * Creating, renaming and deleting a file count as durable at once.
 */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name)) dlsym(RTLD_NEXT, #name))
/* Long enough that a backend which does not wait for its sync returns before the sync completes. */
#define SYNC_MICROS 20000

/* Held while a file changes, so that an image is of one instant. */
static pthread_mutex_t lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;
/* The latest synced copy of each file. */
static struct { ino_t inode; int copy; } synced[65536];
static int files, copies, traced, traced_writes, image_is_live;
static volatile char fault; /* the first letter of a Disk.Fault */
static char trace[64], image[PATH_MAX];

static const char *folder(void) { return getenv("TCK_FOLDER"); }
static const char *work(void) { return getenv("TCK_WORK"); }
static int in_folder(const char *path) { return strncmp(path, folder(), strlen(folder())) == 0; }

static int in_database(int fd, char *path) {
  char link[32];
  int saved = errno;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  path[length < 0 ? 0 : length] = 0;
  errno = saved;
  return in_folder(path);
}

static void mark(const char *name) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", work(), name);
  close(open(path, O_CREAT | O_WRONLY, 0600));
}

static int fails(char kind) {
  if (fault != kind) return 0;
  mark("failed");
  errno = EIO;
  return 1;
}

/* Keeps holes, because some databases map huge sparse files. A missing source gives an empty file. */
static void copy_file(const char *from, const char *to) {
  int in = open(from, O_RDONLY), out = open(to, O_CREAT | O_WRONLY | O_TRUNC, 0600);
  for (off_t at = 0; in >= 0 && (at = lseek(in, at, SEEK_DATA)) >= 0;) {
    off_t end = lseek(in, at, SEEK_HOLE);
    lseek(out, at, SEEK_SET);
    if (sendfile(out, in, &at, end - at) <= 0) break;
  }
  if (in >= 0 && syscall(SYS_ftruncate, out, lseek(in, 0, SEEK_END)) != 0) abort();
  close(in);
  close(out);
}

static char *copy_path(int copy, char *path) {
  snprintf(path, PATH_MAX, "%s/synced-%d", work(), copy);
  return path;
}

static int find(ino_t inode) {
  int i = 0;
  while (i < files && synced[i].inode != inode) i++;
  return i;
}

/* Makes the present contents of a file durable, after a delay. */
static void persist(const char *path, int micros) {
  struct stat status;
  char to[PATH_MAX];
  pthread_mutex_lock(&lock);
  if (stat(path, &status) == 0 && S_ISREG(status.st_mode)) {
    int i = find(status.st_ino), copy = ++copies;
    if (i == files) {
      open(path, O_RDONLY | O_CLOEXEC); /* never closed, so that no other file gets this inode */
      synced[files++].inode = status.st_ino;
    }
    copy_file(path, copy_path(copy, to));
    pthread_mutex_unlock(&lock);
    usleep(micros);
    pthread_mutex_lock(&lock);
    unlink(copy_path(synced[i].copy < copy ? synced[i].copy : copy, to));
    if (synced[i].copy < copy) synced[i].copy = copy;
  }
  pthread_mutex_unlock(&lock);
}

static int persist_entry(const char *path, const struct stat *status, int type) {
  persist(path, 0);
  return 0;
}

static int save_entry(const char *path, const struct stat *status, int type) {
  char from[PATH_MAX], to[2 * PATH_MAX];
  snprintf(to, sizeof to, "%s%s", image, path + strlen(folder()) - 1);
  if (type == FTW_D) mkdir(to, 0700);
  if (type == FTW_F && S_ISREG(status->st_mode))
    copy_file(image_is_live ? path : copy_path(synced[find(status->st_ino)].copy, from), to);
  return 0;
}

static void save(const char *name, int live) {
  snprintf(image, sizeof image, "%s/%s", work(), name);
  image_is_live = live;
  ftw(folder(), save_entry, 16);
}

/* Precedes each write and sync. A trace saves every sync, the first writes and ever fewer later ones. */
static void before_change(int is_sync) {
  char name[128];
  pthread_mutex_lock(&lock);
  mark("written");
  if (trace[0] && traced < 40 && (is_sync || ++traced_writes <= 4 || !(traced_writes & (traced_writes - 1)))) {
    snprintf(name, sizeof name, "%s-%d", trace, ++traced);
    save(name, 1);
  }
  pthread_mutex_unlock(&lock);
}

static int sync_path(const char *path) {
  if (fails('S')) return -1;
  before_change(1);
  persist(path, SYNC_MICROS);
  return 0;
}

static void obey(const char *text, size_t length) {
  char line[128] = "", verb[16] = "", name[64] = "";
  memcpy(line, text, length < sizeof line ? length : sizeof line - 1);
  sscanf(line, "%15s %63s", verb, name);
  pthread_mutex_lock(&lock);
  if (!strcmp(verb, "begin")) ftw(folder(), persist_entry, 16);
  if (!strcmp(verb, "power") || !strcmp(verb, "kill")) save(name, verb[0] == 'k');
  if (!strcmp(verb, "trace") || !strcmp(verb, "end")) strcpy(trace, name), traced = traced_writes = 0;
  if (!strcmp(verb, "fail")) fault = name[0];
  pthread_mutex_unlock(&lock);
}

#define WRITE(type, name, parameters, arguments, otherwise) \
  type name parameters { \
    char path[PATH_MAX]; \
    if (!in_database(fd, path)) { otherwise; return REAL(name) arguments; } \
    if (fails('W')) return -1; \
    __typeof__(&name) real = REAL(name); \
    before_change(0); \
    pthread_mutex_lock(&lock); \
    type result = real arguments; \
    pthread_mutex_unlock(&lock); \
    return result >= 0 && (fcntl(fd, F_GETFL) & O_DSYNC) && sync_path(path) ? -1 : result; \
  }
WRITE(ssize_t, write, (int fd, const void *b, size_t n), (fd, b, n),
      if (!strncmp(path, work(), strlen(work())) && !strcmp(path + strlen(work()), "/control")) obey(b, n))
WRITE(ssize_t, pwrite, (int fd, const void *b, size_t n, off_t at), (fd, b, n, at), )
WRITE(ssize_t, pwrite64, (int fd, const void *b, size_t n, off64_t at), (fd, b, n, at), )
WRITE(ssize_t, writev, (int fd, const struct iovec *v, int n), (fd, v, n), )
WRITE(ssize_t, pwritev, (int fd, const struct iovec *v, int n, off_t at), (fd, v, n, at), )
WRITE(ssize_t, pwritev64, (int fd, const struct iovec *v, int n, off64_t at), (fd, v, n, at), )
WRITE(int, ftruncate, (int fd, off_t n), (fd, n), )
WRITE(int, ftruncate64, (int fd, off64_t n), (fd, n), )

#define READ(name, parameters, arguments) \
  ssize_t name parameters { \
    char path[PATH_MAX]; \
    return fault == 'R' && in_database(fd, path) && fails('R') ? -1 : REAL(name) arguments; \
  }
READ(read, (int fd, void *b, size_t n), (fd, b, n))
READ(pread, (int fd, void *b, size_t n, off_t at), (fd, b, n, at))
READ(pread64, (int fd, void *b, size_t n, off64_t at), (fd, b, n, at))
READ(readv, (int fd, const struct iovec *v, int n), (fd, v, n))

int fsync(int fd) { char path[PATH_MAX]; return in_database(fd, path) ? sync_path(path) : REAL(fsync)(fd); }
int fdatasync(int fd) { return fsync(fd); }
int syncfs(int fd) { return fails('S') ? -1 : ftw(folder(), persist_entry, 16); }
void sync(void) { syncfs(-1); }

int msync(void *address, size_t length, int flags) {
  char line[PATH_MAX + 128], path[PATH_MAX] = "";
  unsigned long from = 0, to = 0, at = (unsigned long) address;
  FILE *maps = fopen("/proc/self/maps", "r");
  while ((at < from || at >= to) && fgets(line, sizeof line, maps)) {
    path[0] = 0;
    sscanf(line, "%lx-%lx %*s %*s %*s %*s %4095[^\n]", &from, &to, path);
  }
  fclose(maps);
  return (flags & MS_SYNC) && in_folder(path) ? sync_path(path) : REAL(msync)(address, length, flags);
}

int rename(const char *from, const char *to) {
  __typeof__(&rename) real = REAL(rename);
  pthread_mutex_lock(&lock);
  int result = real(from, to);
  pthread_mutex_unlock(&lock);
  return result;
}
