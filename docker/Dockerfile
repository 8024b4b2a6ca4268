# The image for every AkkaKv node; a container's configuration decides its roles.
#   docker build -f docker/Dockerfile -t akkakv .
#   docker run -p 6379:6379 -e AKKAKV_GATEWAY_PASSWORD=secret akkakv
#   docker run -p 6379:6379 akkakv redis-server --requirepass secret --appendonly yes
# It can replace the images of Redis and Valkey: the same commands, files and volume, and redis-cli or valkey-cli for health checks.
# The base images are build arguments, so that the image can be built without a registry, as docker/try-topology does.
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/runtime:11.0

FROM ${SDK_IMAGE} AS build
# A directory in the build context that holds an already published akkakv. Empty: akkakv is compiled in this build.
ARG PUBLISHED=
WORKDIR /source
COPY . .
RUN if [ -n "$PUBLISHED" ]; then cp -r "$PUBLISHED" /app; else dotnet publish src/AkkaKv.Server -c Release -o /app; fi

FROM ${RUNTIME_IMAGE}
LABEL org.opencontainers.image.title="AkkaKv" org.opencontainers.image.version="1.1.0"
RUN command -v redis-cli || { apt-get update && apt-get install -y --no-install-recommends redis-tools && rm -rf /var/lib/apt/lists/*; }
# Debian's package restricts access to this directory, but the servers' files are mounted there.
RUN mkdir -p /etc/redis && chmod 755 /etc/redis
COPY --from=build /app /app
COPY hocon /etc/akkakv
COPY docker/entrypoint /usr/local/bin/akkakv-entrypoint
COPY docker/program /usr/local/bin/akkakv
RUN cd /usr/local/bin && for name in redis-server redis-sentinel valkey-server valkey-sentinel; do ln -s akkakv $name; done && ln -s "$(command -v redis-cli)" valkey-cli
# as-redis is a set-user-ID copy of setpriv, owned by the user of Redis's image (999); docker/program explains why.
RUN cd /usr/local/bin && cp "$(command -v setpriv)" as-redis && chown 999 as-redis && chmod 4755 as-redis
# Only the node's data and state are written, so the root file system can be read-only.
RUN mkdir /data && chown 1654:1654 /data
VOLUME /data
# .NET's diagnostics port is off because it needs a writable /tmp. With DOTNET_RUNNING_IN_CONTAINER, which Microsoft's images also set, error messages say what
# to change in a compose file.
ENV AKKAKV_DATA_DIR=/data DOTNET_EnableDiagnostics=0 DOTNET_RUNNING_IN_CONTAINER=true
# Keep the background JIT thread alive. If it had to be started again while the process is at its limit of processes or open files, .NET would end the process.
ENV DOTNET_TC_BackgroundWorkerTimeoutMs=FFFFFFFF
USER 1654:1654
EXPOSE 6379 6380 26379 7100 8080
STOPSIGNAL SIGTERM
ENTRYPOINT ["akkakv-entrypoint"]
CMD ["node", "/etc/akkakv/container.conf"]
