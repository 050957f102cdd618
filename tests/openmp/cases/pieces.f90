! Threads print into each other's lines. With an argument, a result follows whose digits depend on the schedule.
program pieces
  use omp_lib
  implicit none
  integer :: i, total
  total = 0
  !$omp parallel
  !$omp do schedule(dynamic)
  do i = 1, 24
    !$omp critical
    write (*, '(I0)', advance='no') i * 7
    !$omp end critical
    !$omp critical
    write (*, '("done")')
    !$omp end critical
  end do
  !$omp critical
  total = total * 10 + omp_get_thread_num() + 1
  !$omp end critical
  !$omp end parallel
  if (command_argument_count() > 0) print *, 'result', total
end program
