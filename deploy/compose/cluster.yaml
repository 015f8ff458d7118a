# Three servers in simulated zones on one machine, with a load balancer, Prometheus and Grafana:
#   docker compose -f deploy/compose/cluster.yaml up --wait
# The cluster is open, so every port is published on loopback only. See docs/operate/deploy/containers.md.
name: stator-cluster

# None may wait for another to be healthy, because a new cluster needs all three.
x-server: &server
  image: stator:0.6.0
  pull_policy: never
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  stop_grace_period: 45s
  environment:
    STATOR_JOIN: server-a,server-b,server-c
    STATOR_BIND: 0.0.0.0
    STATOR_DATA: /data
    STATOR_OBJECT_STORE: /object-store
    STATOR_INSECURE: "true"
    STATOR_ADVERTISED_ENDPOINT: 127.0.0.1:${API_PORT:-8000}
    STATOR_SHUTDOWN_DELAY: 3s # longer than two checks of the load balancer
    STATOR_MEMORY: 1536m
    STATOR_CONTROL_PLANE: server-a:7100,server-b:7100,server-c:7100 # for admin commands in the containers

# The aliases are the names in haproxy.cfg.
services:
  server-a:
    <<: *server
    command: [server, --host, server-a, --az, A]
    volumes: [server-a:/data, object-store:/object-store]
    networks: {default: {aliases: [router-a]}}
    build: # of the image that all servers use
      context: ../..
      dockerfile: deploy/docker/Dockerfile
  server-b:
    <<: *server
    command: [server, --host, server-b, --az, B]
    volumes: [server-b:/data, object-store:/object-store]
    networks: {default: {aliases: [router-b]}}
  server-c:
    <<: *server
    command: [server, --host, server-c, --az, C]
    volumes: [server-c:/data, object-store:/object-store]
    networks: {default: {aliases: [router-c]}}

  load-balancer:
    extends: {file: three-zones.yaml, service: load-balancer}
  prometheus:
    extends: {file: three-zones.yaml, service: prometheus}
    volumes: [./cluster-prometheus.yml:/etc/prometheus/prometheus.yml:ro]
  grafana:
    extends: {file: three-zones.yaml, service: grafana}

volumes:
  server-a:
  server-b:
  server-c:
  object-store:
  prometheus:
