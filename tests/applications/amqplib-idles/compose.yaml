services:
  broker:
    image: applications/rabbitmq
    healthcheck: {test: [CMD-SHELL, "netstat -ltn | grep -q :5672"], interval: 5s, retries: 20}
  publisher:
    image: applications/python
    command: [python3, /app/publisher.py]
    volumes: [../common/publisher.py:/app/publisher.py:ro]
    depends_on: {broker: {condition: service_healthy}}
  worker:
    image: applications/node
    command: [node, /app/worker.mjs]
    volumes: [./worker.mjs:/app/worker.mjs:ro]
    depends_on: {broker: {condition: service_healthy}}
