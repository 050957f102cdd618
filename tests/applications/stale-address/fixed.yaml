services:
  proxy:
    volumes: [./fixed.conf:/etc/nginx/conf.d/site.conf:ro]
