services:
  db:
    image: applications/postgres
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], interval: 5s, retries: 10}
  migrate:
    image: applications/postgres
    command: [psql, -h, db, -c, "CREATE TABLE IF NOT EXISTS orders AS SELECT generate_series(1, 3) AS id"]
    depends_on: {db: {condition: service_healthy}}
  web:
    image: applications/node
    command: [node, /app/web.mjs]
    volumes: [./web.mjs:/app/web.mjs:ro]
    ports: ["127.0.0.1:8080:8080"]
    depends_on: {migrate: {condition: service_completed_successfully}}
