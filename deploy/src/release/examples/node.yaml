# A shard node. `morphogen settings node` explains every key; `morphogen check FILE` finds mistakes.
party: 0
nodeId: node-a
listen: 127.0.0.1:7200
dataDirectory: ${MORPHOGEN_DATA}/node
memory: 1GiB
zookeeper:
  servers: ["127.0.0.1:2181"]
httpListen: 127.0.0.1:9101

# Beyond this machine, with certificates from `morphogen certificates make`, and a password that all processes share:
# listen: 10.0.0.30:7200
# zookeeper:
#   servers: ["zk-1.party.example:2281", "zk-2.party.example:2281", "zk-3.party.example:2281"]
#   keyStore: /etc/morphogen/node-a-zookeeper.pem
#   trustStore: /etc/morphogen/authority.pem
#   passwordFile: /etc/morphogen/zookeeper.password
# tls:
#   certificate: /etc/morphogen/node-a.pem
#   privateKey: /etc/morphogen/node-a.key
#   trusted: /etc/morphogen/authority.pem
#   members: /etc/morphogen/authority.pem

# Clients then come in at a port of their own, and browsers at another, with a certificate of a public CA:
# clients:
#   listen: 0.0.0.0:443
#   advertise: node-a.party.example:443
#   certificate: /etc/morphogen/clients.pem
#   privateKey: /etc/morphogen/clients.key
# web:
#   listen: 0.0.0.0:8443
#   advertise: node-a.party.example:8443
