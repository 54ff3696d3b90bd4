#!/usr/bin/env bash
# An embedder's program, in C and in C++, against the installed library alone; and the
# examples of the documentation, which must compile and say what it says they do.
#   tests/checks/embed.sh DIRECTORY
# With ORR_TEST_ALL=1, as in `./dev sweep`, the library is optimised across files, as in the packages.
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$(realpath -m "$1")
mkdir -p "$root"
# In a folder beside build/, and with its options, ccache has all objects already.
build="build-embed"
options=()
[ -z "${ORR_TEST_ALL:-}" ] || options=(-Doptimization=0 -Db_lto=true)
rm -rf $build
meson setup $build --prefix /usr --libdir lib -Dtests=false -Dbench=false \
    -Dsimulator=false -Ddaemon=false -Dprecompile=true "${options[@]}" >/dev/null
meson compile -C $build >/dev/null
DESTDIR="$root/sysroot" meson install -C $build >/dev/null
export PKG_CONFIG_PATH="$root/sysroot/usr/lib/pkgconfig"
config() { pkg-config --define-variable=prefix="$root/sysroot/usr" "$@" orrery; }
cflags=$(config --cflags)
flags="$cflags $(config --libs)"
case "$flags" in *glib*) echo "an embedder must not need GLib's flags: $flags"; exit 1 ;; esac
fail() { echo "$*"; exit 1; }
include=$root/sysroot/usr/include/orrery
! readelf -SW "$root/sysroot/usr/lib/liborrery.a" | grep -c '\.gnu\.lto_' >/dev/null ||
    fail "liborrery.a has gcc's bytecode, which makes each link slow"
for header in core/include/orrery/*.h; do
    [ "${header##*/}" = orrery.h ] || grep -qF "<orrery/${header##*/}>" "$include/orrery.h" || fail "orrery.h lacks $header"
done
while read -r cited; do
    [ -e "$include/$cited" ] || fail "a public header cites $cited, which is not installed"
done < <(grep -hv '^#include' "$include"/*.h | grep -oE '[a-z_/-]{2,}\.(c|h|md)\b' | sort -u)
version=$(config --modversion)
macros=$(echo ORR_VERSION_MAJOR.ORR_VERSION_MINOR.ORR_VERSION_PATCH ORR_VERSION_STRING | gcc -E -P -include "$include/version.h" -)
[ "$(tr -d ' \n' <<<"$macros")" = "$version\"$version\"" ] || fail "version.h says $macros, and meson.build $version"
# Programs that were written for released versions may be in C11 or C++17, so the headers stay valid in these.
strict=(-pedantic -Wall -Wextra -Werror)
for header in "$root"/sysroot/usr/include/orrery/*.h; do
    printf '#include <orrery/%s>\nint main(void) { return 0; }\n' "$(basename "$header")" >"$root/one.c"
    gcc -std=c11 "${strict[@]}" -fsyntax-only "$root/one.c" $cflags
    g++ -std=c++17 "${strict[@]}" -fsyntax-only -x c++ "$root/one.c" $cflags
done
for compiler in "gcc -std=c11" "${CC:-cc} -std=c23" "g++ -x c++ -std=c++17" "g++ -x c++ -std=c++23"; do
    $compiler "${strict[@]}" -include orrery/orrery.h tests/checks/embed/embedder.c -o "$root/embedder" $flags
    LD_LIBRARY_PATH="$root/sysroot/usr/lib" "$root/embedder"
done
for compiler in gcc clang-22; do # the archive is for any of them, though ours optimised across files
    "$compiler" -std=c11 tests/checks/embed/embedder.c -o "$root/static" $cflags \
        "$root/sysroot/usr/lib/liborrery.a" -lglib-2.0 -lm
    "$root/static"
done

# Another meson project gets the library alone: by wrap-git, without options, and from a repository that has
# nothing but the library, so that no other part can be needed.
parent=$root/parent
mkdir -p "$root/upstream" "$parent/subprojects"
cp -r meson.build meson_options.txt core "$root/upstream"
git -C "$root/upstream" init -q
git -C "$root/upstream" add .
git -C "$root/upstream" -c user.name=test -c user.email=test@localhost commit -qm "The library"
cp tests/checks/embed/embedder.c "$parent"
cat >"$parent/subprojects/orrery.wrap" <<END
[wrap-git]
url = file://$root/upstream
revision = HEAD
[provide]
dependency_names = orrery
END
cat >"$parent/meson.build" <<'END'
project('parent', 'c')
executable('parent', 'embedder.c', dependencies: dependency('orrery'))
executable('parent-shared', 'embedder.c', dependencies: dependency('orrery', static: false))
END
env -u PKG_CONFIG_PATH meson setup "$parent/build" "$parent" --buildtype plain --force-fallback-for orrery \
    >"$root/said" 2>&1 || { cat "$root/said"; exit 1; }
! grep -E 'dependency (gsl|yaml-0.1|libuv|openssl|cunit) ' "$root/said" ||
    { echo "a parent project needs only the library"; exit 1; }
ninja -C "$parent/build" parent parent-shared >"$root/said" || { tail -30 "$root/said"; exit 1; }
"$parent/build/parent"
"$parent/build/parent-shared"

# CMake finds what is installed. packages.sh tries a project for an older CMake, as users of release 0.1 have.
if echo 'cmake_minimum_required(VERSION 4.4)' >"$root/version.cmake" && cmake -P "$root/version.cmake" 2>/dev/null; then
    mkdir -p "$root/cmake"
    cp tests/checks/embed/embedder.c "$root/cmake"
    cat >"$root/cmake/CMakeLists.txt" <<'END'
cmake_minimum_required(VERSION 4.4)
project(parent C)
find_package(orrery 0.999 QUIET)
if(orrery_FOUND)
  message(FATAL_ERROR "an older library satisfies the wish for a newer one")
endif()
find_package(orrery 0.1 REQUIRED)
add_executable(parent embedder.c)
target_link_libraries(parent orrery::orrery)
END
    for static in OFF ON; do
        { cmake -S "$root/cmake" -B "$root/cmake/$static" -DCMAKE_PREFIX_PATH="$root/sysroot/usr" \
            -Dorrery_USE_STATIC_LIBS=$static && cmake --build "$root/cmake/$static"; } >"$root/said" 2>&1 ||
            { cat "$root/said"; exit 1; }
        "$root/cmake/$static/parent"
        needed=$(objdump -p "$root/cmake/$static/parent" | grep -c 'NEEDED.*liborrery') || true
        [ "$static$needed" = OFF1 ] || [ "$static$needed" = ON0 ] ||
            { echo "orrery_USE_STATIC_LIBS=$static links the other library"; exit 1; }
    done
else
    echo "skipped: find_package(orrery), because CMake 4.4 is not installed"
fi

# Each ```c block of the documentation is a whole program, in the order of `says`.
says=('^cache-[abc]$' '^earth.?$' '^suspected after [45]\.[0-9] s$' '^5 visits$' '^tea lost$' '^55 55 55$')
awk -v to="$root/readme" '
    /^```c$/ { inside = 1; count++; next }
    /^```/ { inside = 0 }
    inside { print > (to "-" count - 1 ".c") }' README.md docs/embedding.md docs/raft.md
for i in "${!says[@]}"; do
    example=$root/readme-$i
    ${CC:-cc} -std=c23 "${strict[@]}" "$example.c" -o "$example" $flags
    g++ -std=c++23 "${strict[@]}" -x c++ "$example.c" -o "$example-cxx" $flags
    for program in "$example" "$example-cxx"; do
        LD_LIBRARY_PATH="$root/sysroot/usr/lib" "$program" >"$root/said"
        grep -qE -- "${says[$i]}" "$root/said" ||
            { echo "example $i of the documentation does not print ${says[$i]}:"; cat "$root/said"; exit 1; }
    done
done
[ ! -e "$root/readme-${#says[@]}.c" ] ||
    { echo "the documentation has another example: say in $0 what it prints"; exit 1; }
