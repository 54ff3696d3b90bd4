#!/usr/bin/env bash
# What README.md, docs/ and the manual pages say exists, and what exists is in the manual pages.
#   tests/checks/docs.sh ORRERY ORRERYD
# shellcheck disable=SC2016 # the back-ticks are those of the texts
set -uo pipefail
orrery=$(realpath "$1")
orreryd=$(realpath "$2")
cd "$(dirname "$0")/../.." || exit
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
pages=(README.md CHANGELOG.md CONTRIBUTING.md plots/README.md docs/*.md)
status=0
complain() { printf '%s\n' "$*"; status=1; }
options_in() { grep -oE -- '(^|[^a-zA-Z0-9-])--[a-z][a-z-]+' | grep -oE -- '--[a-z-]+' | sort -u; }
knows() { grep -qxE -- "$1" "$2"; }

# What there is.
for program in "$orrery" "$orreryd" ./dev; do
    "$program" --help >"$work/$(basename "$program")" 2>&1 || complain "$program has no --help"
done
awk '/^  [a-z]/ { print $1 }' "$work/orrery" >"$work/commands"
awk '/^  [a-z]/ { print $1 }' "$work/dev" >"$work/dev-commands"
{ options_in <"$work/orreryd"; printf '%s\n' --explain --translate --help --version; } | sort -u >"$work/orreryd-options"
echo --version >"$work/options"
while read -r command; do
    "$orrery" help "$command" | options_in >"$work/options-$command"
    echo --help >>"$work/options-$command"
    cat "$work/options-$command" >>"$work/options"
done <"$work/commands"
if [ "$(wc -l <"$work/commands")" -le 5 ] || [ "$(wc -l <"$work/options")" -le 30 ]; then
    complain "the help of $orrery is not understood here"
fi

# Commands and their options in running text and examples: ./dev X, orrery X --option, orreryd --key.
cat "${pages[@]}" man/*.scd scenarios/*.yaml |
    tr -d '*_' >"$work/texts"
while read -r command; do
    knows "$command" "$work/dev-commands" || complain "./dev $command is mentioned; there is no such"
done < <(grep -oE '\./dev [a-z][a-z0-9-]*' "$work/texts" | awk '{ print $2 }' | sort -u)
while read -r line; do
    command=$(awk '{ print $2 }' <<<"$line")
    knows "$command" "$work/commands" ||
        { complain "\`$line\`: there is no command $command"; continue; }
    while read -r option; do
        [ -z "$option" ] || knows "$option" "$work/options-$command" ||
            complain "\`$line\`: orrery $command has no $option"
    done < <(options_in <<<"$line")
done < <(grep -oE '(`|^ +|^\*?)(build/)?orrery [a-z]+[^`#]*' "$work/texts" | sed 's/^[` ]*//; s/   .*//' | sort -u)
while read -r option; do
    knows "$option" "$work/orreryd-options" || complain "man/orreryd.1.scd: orreryd has no $option"
done < <(tr -d '*_' <man/orreryd.1.scd | sed 's/--KEY//g; s/--key//g' | options_in)

# The first command of a page can be typed as it stands, and needs nothing that `./dev` does not install.
for page in docs/*.md; do
    first=$(grep -m 1 -E '^    [a-z./]' "$page" | sed -E 's/^ +//; s/  .*//')
    case "$first" in
    *...* | *'<'*) complain "$page: \`$first\` cannot be typed as it stands" ;;
    'orrery run '* | 'orrery balance'*)
        read -ra words <<<"$first"
        [ "${words[1]}" != balance ] || words+=(--seeds 2)
        (cd "$work" && "$orrery" "${words[@]:1}" >out 2>&1) || complain "$page: \`$first\` fails: $(tail -3 "$work/out")"
        ;;
    '' | ./dev* | orrery* | redis-cli*) ;;
    *) complain "$page begins with \`$first\`, which not everybody has" ;;
    esac
done

# Every option of every command is in orrery(1), and orrery(1) has no other.
tr -d '*_' <man/orrery.1.scd | options_in >"$work/manual"
while read -r option; do
    knows "$option" "$work/manual" || complain "man/orrery.1.scd does not mention $option"
done < <(sort -u "$work/options")
while read -r option; do
    knows "$option" "$work/options" || complain "man/orrery.1.scd mentions $option; there is no such"
done <"$work/manual"
while read -r command; do
    grep -qE "\*$command\*" man/orrery.1.scd || complain "man/orrery.1.scd does not mention the command $command"
done <"$work/commands"

# Files that are linked or drawn, from where the page is; and those that are named, from here.
for page in "${pages[@]}"; do
    while read -r file; do
        [ -e "$(dirname "$page")/$file" ] || complain "$page: there is no $file"
    done < <(grep -oE '\]\([^)#]+|srcset="[^"]+"|src="[^"]+"' "$page" |
        sed -E 's/^(\]\(|srcset="|src=")//; s/"$//' | grep -v '^http' | sort -u)
    while IFS='#' read -r file anchor; do
        sed -nE 's/^#+ //p' "$(dirname "$page")/${file:-${page##*/}}" | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\n-' >"$work/anchors"
        knows "$anchor" "$work/anchors" || complain "$page: there is no heading $file#$anchor"
    done < <(grep -oE '\]\([^):]*#[^)]+' "$page" | cut -c3- | sort -u)
done
while read -r file; do
    [ -e "$file" ] || complain "the documentation names $file; there is no such"
done < <(cat "${pages[@]}" | grep -oE '(scenarios|tests|plots|bench|core)/[a-zA-Z0-9/._-]+\.(yaml|sh|py|md|h|c)' |
    grep -vE 'scenarios/new.yaml|tests/FOLDER/test_NAME.c' | sort -u)
while read -r name; do
    grep -qE "^    $name\)" bench/run-all || complain "./dev bench $name is mentioned; there is no such"
done < <(cat "${pages[@]}" | grep -oE '`\./dev bench [a-z0-9 ]+`' | tr -d '`' | cut -d' ' -f3- | tr ' ' '\n')

# The walks name functions that exist, and the page of the architecture names every folder.
while IFS='|' read -r _ file functions _; do
    for name in ${functions//,/}; do
        grep -q "^$name(" "${file// /}" || complain "docs/architecture.md:${file}has no function $name"
    done
done < <(grep '^| `[^`]*\.c` | `' docs/architecture.md | tr -d '`')
for folder in {core,core/node,sim,tools}/*/; do
    grep -qF "\`${folder%/}\`" docs/architecture.md || complain "docs/architecture.md does not describe $folder"
done

# The scenarios of the documentation are in the language, and hold.
awk -v to="$work/readme" '/^```yaml$/ { inside = 1; count++; next } /^```/ { inside = 0 } inside { print > (to "-" count ".yaml") }' "${pages[@]}"
for file in "$work"/readme-*.yaml; do
    "$orrery" run -q "$file" >"$work/out" 2>&1 || { complain "a scenario of the documentation does not hold:"; cat "$work/out"; }
done
exit $status
