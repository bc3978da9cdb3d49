name: OpsBro
on:
  pull_request:
  push:
    branches: [main]
concurrency: opsbro-${{ github.ref }}
permissions:
  contents: read
jobs:
  packs:
    runs-on: self-hosted # has the opsbro package, and reaches the server
    steps:
      - uses: actions/checkout@v4
      - run: sh deploy.sh "$STEP" packs
        env:
          STEP: ${{ github.event_name == 'push' && 'deploy' || 'check' }}
          OPSBRO_URL: ${{ vars.OPSBRO_URL }}
          OPSBRO_PIN: ${{ vars.OPSBRO_PIN }}
          OPSBRO_TOKEN: ${{ secrets.OPSBRO_TOKEN }}
