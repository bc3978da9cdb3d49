name: OpsBro
on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch: # run it after changing the password
concurrency: opsbro-${{ github.ref }}
permissions:
  contents: read
env:
  OPSBRO_URL: ${{ vars.OPSBRO_URL }}
  OPSBRO_PIN: ${{ vars.OPSBRO_PIN }}
jobs:
  check:
    if: github.event_name == 'pull_request'
    runs-on: self-hosted # has the opsbro package, and reaches the server
    steps:
      - uses: actions/checkout@v4
      - run: sh deploy.sh check packs
        env:
          OPSBRO_TOKEN: ${{ secrets.OPSBRO_PREVIEW_TOKEN }}
  deploy:
    if: github.event_name != 'pull_request'
    runs-on: self-hosted # use a runner that never runs pull requests
    environment: production # limit it to the main branch; it holds the two secrets below
    steps:
      - uses: actions/checkout@v4
      # Name your own secret parameter, or remove the option and printenv.
      - run: printenv DB_PASSWORD | sh deploy.sh deploy packs --secret-file shop.db_password=-
        env:
          OPSBRO_TOKEN: ${{ secrets.OPSBRO_DEPLOY_TOKEN }}
          DB_PASSWORD: ${{ secrets.DB_PASSWORD }}
