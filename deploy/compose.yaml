# Two whole parties on one machine, with Prometheus and Grafana, to see how it all fits together:
#
#   docker load -i morphogen-VERSION-image.tar
#   export MORPHOGEN_VERSION=VERSION
#   docker compose up --detach
#
# Then give them something to serve, here a synthetic state of three accounts:
#
#   for party in 0 1; do
#     docker compose exec -T coordinator-$party morphogen snapshot build --out /data/snapshots/first --block-number 1 \
#         --block-hash 0x$(printf %064d 1) --state - <src/release/examples/genesis.json
#     docker compose exec -T coordinator-$party morphogen admin --coordinator 127.0.0.1:7000 nodes --wait 1
#     docker compose exec -T coordinator-$party morphogen admin --coordinator 127.0.0.1:7000 publish first
#   done
#
# Party 0 shows itself at http://localhost:9100, party 1 at http://localhost:9110, Grafana at http://localhost:3000.
# Browsers ask at https://localhost:8100 and https://localhost:8110, and then the nodes, at 8101 and 8111. No browser knows the
# certificate, which is made here: open each of the four once, and accept it. A 404 is what you see then.
# Real parties belong to two operators who do not work together: each runs compose-party.yaml, on a machine of its own.
name: morphogen

# Docker's default driver never deletes a log. This one keeps 100 MB a container.
x-logging: &logging {driver: local}

x-process: &process
  image: morphogen:${MORPHOGEN_VERSION:?set it to the version of the image}
  restart: unless-stopped
  logging: *logging
  # The scan engine is loaded from there.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 1m
  configs: [coordinator.yaml, node.yaml]

services:
  # Clients outside of the containers speak TLS; this makes the certificate that they see, once.
  certificates:
    <<: *process
    restart: "no"
    entrypoint: [/bin/sh, -c]
    command: ["[ -f /data/pki/clients.pem ] || morphogen certificates make --folder /data/pki zookeeper:clients@localhost"]
    volumes: ["certificates:/data"]

  # The processes of a party share a network, in which they speak plain text on loopback. This one only holds it.
  party-0: &party
    <<: *process
    entrypoint: [/bin/sleep, "2147483647"]
    init: true
    ports: ["127.0.0.1:7100-7101:7100-7101", "127.0.0.1:8100-8101:8100-8101", "127.0.0.1:9100:9100"]
    depends_on: {certificates: {condition: service_completed_successfully}}
  zookeeper-0: &zookeeper
    <<: *process
    command: [zookeeper, --data, /data/zookeeper, --listen, "127.0.0.1:2181"]
    network_mode: service:party-0
    volumes: ["party-0:/data"]
    depends_on: [party-0]
  coordinator-0: &coordinator
    <<: *process
    command: [coordinator, --config, /coordinator.yaml]
    environment: {PARTY: "0", CLIENT_PORT: "7100", WEB_PORT: "8100", MONITORING_PORT: "9100"}
    network_mode: service:party-0
    volumes: ["party-0:/data", "certificates:/certificates:ro"]
    depends_on: [zookeeper-0]
  node-0: &node
    <<: *process
    command: [node, --config, /node.yaml]
    environment: {PARTY: "0", CLIENT_PORT: "7101", WEB_PORT: "8101", MONITORING_PORT: "9101"}
    network_mode: service:party-0
    volumes: ["party-0:/data", "certificates:/certificates:ro"]
    depends_on: [zookeeper-0]

  party-1:
    <<: *party
    ports: ["127.0.0.1:7110-7111:7110-7111", "127.0.0.1:8110-8111:8110-8111", "127.0.0.1:9110:9110"]
  zookeeper-1:
    <<: *zookeeper
    network_mode: service:party-1
    volumes: ["party-1:/data"]
    depends_on: [party-1]
  coordinator-1:
    <<: *coordinator
    environment: {PARTY: "1", CLIENT_PORT: "7110", WEB_PORT: "8110", MONITORING_PORT: "9110"}
    network_mode: service:party-1
    volumes: ["party-1:/data", "certificates:/certificates:ro"]
    depends_on: [zookeeper-1]
  node-1:
    <<: *node
    environment: {PARTY: "1", CLIENT_PORT: "7111", WEB_PORT: "8111", MONITORING_PORT: "9111"}
    network_mode: service:party-1
    volumes: ["party-1:/data", "certificates:/certificates:ro"]
    depends_on: [zookeeper-1]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    logging: *logging
    configs:
      - {source: prometheus.yaml, target: /etc/prometheus/prometheus.yml}
      - {source: alerts.yaml, target: /etc/prometheus/alerts.yaml}
    volumes: ["prometheus:/prometheus"]
  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    logging: *logging
    ports: ["127.0.0.1:3000:3000"]
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true", GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/morphogen.json}
    configs:
      - {source: datasource.yaml, target: /etc/grafana/provisioning/datasources/prometheus.yaml}
      - {source: dashboard.json, target: /dashboards/morphogen.json}

volumes:
  certificates:
  party-0:
  party-1:
  prometheus:

configs:
  # $$ is a dollar sign for Compose; Morphogen reads the variables itself.
  coordinator.yaml:
    content: |
      party: $${PARTY}
      coordinatorId: coordinator
      listen: 127.0.0.1:7000
      snapshots: /data/snapshots
      replicas: 1
      probe:
        tls: {trusted: /certificates/pki/authority.pem}
      zookeeper:
        servers: ["127.0.0.1:2181"]
      clients:
        listen: 0.0.0.0:$${CLIENT_PORT}
        advertise: localhost:$${CLIENT_PORT}
        certificate: /certificates/pki/clients.pem
        privateKey: /certificates/pki/clients.key
      web:
        listen: 0.0.0.0:$${WEB_PORT}
        advertise: localhost:$${WEB_PORT}
      httpListen: 0.0.0.0:$${MONITORING_PORT}
  node.yaml:
    content: |
      party: $${PARTY}
      nodeId: node
      listen: 127.0.0.1:7001
      dataDirectory: /data/node
      memory: 1GiB
      zookeeper:
        servers: ["127.0.0.1:2181"]
      clients:
        listen: 0.0.0.0:$${CLIENT_PORT}
        advertise: localhost:$${CLIENT_PORT}
        certificate: /certificates/pki/clients.pem
        privateKey: /certificates/pki/clients.key
      web:
        listen: 0.0.0.0:$${WEB_PORT}
        advertise: localhost:$${WEB_PORT}
      httpListen: 0.0.0.0:$${MONITORING_PORT}
  prometheus.yaml:
    content: |
      global: {scrape_interval: 5s, evaluation_interval: 5s}
      rule_files: [alerts.yaml]
      scrape_configs:
        - job_name: morphogen-party-0
          static_configs: [{targets: ["party-0:9100", "party-0:9101"]}]
        - job_name: morphogen-party-1
          static_configs: [{targets: ["party-1:9110", "party-1:9111"]}]
  datasource.yaml:
    content: |
      apiVersion: 1
      datasources: [{name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true}]
  alerts.yaml:
    file: src/release/monitoring/alerts.yaml
  dashboard.json:
    file: src/release/monitoring/dashboard.json
