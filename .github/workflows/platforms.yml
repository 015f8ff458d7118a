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
      - uses: actions/upload-artifact@v5
        if: github.ref_type == 'tag' || github.event_name == 'workflow_dispatch'
        with:
          name: packages-${{ matrix.runner }}
          path: |
            deploy/target/dist/*.tar.gz
            deploy/target/dist/*.deb
          if-no-files-found: error
      - uses: actions/upload-artifact@v5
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
    timeout-minutes: 75
    env:
      ENDPOINT: https://stator.default.svc.cluster.local:8000
    steps:
      - uses: actions/checkout@v5
      - name: Build the image
        run: |
          version=$(.ci/version)
          echo "VERSION=$version" >>"$GITHUB_ENV"
          docker build -f deploy/docker/Dockerfile -t "stator:$version" --build-arg "SOURCE_COMMIT=${GITHUB_SHA:0:12}" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker save -o image.tar "stator:$version"
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - uses: helm/kind-action@v1
        with:
          cluster_name: kind
      - name: Install the chart
        run: |
          kind load image-archive image.tar
          .ci/package-chart stator .
          helm install stator "./stator-$VERSION.tgz" -f deploy/helm/stator/values-trial.yaml --set admin.memory=768Mi --wait --timeout 15m
          helm test stator --logs
      - name: Write items and read them back
        run: |
          kubectl exec deploy/stator-admin -- stator load --endpoint "$ENDPOINT" --items 1000 --workers 4 --verify
      - name: Restart the storage nodes with an upgrade
        run: |
          helm upgrade stator "./stator-$VERSION.tgz" --reuse-values --set-string storage.podAnnotations.restart=1 --wait --timeout 15m
          helm test stator --logs
          kubectl exec deploy/stator-admin -- stator load --endpoint "$ENDPOINT" --items 1000 --workers 4 --verify-only
      - name: Show the pods and their logs
        if: failure()
        run: |
          kubectl describe pods
          kubectl logs --selector app.kubernetes.io/instance=stator --all-containers --prefix --tail 200 --ignore-errors
      - uses: actions/upload-artifact@v5
        if: github.ref_type == 'tag'
        with:
          name: image-${{ matrix.architecture }}
          path: image.tar
          if-no-files-found: error
