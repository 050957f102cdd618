services:
  cache:
    image: applications/redis
    healthcheck: {test: [CMD, redis-cli, ping], interval: 5s, retries: 10}
  web:
    image: applications/node
    command: [node, /app/web.mjs]
    volumes: [./web.mjs:/app/web.mjs:ro]
    ports: ["127.0.0.1:8080:8080"]
    depends_on: {cache: {condition: service_healthy}}
  # A periodic job, which has no connection between its rounds.
  report:
    image: applications/redis
    command: [sh, -c, "while true; do timeout 5 redis-cli -h cache get visits; sleep 45; done"]
    depends_on: {cache: {condition: service_healthy}}
