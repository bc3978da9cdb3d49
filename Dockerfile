# Builds from a checkout, or from a directory with a release's tarball. Uses no BuildKit features.
# See docs/operations/containers.md.
FROM node:26-bookworm-slim AS package
WORKDIR /context
COPY . .
RUN set -e; \
    if [ -f package.json ]; then rm -f opsbro-*.tgz; npm pack --loglevel=warn; fi; \
    set -- opsbro-[0-9]*.tgz; \
    if [ "$#" != 1 ] || [ ! -f "$1" ]; then \
      echo "Expected a checkout or one opsbro-VERSION.tgz beside the Dockerfile, found: $*" >&2; exit 1; \
    fi; \
    tar -xzf "$1" --no-same-owner -C /; \
    rm -rf /context/* /context/.next /root/.npm

FROM node:26-bookworm-slim
COPY --from=package /package /usr/local/lib/node_modules/opsbro
RUN ln -s ../lib/node_modules/opsbro/dist/package/dist/agent/container.sh /usr/local/bin/opsbro \
    && install -d -o node -g node -m 700 /data

USER node
ENV OPSBRO_DATA=/data OPSBRO_HOST=0.0.0.0 OPSBRO_INSTALLATION=container
VOLUME /data
EXPOSE 7788
HEALTHCHECK --start-period=5m CMD ["opsbro", "server", "status"]
ENTRYPOINT ["opsbro"]
CMD ["start"]
