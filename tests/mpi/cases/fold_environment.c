// A reduction computes as the rank itself would: with its mode of rounding, its flags, and wrapping integers. Two ranks.
#include <fenv.h>
#include <float.h>
#include <limits.h>
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

#define CHECK(holds) ((holds) ? (void)0 : (void)(printf("rank %d, line %d: %s\n", rank, __LINE__, #holds), exit(1)))
static int rank;

static double of_doubles(double of_first, double of_second, MPI_Op op) {
  double mine = rank == 0 ? of_first : of_second;
  double result;
  MPI_Allreduce(&mine, &result, 1, MPI_DOUBLE, op, MPI_COMM_WORLD);
  return result;
}

#define REDUCES(T, type, of_first, of_second, op, expected)   \
  do {                                                        \
    T mine[2] = {1, rank == 0 ? (of_first) : (of_second)};    \
    T result[2];                                              \
    MPI_Allreduce(mine, result, 2, type, op, MPI_COMM_WORLD); \
    CHECK(result[0] == (op == MPI_SUM ? 2 : 1));              \
    CHECK(result[1] == (expected));                           \
  } while (0)

static void types(void) {
  REDUCES(int, MPI_INT, INT_MAX, 1, MPI_SUM, INT_MIN);
  REDUCES(int, MPI_INT, -1, 1, MPI_MAX, 1);
  REDUCES(unsigned, MPI_UNSIGNED, UINT_MAX, 1, MPI_MAX, UINT_MAX);
  REDUCES(long, MPI_LONG, UINT_MAX, 1, MPI_SUM, 1L << 32);
  REDUCES(long, MPI_LONG, -1, 1, MPI_MIN, -1);
  REDUCES(unsigned long, MPI_UNSIGNED_LONG, ULONG_MAX, 1, MPI_MIN, 1);
  REDUCES(float, MPI_FLOAT, 0.5F, 0.25F, MPI_SUM, 0.75F);
  REDUCES(double, MPI_DOUBLE, -2, -3, MPI_MAX, -2);
}

static void flags(void) {
  feclearexcept(FE_ALL_EXCEPT);
  CHECK(of_doubles(1, 2, MPI_SUM) == 3);
  CHECK(!fetestexcept(FE_INEXACT));
  CHECK(of_doubles(1, 0x1p-60, MPI_SUM) == 1);
  CHECK(fetestexcept(FE_INEXACT));
  CHECK(of_doubles(1, 0x1p-60, MPI_SUM) == 1);
  CHECK(isinf(of_doubles(DBL_MAX, DBL_MAX, MPI_SUM)));
  CHECK(fetestexcept(FE_OVERFLOW));
}

static void rounding(void) {
  feraiseexcept(FE_INEXACT);
  fesetround(FE_UPWARD);
  CHECK(of_doubles(1, 0x1p-60, MPI_SUM) > 1);
  fesetround(FE_TOWARDZERO);
  CHECK(of_doubles(1, -0x1p-60, MPI_SUM) < 1);
  fesetround(FE_DOWNWARD);
  CHECK(signbit(of_doubles(1, -1, MPI_SUM)));
  fesetround(FE_TONEAREST);
  CHECK(!signbit(of_doubles(1, -1, MPI_SUM)));
}

int main(int argc, char** argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  types();
  flags();
  rounding();
  MPI_Finalize();
  return 0;
}
