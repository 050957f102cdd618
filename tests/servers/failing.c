// A server that fails after a second, in the way that its argument names.
#include <assert.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int balance = 41;

static void withdraw(int amount) { assert(amount <= balance); }

static void use_library(void) {
  void* library = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
  void (*report)(const char*, size_t) = dlsym(library, "fuzz_json_data");
  unsigned long (*draw)(void) = dlsym(library, "fuzz_get_random");
  const char* line = "{\"antithesis_assert\": {\"message\": \"never here\", \"assert_type\": \"reachability\", \"hit\": true, "
                     "\"must_hit\": false, \"location\": {\"file\": \"a.c\", \"begin_line\": 7}, \"details\": {\"n\": 3}}}";
  fprintf(stderr, "drawn %lu\n", draw());
  report(line, strlen(line));
}

int main(int argc, char** argv) {
  sleep(1);
  ++balance;
  if (strcmp(argv[1], "child") == 0 && fork() == 0) withdraw(50);
  if (strcmp(argv[1], "library") == 0) use_library();
  if (strcmp(argv[1], "overflow") == 0) balance += 0x7ffffff0;
  if (strcmp(argv[1], "heap") == 0) ((char*)malloc(1))[argc] = 0;
  pause();
}
