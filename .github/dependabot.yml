version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # Newer versions of these tools do not run on Java 17.
      - dependency-name: com.puppycrawl.tools:checkstyle
        update-types: ['version-update:semver-major']
      - dependency-name: com.google.errorprone:*
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
