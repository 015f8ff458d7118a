# Like cluster.yaml, but with a container for each role:
#   docker compose -f deploy/compose/three-zones.yaml up --wait
# The cluster is open, so every port is published on loopback only. See docs/operate/deploy/containers.md.
name: stator

x-service: &service
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

# The servers start in any order. None may wait for another to be healthy, because a new cluster needs all members.
x-server: &server
  <<: *service
  image: stator:0.6.0
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  stop_grace_period: 45s

x-settings: &settings
  STATOR_BIND: 0.0.0.0
  STATOR_INSECURE: "true"
  STATOR_DATA: /data

x-control-plane: &control-plane
  <<: *server
  environment:
    <<: *settings
    STATOR_MEMBERS: c1=control-a:7101:7100,c2=control-b:7101:7100,c3=control-c:7101:7100
    STATOR_SERVICE_PORT: 7100
    STATOR_RAFT_PORT: 7101
    STATOR_METRICS_PORT: 7102
    STATOR_OBJECT_STORE: /object-store
    STATOR_MEMORY: 384m

x-storage-node: &storage-node
  <<: *server
  environment:
    <<: *settings
    STATOR_CONTROL_PLANE: &members control-a:7100,control-b:7100,control-c:7100
    STATOR_SERVICE_PORT: 7200
    STATOR_RAFT_PORT: 7201
    STATOR_METRICS_PORT: 7202
    STATOR_OBJECT_STORE: /object-store
    STATOR_MEMORY: 1g

x-router: &router
  <<: *server
  environment:
    <<: *settings
    STATOR_CONTROL_PLANE: *members
    STATOR_PORT: 8000
    STATOR_METRICS_PORT: 7302
    STATOR_ADVERTISED_ENDPOINT: 127.0.0.1:${API_PORT:-8000}
    STATOR_SHUTDOWN_DELAY: 3s # longer than two checks of the load balancer
    STATOR_MEMORY: 512m

services:
  control-a:
    <<: *control-plane
    command: [control-plane, --host, control-a, --id, c1]
    volumes: [control-a:/data, object-store:/object-store]
    build: # of the image that all servers use
      context: ../..
      dockerfile: deploy/docker/Dockerfile
  control-b:
    <<: *control-plane
    command: [control-plane, --host, control-b, --id, c2]
    volumes: [control-b:/data, object-store:/object-store]
  control-c:
    <<: *control-plane
    command: [control-plane, --host, control-c, --id, c3]
    volumes: [control-c:/data, object-store:/object-store]

  node-a:
    <<: *storage-node
    command: [storage-node, --host, node-a, --az, A]
    volumes: [node-a:/data, object-store:/object-store]
  node-b:
    <<: *storage-node
    command: [storage-node, --host, node-b, --az, B]
    volumes: [node-b:/data, object-store:/object-store]
  node-c:
    <<: *storage-node
    command: [storage-node, --host, node-c, --az, C]
    volumes: [node-c:/data, object-store:/object-store]

  router-a:
    <<: *router
    command: [router, --host, router-a, --az, A]
    volumes: [router-a:/data]
  router-b:
    <<: *router
    command: [router, --host, router-b, --az, B]
    volumes: [router-b:/data]
  router-c:
    <<: *router
    command: [router, --host, router-c, --az, C]
    volumes: [router-c:/data]

  load-balancer:
    <<: *service
    image: haproxy:3.2.23-alpine
    command: [haproxy, -f, /etc/haproxy/haproxy.cfg]
    ports: ["127.0.0.1:${API_PORT:-8000}:8000"]
    volumes: [./haproxy.cfg:/etc/haproxy/haproxy.cfg:ro]
    read_only: true
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8000/ready"]
      interval: 5s
      start_period: 2m

  prometheus:
    <<: *service
    image: prom/prometheus:v3.5.0
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    read_only: true

  grafana:
    <<: *service
    image: grafana/grafana:12.2.0
    environment: # read-only access without an account
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/overview.json
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ./grafana/datasources.yml:/etc/grafana/provisioning/datasources/stator.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/stator.yml:ro
      - ../monitoring/dashboards:/etc/grafana/dashboards:ro

volumes:
  control-a:
  control-b:
  control-c:
  node-a:
  node-b:
  node-c:
  router-a:
  router-b:
  router-c:
  object-store:
  prometheus:
