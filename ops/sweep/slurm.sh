#!/bin/sh
#SBATCH --job-name=orrery
# One task of a Slurm array runs one shard of a sweep or hunt, and saves it for `orrery merge DIR`.
#
#   sbatch --wait --array=1-8 ops/sweep/slurm.sh DIR sweep --seeds 1..10000 FILE...
#   sbatch --wait --array=1-8 --cpus-per-task=16 ops/sweep/slurm.sh DIR hunt --for 8h
#   PARTS=8 sbatch --wait --array=2,5-7 ...       only the parts that `merge` misses
#
# The nodes must share DIR, the scenarios and the program. ORRERY names the program if it is not in PATH.
set -u
if [ $# -lt 2 ] || [ -z "${SLURM_ARRAY_TASK_ID:-}" ]; then
    echo "usage: sbatch --array=1-N $0 DIR sweep|hunt [ARGUMENT...]" >&2
    exit 64
fi
directory=$1
command=$2
shift 2
mkdir -p "$directory" || exit 74

"${ORRERY:-orrery}" "$command" --quiet --jobs "${SLURM_CPUS_PER_TASK:-1}" \
    --shard "$SLURM_ARRAY_TASK_ID/${PARTS:-$SLURM_ARRAY_TASK_COUNT}" \
    --part "$directory/$SLURM_ARRAY_TASK_ID.orrery-part" "$@"
code=$?
# The exit codes 0 to 3 are verdicts: the task has done its work, and `merge` reports them.
[ $code -le 3 ] || exit $code
