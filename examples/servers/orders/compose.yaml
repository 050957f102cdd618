services:
  db:
    image: postgres:15
    environment:
      POSTGRES_HOST_AUTH_METHOD: trust
    volumes:
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, postgres]
      start_period: 30s
      start_interval: 1s
    restart: always
  queue:
    image: redis:7
    command: --appendonly yes --appendfsync always
    healthcheck:
      test: [CMD, redis-cli, ping]
      start_period: 30s
      start_interval: 1s
    restart: always
  web:
    build: .
    command: python3 web.py
    ports:
      - 8000:8000
    depends_on: &stores
      db: {condition: service_healthy}
      queue: {condition: service_healthy}
  worker:
    build: .
    command: python3 worker.py
    depends_on: *stores
  tests:
    build: .
    command: python3 -m pytest
    profiles: [test]
    depends_on: [web, worker]
