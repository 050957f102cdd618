#!/bin/sh
# `simulate lab check` runs this first. If your language has a compiler, call it here, and put its result into the folder build.
