#!/usr/bin/env bash
# The scripts and styles of the HTML report: tsc checks their types, and Biome lints them and checks their layout.
# Exits with 77 if the two are missing.
#   tests/checks/page.sh [--write]      with --write, Biome formats the files
set -euo pipefail
cd "$(dirname "$0")/../.."
tools=$PWD/build-tools/node/node_modules/.bin
[ -x "$tools/tsc" ] || { echo "tsc and biome are missing: tests/fetch-tools brings them with Node.js 26"; exit 77; }
cd sim/report/page
"$tools/tsc" -p .
"$tools/biome" check --error-on-warnings "$@" .
