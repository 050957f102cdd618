services:
  api:
    image: applications/busybox
    command: [httpd, -f, -p, "80", -h, /www]
    volumes: [./index.html:/www/index.html:ro]
  # Under Docker, it takes the address of `api` if both are down and it starts first.
  worker:
    image: applications/busybox
    command: [sleep, "1000000"]
    depends_on: [api]
  proxy:
    image: applications/nginx
    volumes: [./site.conf:/etc/nginx/conf.d/site.conf:ro]
    ports: ["127.0.0.1:8080:8080"]
    depends_on: [api, worker]
