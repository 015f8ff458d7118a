name: Set up
description: Installs what .ci/run expects in a Debian 12 container, and restores the Maven repository and the build of the last release. The script installs the rest.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update -q
        apt-get install -y -q --no-install-recommends bzip2 procps python3 unzip xz-utils
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
    - uses: actions/setup-node@v6
      with:
        node-version: "26"
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - id: last-release
      shell: bash
      run: |
        directory=$(.ci/build-last-release --print-directory)
        printf 'directory=%s\nname=%s\n' "$directory" "${directory##*/}" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v6
      with:
        path: ${{ steps.last-release.outputs.directory }}
        key: ${{ steps.last-release.outputs.name }}-${{ hashFiles('.ci/build-last-release') }}
    # In a job container, Java's user.home is /root although HOME is not, so setup-java would cache the wrong directory.
    - uses: actions/cache@v6
      with:
        path: /root/.m2/repository
        key: maven-${{ github.job }}-${{ hashFiles('**/pom.xml') }}
        restore-keys: maven-
