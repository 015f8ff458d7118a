name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch: # Tests and builds, but publishes nothing.

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
      - name: Check that the tag names this version
        run: |
          version=$(.ci/version)
          if [ "$GITHUB_REF_TYPE" = tag ] && [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag must be v$version, to match pom.xml." >&2
            exit 1
          fi

  tests:
    needs: version
    uses: ./.github/workflows/ci.yml

  platforms:
    needs: version
    uses: ./.github/workflows/platforms.yml

  # Runs the scenarios that have no pass for this version in .ci/scenarios.tsv.
  scenarios:
    needs: version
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
      - run: .ci/run scenarios --minutes 320
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: scenario-results
          include-hidden-files: true
          path: |
            .ci/scenarios.tsv
            target/scenarios

  # Publishes the packages and images that were tested, without building them again.
  publish:
    if: github.event_name == 'push'
    needs: [tests, platforms, scenarios]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: assets
      - uses: actions/download-artifact@v8
        with:
          pattern: image-*
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.0
      - name: Push the image and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          version=$(.ci/version)
          .ci/package-chart "$image" assets
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for architecture in amd64 arm64; do
            docker load -i "image-$architecture/image.tar"
            docker tag "stator:$version" "$image:$version-$architecture"
            docker push "$image:$version-$architecture"
          done
          docker buildx imagetools create -t "$image:$version" "$image:$version-"{amd64,arm64}
          helm push "assets/stator-$version.tgz" "oci://$image/charts"
      - name: Create the release
        working-directory: assets
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum stator* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes stator* SHA256SUMS
