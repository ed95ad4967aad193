# A party for Kubernetes. Before `kubectl apply -k`, make its certificates and ZooKeeper's password, and put them into secrets:
#
#   d=morphogen.svc.cluster.local
#   morphogen certificates make --folder pki "coordinator:coordinator@*.coordinator.$d" "node:node@*.node.$d" \
#       "zookeeper:zookeeper@*.zookeeper.$d" operator:admin
#   head -c 32 /dev/urandom | base64 >pki/zookeeper.password
#   kubectl create namespace morphogen
#   for role in coordinator node zookeeper; do
#     kubectl --namespace morphogen create secret generic certificates-$role --from-file=pki/authority.pem \
#         --from-file=pki/$role.pem --from-file=pki/$role.key --from-file=pki/$role-zookeeper.pem \
#         --from-file=pki/zookeeper.password
#   done
#
# Clients see a certificate of a public CA, for the names that clients.yaml explains:
#
#   kubectl --namespace morphogen create secret tls certificates-clients --cert=fullchain.pem --key=privkey.pem
#
# Your own choices stand in an overlay:
#
#   PARTY, DOMAIN                       your number, 0 or 1, and your domain; for coordinators and nodes
#   OTHER_DOMAIN                        the other party's; if its coordinators have other names, change settings/coordinator.yaml
#   ETHEREUM_NODE, SPARE_ETHEREUM_NODE  two execution clients, which you run beside this (docs/operating/chain.md)
#   the claim "backups"                 its storage class
#   GPUs                                see gpu/kustomization.yaml
#   image, replicas, memory, storage
#
# With the Prometheus Operator, also run `kubectl --namespace morphogen apply -f monitoring.yaml`.
#
# When the party runs, have one coordinator fetch a snapshot, and publish it. The other coordinator takes it from there.
#
#   kubectl --namespace morphogen exec coordinator-0 -- morphogen snapshot fetch https://example.org/snapshots/mainnet \
#       --out /data/snapshots/mainnet --digest 64_HEX_DIGITS
#   kubectl --namespace morphogen cp pki/admin.pem coordinator-0:/tmp/admin.pem
#   kubectl --namespace morphogen cp pki/admin.key coordinator-0:/tmp/admin.key
#   kubectl --namespace morphogen exec coordinator-0 -- morphogen admin --config /settings/admin.yaml publish mainnet
#   kubectl --namespace morphogen exec coordinator-0 -- rm /tmp/admin.key
#
# Otherwise admin.key and authority.key stay with you: who has them commands the party.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: morphogen
resources: [zookeeper.yaml, coordinator.yaml, node.yaml, clients.yaml, network.yaml]
configMapGenerator:
  - name: settings
    files: [settings/coordinator.yaml, settings/node.yaml, settings/admin.yaml]
labels:
  - pairs: {app.kubernetes.io/part-of: morphogen}
images:
  - {name: morphogen, newTag: 0.9.0-SNAPSHOT}
