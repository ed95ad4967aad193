# A coordinator. `morphogen settings coordinator` explains every key; `morphogen check FILE` finds mistakes.
party: 0
coordinatorId: coordinator-a
listen: 127.0.0.1:7100
snapshots: ${MORPHOGEN_DATA}/snapshots
replicas: 1
zookeeper:
  servers: ["127.0.0.1:2181"]
httpListen: 127.0.0.1:9100

# To follow the chain, and to know whether clients can look up at both parties:
# ethereumNode: http://127.0.0.1:8545
# otherParty:
#   coordinators: ["coordinator-a.other-party.example:443"]
#   tls: {publicTrust: true}

# Beyond this machine, with certificates from `morphogen certificates make`, and a password that all processes share:
# listen: 10.0.0.10:7100
# zookeeper:
#   servers: ["zk-1.party.example:2281", "zk-2.party.example:2281", "zk-3.party.example:2281"]
#   keyStore: /etc/morphogen/coordinator-a-zookeeper.pem
#   trustStore: /etc/morphogen/authority.pem
#   passwordFile: /etc/morphogen/zookeeper.password
# tls:
#   certificate: /etc/morphogen/coordinator-a.pem
#   privateKey: /etc/morphogen/coordinator-a.key
#   trusted: /etc/morphogen/authority.pem
#   members: /etc/morphogen/authority.pem

# Clients then come in at a port of their own, and browsers at another, with a certificate of a public CA:
# clients:
#   listen: 0.0.0.0:443
#   advertise: coordinator-a.party.example:443
#   certificate: /etc/morphogen/clients.pem
#   privateKey: /etc/morphogen/clients.key
# web:
#   listen: 0.0.0.0:8443
#   advertise: coordinator-a.party.example:8443
