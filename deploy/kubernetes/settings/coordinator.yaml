party: ${PARTY}
coordinatorId: ${POD}
listen: 0.0.0.0:7100
advertise: ${POD}.coordinator.morphogen.svc.cluster.local:7100
snapshots: /data/snapshots
replicas: 2
ethereumNode: ${ETHEREUM_NODE}
spareEthereumNodes: ["${SPARE_ETHEREUM_NODE}"]
otherParty:
  coordinators: ["coordinator-0.${OTHER_DOMAIN}:443", "coordinator-1.${OTHER_DOMAIN}:443"]
  tls: {publicTrust: true}
backups:
  to: /backups
zookeeper:
  servers:
    - zookeeper-0.zookeeper.morphogen.svc.cluster.local:2281
    - zookeeper-1.zookeeper.morphogen.svc.cluster.local:2281
    - zookeeper-2.zookeeper.morphogen.svc.cluster.local:2281
  keyStore: /certificates/coordinator-zookeeper.pem
  trustStore: /certificates/authority.pem
  passwordFile: /certificates/zookeeper.password
tls:
  certificate: /certificates/coordinator.pem
  privateKey: /certificates/coordinator.key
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
