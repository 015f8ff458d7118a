name: Soak

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      # GitHub ends a job after six hours, so the tier runs in parts. Each test class matches one part.
      matrix:
        include:
          - part: modules
            tests: "*Test,!dev/stator/api/**/*Test,!dev/stator/chaos/**/*Test"
          - part: api-1
            tests: "dev/stator/api/c*/**/*Test"
          - part: api-2
            tests: "dev/stator/api/**/*Test,!dev/stator/api/c*/**/*Test"
          - part: chaos-runs
            tests: "ChaosRunTest,MistakeRunTest,PlantedBugRunTest"
          - part: chaos-other
            tests: "dev/stator/chaos/**/*Test,!ChaosRunTest,!MistakeRunTest,!PlantedBugRunTest"
    timeout-minutes: 350
    runs-on: ubuntu-24.04
    container:
      image: buildpack-deps:bookworm-scm
      # The fault tests create namespaces and loop devices, and the container tests' Docker daemon creates control groups.
      options: --privileged --init --cgroupns host --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The last release is built from the history.
      - uses: ./.github/actions/setup
      - run: .ci/run soak --only "$TESTS"
        env:
          TESTS: ${{ matrix.tests }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-reports-${{ matrix.part }}
          path: "**/target/surefire-reports"
