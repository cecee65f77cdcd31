# Build in a checkout or in the unpacked archive. See docs/operating/containers.md.
FROM debian:trixie-slim AS java
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless maven
COPY bin/make-jre /usr/local/bin/
RUN make-jre /opt/java

FROM java AS server
WORKDIR /source
COPY . .
# Buildah may allow only 1,024 open files, so Maven builds one module at a time and keeps no idle lock files open.
RUN mkdir /opt/stillpoint && cp -R bin LICENSE NOTICE /opt/stillpoint \
 && if [ -f pom.xml ]; then \
      .ci/install-maven /opt/maven \
      && /opt/maven/bin/mvn -ntp -B package -DskipTests -Dassembly.skipAssembly -P '!analysis' -pl runtime/launcher -am \
           -T1 -Daether.named.file-lock.maxCachedChannels=0 \
      && cp -R runtime/launcher/target/stillpoint/* runtime/launcher/src/main/dist/THIRD-PARTY.md /opt/stillpoint; \
    else \
      cp -R bundles lib THIRD-PARTY.md /opt/stillpoint; \
    fi \
 && chmod -R a+rX /opt/stillpoint

FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 stillpoint \
 && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/stillpoint stillpoint \
 && install -d -m 0700 -o stillpoint -g stillpoint /var/lib/stillpoint /var/lib/stillpoint/etc
COPY --from=java /opt/java /opt/java
COPY --from=server /opt/stillpoint /opt/stillpoint

ENV JAVA_HOME=/opt/java \
    LANG=C.UTF-8 \
    PATH=/opt/stillpoint/bin:$PATH \
    STILLPOINT_CLASS_CACHE=/var/cache/stillpoint
RUN install -d /var/cache/stillpoint && stillpoint cache-classes

ENV STILLPOINT_DATA=/var/lib/stillpoint \
    STILLPOINT_HOST=0.0.0.0 \
    STILLPOINT_ADMIN_HOST=0.0.0.0 \
    STILLPOINT_ADMIN_PORT=9800 \
    STILLPOINT_JAVA_OPTS=-XX:MaxRAMPercentage=50
USER 10001:10001
WORKDIR /var/lib/stillpoint
VOLUME /var/lib/stillpoint
EXPOSE 8000 9800
# The admin listener may or may not use TLS.
HEALTHCHECK --interval=5s --timeout=10s --start-period=5m \
  CMD url=127.0.0.1:$STILLPOINT_ADMIN_PORT/health/ready; \
      curl -fsk -m 4 --noproxy '*' http://$url || curl -fsk -m 4 --noproxy '*' https://$url || exit 1
ENTRYPOINT ["stillpoint"]
