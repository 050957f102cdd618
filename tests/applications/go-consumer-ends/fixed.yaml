# The worker still exits, and fails until the broker is back. `on-failure` would not start it after the exit with 0.
services:
  worker:
    restart: always
  broker:
    tmpfs: /var/lib/rabbitmq  # see README.md
