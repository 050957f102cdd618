! The library's routines, a lock, and output from a parallel region.
program right
  use omp_lib
  implicit none
  integer :: total
  integer(omp_lock_kind) :: lock
  total = 0
  call omp_set_num_threads(3)
  call omp_init_lock(lock)
!$omp parallel
  print '(a, i0)', 'thread ', slowly(omp_get_thread_num())
  call omp_set_lock(lock)
  total = total + 1
  call omp_unset_lock(lock)
!$omp end parallel
  call omp_destroy_lock(lock)
  print '(a, i0)', 'total ', total
contains
  ! Long enough for other threads to get a turn in the middle of the PRINT.
  integer function slowly(n)
    integer, intent(in) :: n
    integer :: i, cells(100)
    do i = 1, 100000
      cells(mod(i, 100) + 1) = n
    end do
    slowly = cells(1)
  end function
end program
