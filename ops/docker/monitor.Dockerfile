# `orrery health`, `monitor` and `alerts` in an image. From the root of the repository:
#   docker build -f ops/docker/monitor.Dockerfile -t orrery-monitor .
FROM debian:12 AS build
RUN apt-get update \
    && apt-get install -y --no-install-recommends clang-22 pkg-config meson ninja-build libglib2.0-dev \
       libyaml-dev libxxhash-dev libssl-dev libsqlite3-dev libcurl4-openssl-dev \
    && rm -rf /var/lib/apt/lists/*
# Debian 12 has no package of GCC 16.
ENV CC=clang-22
WORKDIR /source
COPY . .
RUN meson setup /build --buildtype release --prefix /usr -Ddaemon=false -Dbalance=false -Dtests=false -Dbench=false \
    && ninja -C /build orrery \
    && strip /build/orrery /build/orrery-monitor

FROM debian:12-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends libglib2.0-0 libyaml-0-2 libssl3 libsqlite3-0 libcurl4 ca-certificates \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --system --home-dir /data --create-home orrery
COPY --from=build /build/orrery /build/orrery-monitor /usr/bin/
USER orrery
WORKDIR /data
VOLUME /data
ENTRYPOINT ["orrery"]
