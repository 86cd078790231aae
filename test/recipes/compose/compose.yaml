# Conclave in the place of a Kafka image, with the same KAFKA_* variables. Other containers connect to kafka:29092,
# and programs on this machine to localhost:9092.
services:
  kafka:
    image: node:26-slim
    init: true
    working_dir: /app
    volumes:
      - ./conclave.tgz:/app/conclave.tgz:ro
    command:
      - sh
      - -c
      - npm install --global ./conclave.tgz && exec conclave up --eager --config-from-env --listen 0.0.0.0:7400
    environment:
      KAFKA_LISTENERS: INTERNAL://0.0.0.0:29092,HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:29092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_CREATE_TOPICS: orders:3:1
      CONCLAVE_TOKEN: ${CONCLAVE_TOKEN:?}
    ports:
      - 127.0.0.1:9092:9092
      - 127.0.0.1:7400:7400
    healthcheck:
      test: [CMD, conclave, health, --url, 'localhost:7400']
      interval: 5s
      start_period: 60s
