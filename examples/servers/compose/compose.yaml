services:
  cache:
    image: redis:7
    command: --appendonly yes
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 2s
  worker:
    image: python:3
    command: python3 /app/worker.py
    environment:
      REDIS_HOST: cache
    volumes:
      - ./worker.py:/app/worker.py:ro
    depends_on:
      cache:
        condition: service_healthy
