services:
  dynamodb:
    image: stator
    command: local --single-node --in-memory --namespaces --lab --init /tables
    volumes: ["./tables:/tables:ro"]
    ports: ["127.0.0.1:8000:8000"]
    healthcheck:
      test: curl -fsS http://127.0.0.1:8000/ready
      interval: 1s
      retries: 120
