// It takes one read for one request. The requests have 3,000 bytes, which are three segments on Ethernet.
#define GET_LINE(fd, line) (right ? get_line(fd, line) : read(fd, memset(line, 0, 4096), 4095) > 0)
#include "frame.h"
static void begin(void) { open_log(8, 1); }
static int handle(char kind, long n, char* out) { return kind == 'r' ? list(out) : append(n); }
