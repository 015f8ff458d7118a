# Submits Maven's resolved dependencies to GitHub, so that Dependabot alerts also cover indirect ones.
name: Dependencies

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: write # The submission API requires it.

jobs:
  submit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Install the modules, which depend on each other
        run: ./mvnw -B -q install -DskipTests
      - uses: advanced-security/maven-dependency-submission-action@v6
