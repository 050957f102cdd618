services:
  store:
    image: applications/redis
    healthcheck: {test: [CMD, redis-cli, ping], interval: 5s, retries: 10}
  worker:
    image: applications/python
    command: [python3, /app/worker.py]
    volumes: [./worker.py:/app/worker.py:ro]
    healthcheck: {test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8080/health"], interval: 5s}
    depends_on: {store: {condition: service_healthy}}
