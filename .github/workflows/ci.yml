name: CI

on:
  pull_request:
  push:
    tags: ["v*"]
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

env:
  # Releases bundle this version.
  NODE_VERSION: "26"

jobs:
  # Without root or Debian packages.
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ env.NODE_VERSION }}
          cache: npm
      - run: npm test
      - run: npm run test:server

  # The gate for a pull request; everything at night, on request and before a release.
  suites:
    runs-on: ubuntu-24.04
    # The longest that a hosted runner allows.
    timeout-minutes: 360
    container:
      # .ci/run installs Debian 12 packages. Its test hosts need namespaces, cgroups and loop
      # devices, and their overlays cannot be on the container's own overlay.
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host --shm-size=4g --volume /dev:/dev --volume /tmp --volume /var/tmp
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade suite builds the earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - run: chown -R root:root . "$HOME"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name != 'pull_request'
        run: .ci/run --full
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: |
            var/test-results
            var/full-run

  release:
    if: github.ref_type == 'tag'
    needs: [check, suites]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ env.NODE_VERSION }}
      - name: Compare the tag with package.json
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - name: Install the packaging tools
        run: |
          sudo apt-get update
          sudo apt-get install -y rpm wixl gcc-mingw-w64-x86-64-win32 qemu-user-static
      - name: Download Node.js for arm64 and Windows
        working-directory: ${{ runner.temp }}
        run: |
          version=$(node --version)
          for file in SHASUMS256.txt "node-$version-linux-arm64.tar.gz" "node-$version-win-x64.zip"; do
            curl -fsSO "https://nodejs.org/dist/$version/$file"
          done
          sha256sum --check --ignore-missing SHASUMS256.txt
          tar -xf "node-$version-linux-arm64.tar.gz"
          unzip -q "node-$version-win-x64.zip"
      - name: Build the release files
        run: |
          prefix="$RUNNER_TEMP/node-$(node --version)"
          npm run build:release -- --node "$prefix-linux-arm64/bin/node" --windows-node "$prefix-win-x64/node.exe" \
            --image arm64 --image x64
      - name: Start the x64 image with its Compose file
        working-directory: dist/release
        run: |
          docker compose up --detach --no-build
          timeout 180 sh -c 'until docker compose exec -T agent opsbro agent info | grep connected; do sleep 5; done'
          docker compose down --volumes
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/release/* --draft --verify-tag --notes "See CHANGELOG.md."
