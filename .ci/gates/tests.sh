# shellcheck shell=bash
# The gates that run what `./faultline test --all` adds. The last gate of a label takes all that the others leave, so no test is lost.

of_programs='^(cli[.](maelstrom|own_files|servers|test|traffic|user_faults|variables)|(capture|containers|images|linux|servers)[.])'
of_releases='^released[.]'
of_installing='^(install|build[.])'
of_project='[./]project[.-]'

gate_long_programs() { ./faultline test -L '^long$' -R "$of_programs"; }
gate_released() { ./faultline test -L '^long$' -R "$of_releases"; }
gate_install() { ./faultline test -L '^long$' -R "$of_installing"; }
gate_long() { ./faultline test -L '^long$' -E "$of_programs|$of_releases|$of_installing"; }

gate_mutants() { ./faultline test -L '^mutants$'; }
gate_pages() { ./faultline test -L '^pages$'; }

gate_course_project() { ./faultline test -L '^labs$' -R "$of_project"; }
gate_labs() { ./faultline test -L '^labs$' -E "$of_project"; }

gate_liveness() {
  ./faultline test -R '^recovery[.]known$' # it also builds the reference
  python3 -B tests/nemesis/every.py build/release/bin/simulate 1 3
  JOBS=$(nproc) python3 -B tests/recovery/harmless.py build/release/bin/simulate
  python3 -B tests/recovery/compare.py build/release/bin 1 5000
}
