# orreryd in a small image. From the root of the repository:
#   docker build -f ops/docker/Dockerfile -t orrery .
FROM debian:12 AS build
RUN apt-get update \
    && apt-get install -y --no-install-recommends clang-22 pkg-config meson ninja-build libglib2.0-dev \
       libyaml-dev libxxhash-dev libuv1-dev liburing-dev libssl-dev liblz4-dev libzstd-dev \
    && rm -rf /var/lib/apt/lists/*
# Debian 12 has no package of GCC 16.
ENV CC=clang-22
WORKDIR /source
COPY meson.build meson_options.txt ./
COPY core core
COPY config config
COPY live live
COPY man man
COPY ops/systemd ops/systemd
# only the server: without the simulator, the tools and the tests
RUN meson setup /build --buildtype release -Db_lto=true --prefix /usr -Dsimulator=false -Dtests=false -Dbench=false \
    && ninja -C /build \
    && DESTDIR=/image meson install -C /build --tags runtime \
    && strip /image/usr/bin/orreryd

FROM debian:12-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends libglib2.0-0 libyaml-0-2 libuv1 liburing2 libssl3 liblz4-1 libzstd1 \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --system --home-dir /data --create-home orrery
COPY --from=build /image/usr/bin/orreryd /usr/bin/orreryd
USER orrery
WORKDIR /data
VOLUME /data
# clients, other nodes, figures
EXPOSE 6379/tcp 16379/tcp 16379/udp 9121/tcp
STOPSIGNAL SIGTERM
ENTRYPOINT ["orreryd", "--dir", "/data", "--metrics-port", "9121"]
