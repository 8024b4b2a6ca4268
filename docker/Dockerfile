# The image of every AkkaKv process; what a container is, its configuration says.
#   docker build -f docker/Dockerfile -t akkakv .
#   docker run -p 6379:6379 -e AKKAKV_GATEWAY_PASSWORD=secret akkakv
#   docker run -p 6379:6379 akkakv redis-server --requirepass secret --appendonly yes
# It stands in for Redis's and Valkey's: the same commands, files and volume, and redis-cli or valkey-cli for health checks.
# The base images are arguments, so that it can be built where no registry is reachable; docker/try-topology does so.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:10.0
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/runtime:10.0

FROM ${SDK_IMAGE} AS build
# A directory of the context that holds an already published akkakv; empty: it is compiled here.
ARG PUBLISHED=
WORKDIR /source
COPY . .
RUN if [ -n "$PUBLISHED" ]; then cp -r "$PUBLISHED" /app; else dotnet publish src/AkkaKv.Server -c Release -o /app; fi

FROM ${RUNTIME_IMAGE}
RUN command -v redis-cli || { apt-get update && apt-get install -y --no-install-recommends redis-tools && rm -rf /var/lib/apt/lists/*; }
# Debian's package keeps this directory to itself, and files for the servers are mounted there.
RUN mkdir -p /etc/redis && chmod 755 /etc/redis
COPY --from=build /app /app
COPY hocon /etc/akkakv
COPY docker/entrypoint /usr/local/bin/akkakv-entrypoint
COPY docker/program /usr/local/bin/akkakv
RUN cd /usr/local/bin && for name in redis-server redis-sentinel valkey-server valkey-sentinel; do ln -s akkakv $name; done && ln -s "$(command -v redis-cli)" valkey-cli
# With the set-user-ID bit of Redis's user; docker/program says what for.
RUN cd /usr/local/bin && cp "$(command -v setpriv)" as-redis && chown 999 as-redis && chmod 4755 as-redis
# Learned state is the only thing that is ever written; the rest works on a read-only root file system.
RUN mkdir /data && chown 1654:1654 /data
VOLUME /data
# The diagnostics port of .NET would need a writable /tmp. The last one has errors say what a compose file needs; Microsoft's images set it, too.
ENV AKKAKV_DATA_DIR=/data DOTNET_EnableDiagnostics=0 DOTNET_RUNNING_IN_CONTAINER=true
# The compiler's thread stays: .NET ends a process that wants it again and has reached its limit of processes or open files.
ENV DOTNET_TC_BackgroundWorkerTimeoutMs=FFFFFFFF
USER 1654:1654
EXPOSE 6379 6380 26379 7100 8080
STOPSIGNAL SIGTERM
ENTRYPOINT ["akkakv-entrypoint"]
CMD ["node", "/etc/akkakv/container.conf"]
