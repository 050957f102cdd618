services:
  broker:
    image: applications/redis
    healthcheck: {test: [CMD, redis-cli, ping], interval: 5s, retries: 10}
  producer:
    image: applications/python
    command: [python3, /app/tasks.py]
    volumes: [./tasks.py:/app/tasks.py:ro]
    depends_on: {broker: {condition: service_healthy}}
  worker:
    image: applications/python
    working_dir: /app
    command: [python3, -m, celery, -A, tasks, worker, --concurrency=1]
    volumes: [./tasks.py:/app/tasks.py:ro]
    depends_on: {broker: {condition: service_healthy}}
