# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='temporal' start=15
serve() { exec temporal server start-dev --ip 0.0.0.0 --db-filename temporal.db --headless; }
request() { temporal workflow start --address "$1:7233" --type Any --task-queue any; }
