# Build in the unpacked archive. See docs/operating/production.md, "Run in a container".
FROM eclipse-temurin:17-jre

RUN useradd --uid 10001 --user-group --no-create-home --home-dir /var/lib/stillpoint stillpoint \
 && install -d -m 0700 -o stillpoint -g stillpoint /var/lib/stillpoint /var/lib/stillpoint/etc

COPY LICENSE THIRD-PARTY.md /opt/stillpoint/
COPY bin /opt/stillpoint/bin
COPY lib /opt/stillpoint/lib
COPY bundles /opt/stillpoint/bundles

ENV PATH=/opt/stillpoint/bin:$PATH \
    STILLPOINT_DATA=/var/lib/stillpoint \
    STILLPOINT_CLASS_CACHE=/var/cache/stillpoint \
    STILLPOINT_JAVA_OPTS=-XX:MaxRAMPercentage=50
RUN install -d /var/cache/stillpoint && stillpoint cache-classes
USER 10001
WORKDIR /var/lib/stillpoint
VOLUME /var/lib/stillpoint
EXPOSE 8000
ENTRYPOINT ["stillpoint"]
