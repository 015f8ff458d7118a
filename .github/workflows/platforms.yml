name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: platforms-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  packages:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    env:
      AWS_EC2_METADATA_DISABLED: "true"
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          check-latest: true # The packages include this JDK.
          cache: maven
      - name: Run the test tier
        run: |
          [ "$RUNNER_OS" = Linux ] || unset CI # Tests that need Linux are then skipped.
          ./build test
      - run: ./build dist
      - name: Run a failover from the tarball
        run: |
          mkdir "$RUNNER_TEMP/stator"
          tar -xzf deploy/target/dist/*.tar.gz --strip-components=1 -C "$RUNNER_TEMP/stator"
          "$RUNNER_TEMP/stator/bin/stator" demo
      - name: Install the Debian package
        if: runner.os == 'Linux'
        run: |
          sudo dpkg --install deploy/target/dist/*.deb
          stator --version
      - uses: actions/upload-artifact@v7
        if: github.ref_type == 'tag' || github.event_name == 'workflow_dispatch'
        with:
          name: packages-${{ matrix.runner }}
          path: |
            deploy/target/dist/*.tar.gz
            deploy/target/dist/*.deb
          if-no-files-found: error
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-reports-${{ matrix.runner }}
          path: "**/target/surefire-reports"

  kind:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The last release's image is built from the history.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Build the image
        run: |
          version=$(.ci/version)
          docker build -f deploy/docker/Dockerfile -t "stator:$version" --build-arg "SOURCE_COMMIT=${GITHUB_SHA:0:12}" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker save -o image.tar "stator:$version"
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.0
      - name: Package the chart as a release does
        run: |
          .ci/package-chart stator "$RUNNER_TEMP"
          helm lint "$RUNNER_TEMP"/stator-*.tgz
      - run: install -d -m 777 /tmp/stator-shared # see kind.yaml
      - uses: helm/kind-action@v1
        with:
          cluster_name: kind
          config: deploy/helm/test/kind.yaml
      - name: Prepare the cluster
        run: |
          kind load image-archive image.tar
          kind get kubeconfig >"$RUNNER_TEMP/kubeconfig"
          kubectl --kubeconfig "$RUNNER_TEMP/kubeconfig" create -f deploy/helm/test/shared-volumes.yaml
      - name: Install the trial values
        run: ./build integration --only ChartTrialTest "-Dstator.test.kubeconfig=$RUNNER_TEMP/kubeconfig"
      - name: Run the release scenarios
        if: github.event_name != 'pull_request'
        run: |
          release=$(.ci/build-last-release --print-directory)
          mkdir "$RUNNER_TEMP/last"
          git archive "${release##*-}" | tar -x -C "$RUNNER_TEMP/last"
          tag=$(sed -n 's/^appVersion: //p' "$RUNNER_TEMP/last/deploy/helm/stator/Chart.yaml")
          docker build -f "$RUNNER_TEMP/last/deploy/docker/Dockerfile" -t "stator:$tag" "$RUNNER_TEMP/last"
          kind load docker-image "stator:$tag"
          ./build soak --only ChartTrialTest,ChartOperationsTest,ChartUpgradeTest,ChartRecoveryTest "-Dstator.test.kubeconfig=$RUNNER_TEMP/kubeconfig"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-reports-kind-${{ matrix.architecture }}
          path: |
            **/target/surefire-reports
            target/kubernetes
      - uses: actions/upload-artifact@v7
        if: github.ref_type == 'tag'
        with:
          name: image-${{ matrix.architecture }}
          path: image.tar
          if-no-files-found: error
