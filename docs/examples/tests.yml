name: Tests
on: push
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: |
          curl -fsSLO https://example.edu/bin/lightcone
          chmod +x lightcone
          ./lightcone test lock.py --tests tests.py --link https://example.edu/lightcone/
