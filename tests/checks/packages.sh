#!/usr/bin/env bash
# The Debian packages install, with the dependencies that they name, and do their main work: a scenario from any
# folder, a server that answers, programs in C and by CMake against the library. dpkg installs into a folder, with a
# copy of this machine's list of packages, so nothing here is changed.
#   tests/checks/packages.sh BUILD      a finished build with the prefix /usr
set -uo pipefail
build=$(realpath "$1")
sources=$(realpath "$(dirname "$0")/../..")
work=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$work"' EXIT
unset ORRERY_SCENARIOS ORRERY_PLOTS
status=0
complain() { printf '%s\n' "$*"; status=1; }
root=$work/root
lib=$root/usr/lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH)
mkdir -p "$work/packages" "$work/else where" "$root/etc" "$root"/var/lib/dpkg/{info,updates}
DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 "$sources/ops/debian/make" "$build" "$work/packages" >"$work/made" || exit 1
[ "$(wc -l <"$work/made")" -eq 5 ] || complain "there are not five packages"
for needed in passwd procps; do # useradd in postinst, and kill in the unit
    dpkg-deb -f "$work"/packages/orrery_*.deb Depends | grep -qw $needed || complain "orrery does not depend on $needed"
done
if command -v lintian >/dev/null; then
    lintian --fail-on error,warning "$work"/packages/*.deb || complain "lintian has objections"
else
    echo "skipped: lintian is not installed"
fi

touch "$root"/etc/{passwd,group,shadow,gshadow}
awk -v RS= -v ORS='\n\n' '!/^Package: (lib)?orrery/' /var/lib/dpkg/status >"$root/var/lib/dpkg/status"
as_root=()
[ "$(id -u)" -eq 0 ] || as_root=(fakeroot)
packages() { "${as_root[@]}" dpkg --root="$root" --force-script-chrootless --path-include='*' "$@" >"$work/log" 2>&1; }
packages -i "$work"/packages/*.deb ||
    { grep -v 'files list file for package' "$work/log"; complain "they do not install"; exit 1; }
grep -q '^orrery:' "$root/etc/passwd" || complain "nobody is there for nodes to run as"
[ "$(stat -c %a "$root/etc/orrery")" = 2770 ] || complain "secrets in /etc/orrery are not safe"
grep -qx 'ExecStart=/usr/bin/orreryd .*' "$root"/lib/systemd/system/orreryd@.service ||
    complain "the unit does not start the server of the package"

cd "$work/else where" || exit 1
"$root/usr/bin/orrery" run first-steps >"$work/out" 2>&1 || { complain "orrery run first-steps:"; cat "$work/out"; }
"$root/usr/bin/orrery" balance --no-time --seeds 2 --keys 1000 >"$work/out" 2>&1 || { complain "orrery balance:"; cat "$work/out"; }
dpkg-deb -f "$work"/packages/orrery_*.deb Depends | grep -q libgsl || complain "orrery does not depend on the library of orrery-balance"
answer=
for _ in {1..5}; do # ports, should one be taken
    port=$((20000 + RANDOM % 2000))
    "$root/usr/bin/orreryd" --port $port --bind 127.0.0.1 --dir "$work/else where" >"$work/log" 2>&1 &
    server=$!
    while kill -0 "$server" 2>/dev/null && [ "$answer" != PONG ]; do
        answer=$(redis-cli -p $port ping 2>/dev/null)
        sleep 0.05
    done
    [ "$answer" != PONG ] || break
    server=
done
[ "$answer" = PONG ] || { complain "orreryd does not start:"; cat "$work/log"; }

kill "$server"
wait "$server" 2>/dev/null
server=

export LD_LIBRARY_PATH=$lib PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_PATH=$lib/pkgconfig
"$sources/tests/checks/apps.sh" "$root/usr/bin/orrery" >"$work/out" 2>&1 || { complain "a user's program:"; cat "$work/out"; }
"$sources/tests/checks/examples.py" "$root/usr/bin/orrery" "$root/usr/share/orrery/examples" >"$work/out" 2>&1 ||
    { complain "the examples:"; tail -40 "$work/out"; }

# The library needs none of the programs' files.
packages -P orrery || { complain "the programs are not removed:"; cat "$work/log"; }
cp "$sources/tests/checks/embed/embedder.c" .
# shellcheck disable=SC2046 # flags are words
{ gcc -std=c11 embedder.c -o embedder $(pkg-config --cflags --libs orrery) && ./embedder; } >"$work/out" 2>&1 ||
    { complain "a program that uses the library:"; cat "$work/out"; }
if command -v cmake >/dev/null; then
    cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.16)
project(parent C)
find_package(orrery 0.1 REQUIRED)
add_executable(parent embedder.c)
target_link_libraries(parent orrery::orrery)
END
    { cmake -B by-cmake -DCMAKE_PREFIX_PATH="$root/usr" && cmake --build by-cmake && by-cmake/parent; } >"$work/out" 2>&1 ||
        { complain "a project of CMake:"; cat "$work/out"; }
fi

soversion=$(objdump -p "$lib/liborrery.so" | sed -n 's/^ *SONAME *liborrery\.so\.//p')
[ ! -e "$lib/liborrery.so.0" ] || complain "programs of 0.1.0 and 0.2.0 would load this library"
packages -P liborrery-dev liborrery{,-sim,-host}"$soversion" || { complain "they are not removed:"; cat "$work/log"; }
[ -z "$(find "$root/usr" -type f 2>/dev/null)" ] || complain "files stay behind: $(find "$root/usr" -type f | head -3)"
exit $status
