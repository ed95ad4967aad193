party: ${PARTY}
nodeId: ${POD}
listen: 0.0.0.0:7200
advertise: ${POD}.node.morphogen.svc.cluster.local:7200
dataDirectory: /data/node
zone: ${ZONE}
memory: ${CHUNK_MEMORY}
engine: ${ENGINE}
zookeeper:
  servers:
    - zookeeper-0.zookeeper.morphogen.svc.cluster.local:2281
    - zookeeper-1.zookeeper.morphogen.svc.cluster.local:2281
    - zookeeper-2.zookeeper.morphogen.svc.cluster.local:2281
  keyStore: /certificates/node-zookeeper.pem
  trustStore: /certificates/authority.pem
  passwordFile: /certificates/zookeeper.password
tls:
  certificate: /certificates/node.pem
  privateKey: /certificates/node.key
  trusted: /certificates/authority.pem
  members: /certificates/authority.pem
clients:
  listen: 0.0.0.0:7443
  advertise: ${POD}.${DOMAIN}:443
  certificate: /certificates-clients/tls.crt
  privateKey: /certificates-clients/tls.key
web:
  listen: 0.0.0.0:8443
  advertise: ${POD}.${DOMAIN}:8443
  # Allowed origins, such as https://wallet.example. If empty, all origins are allowed.
  origins: []
httpListen: 0.0.0.0:9100
