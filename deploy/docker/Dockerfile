# Stator's image; see docs/operate/deploy/containers.md. Build it from the repository's root:
#   docker build -f deploy/docker/Dockerfile -t stator -t stator:0.6.0 .

# Needs JDK 25 and Maven.
ARG BUILD_IMAGE=maven:3.10.3-eclipse-temurin-25
# Needs glibc, libstdc++, Bash, coreutils, grep and sed. The distribution brings its own Java runtime.
ARG BASE_IMAGE=debian:13.6-slim

FROM ${BUILD_IMAGE} AS build
WORKDIR /src
COPY . .
ARG SOURCE_COMMIT
# The context never has a distribution. BUILD_IMAGE can bring one, for a build without Maven Central.
RUN [ -d deploy/target/dist/stator ] || ./build dist --tree-only

FROM ${BASE_IMAGE}
ARG VERSION=0.6.0
ARG SOURCE_COMMIT
LABEL org.opencontainers.image.title="Stator" \
      org.opencontainers.image.description="A self-hosted, distributed, DynamoDB-compatible database" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${SOURCE_COMMIT}"

USER 0
# Health checks in Compose files and CI services usually call curl. Another base can bring its own.
RUN if ! command -v curl && command -v apt-get; then \
      apt-get update -q && apt-get install -y -q --no-install-recommends curl && rm -rf /var/lib/apt/lists/*; \
    fi
# A new named volume takes the owner of its mount point. Compose files for DynamoDB Local use /home/dynamodblocal.
RUN echo 'stator:x:10001:10001:Stator:/tmp:/usr/sbin/nologin' >>/etc/passwd \
 && echo 'stator:x:10001:' >>/etc/group \
 && install -d -o 10001 -g 10001 /data /object-store /home/dynamodblocal /home/dynamodblocal/data
COPY --from=build /src/deploy/target/dist/stator /opt/stator

ENV PATH=/opt/stator/bin:$PATH HOME=/tmp
# Makes `stator local` default to this volume, and to all interfaces unless the container uses the host's network.
ENV STATOR_CONTAINER_VOLUME=/data
USER 10001:10001
VOLUME /data

# The API, the internal ports of `stator server`, and the further ports of separate roles.
EXPOSE 8000 7100 7101 7102 7103 7104 7200 7201 7202 7302
# The server's JVM options, such as a heap size or an agent's port, must not apply to the check.
HEALTHCHECK --interval=10s --timeout=10s --start-period=2m --retries=3 \
  CMD ["env", "-u", "STATOR_JAVA_OPTS", "-u", "JAVA_TOOL_OPTIONS", "-u", "JDK_JAVA_OPTIONS", "stator", "health", "--ready"]
ENTRYPOINT ["/opt/stator/bin/stator"]
CMD ["local"]
