services:
  db:
    image: applications/postgres
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], interval: 5s, retries: 10}
  notifier:
    image: applications/python
    command: [python3, /app/events.py, notify]
    volumes: [./events.py:/app/events.py:ro]
    depends_on: {db: {condition: service_healthy}}
  worker:
    image: applications/python
    command: [python3, /app/events.py, listen]
    volumes: [./events.py:/app/events.py:ro]
    depends_on: {db: {condition: service_healthy}}
