// `hog threads` starts threads until the kernel refuses, and takes each one that becomes free. `hog memory` fills
// memory until it is killed. Both are only for the guest, and end by themselves.
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { secondsMax = 240, threadsMax = 30000, stackBytes = 32768, megabytesMax = 4096 };

static void *rest(void *unused) {
  pause();
  return unused;
}

static void takeThreads(void) {
  pthread_attr_t small;
  pthread_attr_init(&small);
  pthread_attr_setstacksize(&small, stackBytes);
  pthread_attr_setguardsize(&small, 0);

  pthread_t thread;
  int count = 0;
  while (count < threadsMax && pthread_create(&thread, &small, rest, NULL) == 0) count++;
  printf("took %d threads\n", count);
  fflush(stdout);

  while (count < threadsMax) {
    if (pthread_create(&thread, &small, rest, NULL) == 0) count++;
    else usleep(50000);
  }
}

static void takeMemory(void) {
  for (int i = 0; i < megabytesMax; i++) {
    char *block = malloc(1 << 20);
    if (block != NULL) memset(block, 1, 1 << 20);
  }
}

int main(int count, char **words) {
  alarm(secondsMax);

  if (count == 2 && strcmp(words[1], "threads") == 0) takeThreads();
  else if (count == 2 && strcmp(words[1], "memory") == 0) takeMemory();
  else return 2;

  return 0;
}
