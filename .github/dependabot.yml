version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
        # Stator replaces private fields of Ratis, so each update needs its own review.
        exclude-patterns: ["org.apache.ratis:*"]

  # The console's bundle is committed, so run ./build console on these branches.
  - package-ecosystem: npm
    directory: /router/console
    schedule:
      interval: monthly
    groups:
      console:
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
