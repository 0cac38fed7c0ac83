version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      libraries:
        update-types: [minor, patch]
    ignore:
      # Flink's connector needs a method that later clients lack; see pom.xml.
      - dependency-name: "org.apache.kafka:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # Users run the jobs on this Flink, so a person chooses its line.
      - dependency-name: "org.apache.flink:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # The starter is compiled against the oldest line of Spring Boot that it supports.
      - dependency-name: "org.springframework.boot:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]

  - package-ecosystem: docker
    directory: /docker
    schedule: {interval: weekly}

  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
