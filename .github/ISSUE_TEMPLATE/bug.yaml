name: Bug
description: Conclave does something wrong, or something else than Apache Kafka.
body:
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: If the same test passes on Apache Kafka, name its version.
    validations:
      required: true
  - type: input
    id: client
    attributes:
      label: Kafka client and its version
      placeholder: confluent-kafka 2.17.0 for Python, or none
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions of Conclave and Node, and operating system
      description: Run `conclave --version` and `node --version`.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps
      description: The command or launcher with its options, and the smallest test that shows the problem.
    validations:
      required: true
  - type: textarea
    id: trace
    attributes:
      label: Trace
      description: >-
        Run the test with `CONCLAVE_TRACES=traces`, or as `conclave run --report traces -- COMMAND`, and attach the
        folder as a zip. A trace has no values of messages, but it has names and keys, so look at it first.
