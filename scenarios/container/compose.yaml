services:
  db:
    image: postgres:17
    healthcheck: {test: pg_isready, interval: 2s, retries: 10}
    x-faultline: {stand_in: {startup: 7s}}
  web:
    image: shop:1
    restart: on-failure
    depends_on: [db]
    x-faultline: {stand_in: {needs: [db]}}
  worker:
    image: shop:1
    depends_on: {db: {condition: service_healthy}}
    deploy: {replicas: 2}
