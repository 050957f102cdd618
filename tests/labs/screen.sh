# shellcheck shell=sh
# fits_screen FILE: FILE has the output of a failing `lab check`. With the next prompt, it fits a terminal of 80 x 24. It says what
# was expected, what happened, the seed and the task, in this order. With a story, the task comes first, and may scroll away. So
# may what a machine without a trap assumes, which stands above the stage.
fits_screen() {
  awk '
    length > 80 { bad = bad "line " NR " has more than 80 columns\n" }
    /^(assumed:|- )/ && order == "" { ++scrolled }
    /^     expected / { order = order " expected"; above = NR - 1 }
    /^     but / { order = order " but" }
    /^     A short run / { order = order " story"; scrolled = above }
    /^     (seed |(repeat|long run) .* --seed )[0-9]+/ { order = order " seed" }
    /^     task / { order = order " task" }
    /timer Wake$/ { bad = bad "the story has a line that says nothing\n" }
    END {
      if (NR - scrolled > 23) bad = bad "it has " NR " lines\n"
      if (order != " expected but seed task" && order != " task expected but story seed") bad = bad "it has only, or in this order:" order "\n"
      printf "%s", bad
      exit bad != ""
    }' "$1" || { cat "$1" && exit 1; }
}
