# A CI job with Kafka and without a service container or Node. Save it in .github/workflows.
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: '3.15'
      - run: pip install -r requirements.txt
      - run: pip install ./conclave_kafka-*-manylinux*_x86_64.whl
      - run: pytest
