# Run `npm pack` first. See docs/operations/install.md.
FROM node:24-bookworm-slim

RUN --mount=type=bind,target=/context \
    npm install --global --offline --cache /tmp/npm /context/opsbro-*.tgz \
    && rm -rf /tmp/npm \
    && install -d -o node -g node -m 700 /data

USER node
ENV OPSBRO_DATA=/data OPSBRO_HOST=0.0.0.0
VOLUME /data
EXPOSE 7788
HEALTHCHECK --start-period=60s CMD ["opsbro", "server", "status"]
ENTRYPOINT ["opsbro"]
CMD ["start"]
