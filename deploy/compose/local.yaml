# Stator in one process, for development: docker compose -f deploy/compose/local.yaml up --wait
# See docs/operate/deploy/containers.md.
name: stator-local

services:
  stator:
    image: stator:0.6.0
    pull_policy: never
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    command: [local]
    environment:
      STATOR_SECURE: ${SECURE:-false}
    ports: ["127.0.0.1:${API_PORT:-8000}:8000"]
    volumes: [data:/data]
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    stop_grace_period: 45s

volumes:
  data:
