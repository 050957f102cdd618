/* Lamport's mutual exclusion for SPIN, as protocols/basics/mutex runs it in lamport.json: three processes enter twice each, over
 * FIFO links. One d_step is one handler, so SPIN stores the states that `simulate explore` stores.
 *
 *   spin -a lamport.pml && cc -O2 -DSAFETY -DNOREDUCE -DNOFAIR -DNOBOUNDCHECK -DNOCOMP -o pan pan.c && ./pan -E -n -m100 -w22
 */
#define N 3
#define ENTRIES 2

#define OUTSIDE 0
#define WAITING 1
#define INSIDE 2

/* A message is one byte: its kind plus its logical time. */
#define REQUEST 64
#define REPLY 128
#define RELEASE 192
#define KIND(message) (message & 192)
#define TIME(message) (message & 63)

/* A link holds at most a release, a request and a reply. */
chan links[N * (N - 1)] = [3] of { byte };
#define LINK(from, to) links[from * (N - 1) + (to + N - from) % N - 1]
#define NEXT(p) ((p + 1) % N)
#define PREVIOUS(p) ((p + N - 1) % N)

byte phase[N], requests[N], clock[N], acknowledged[N];
byte queues[N * N];
#define QUEUED(p, q) queues[p * N + q] /* the time of q's request in p's queue; 0: none */
#define PRECEDES(p, q) (QUEUED(p, q) == 0 || QUEUED(p, p) * N + p < QUEUED(p, q) * N + q)

byte last = N; /* who has entered last: the memory of the claim mutex.one-inside */
hidden byte message;

inline broadcast(p, kind) {
  LINK(p, NEXT(p)) ! kind + QUEUED(p, p);
  LINK(p, PREVIOUS(p)) ! kind + QUEUED(p, p)
}

inline want(p) {
  phase[p] == OUTSIDE && requests[p] < ENTRIES;
  phase[p] = WAITING;
  requests[p]++;
  clock[p]++;
  acknowledged[p] = 0;
  QUEUED(p, p) = clock[p];
  broadcast(p, REQUEST)
}

inline leave(p) {
  phase[p] == INSIDE;
  phase[p] = OUTSIDE;
  broadcast(p, RELEASE);
  QUEUED(p, p) = 0
}

inline receive(p, from) {
  LINK(from, p) ? message;
  if
  :: KIND(message) == REQUEST ->
     clock[p] = (clock[p] > TIME(message) -> clock[p] : TIME(message)) + 1;
     QUEUED(p, from) = TIME(message);
     LINK(p, from) ! REPLY
  :: KIND(message) == REPLY -> acknowledged[p]++
  :: KIND(message) == RELEASE -> QUEUED(p, from) = 0
  fi;
  if
  :: phase[p] == WAITING && acknowledged[p] == N - 1 && PRECEDES(p, NEXT(p)) && PRECEDES(p, PREVIOUS(p)) ->
     assert(last == N || phase[last] != INSIDE);
     phase[p] = INSIDE;
     last = p
  :: else
  fi
}

#define HANDLERS(p) \
  :: d_step { want(p) } \
  :: d_step { leave(p) } \
  :: d_step { receive(p, NEXT(p)) } \
  :: d_step { receive(p, PREVIOUS(p)) }

active proctype group() {
  do
  HANDLERS(0)
  HANDLERS(1)
  HANDLERS(2)
  od
}
