services:
  broker:
    image: applications/busybox
    command: [nc, -ll, -p, "5000", -e, sh, -c, "while echo job; do sleep 1; done"]
  worker:
    image: applications/python
    command: [python3, /app/worker.py]
    volumes: [./worker.py:/app/worker.py:ro]
    depends_on: [broker]
