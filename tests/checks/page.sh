#!/usr/bin/env bash
# The scripts and styles of the HTML report: tsc checks their types, and Biome lints them and checks their layout.
# Exits with 77 if one of the two is missing.
#   tests/checks/page.sh [--write]      with --write, Biome formats the files
set -euo pipefail
cd "$(dirname "$0")/../.."
PATH=$PWD/build-tools/biome/bin:$PATH
command -v tsc >/dev/null || { echo "tsc is missing (node-typescript)"; exit 77; }
tsc -p sim/report/page
command -v biome >/dev/null || { echo "the types are right, but biome is missing (tests/fetch-tools)"; exit 77; }
cd sim/report/page
biome check --error-on-warnings "$@" .
