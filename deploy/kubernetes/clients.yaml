# Where clients come in: programs at port 443, browsers at 8443. Nodes hold different rows, so clients must reach each of them,
# and each coordinator, at an address of its own: here a load balancer's. Point the names POD.DOMAIN to these, such as
# node-0.party.example. More replicas need more.
apiVersion: v1
kind: Service
metadata: {name: coordinator-0}
spec:
  type: LoadBalancer
  # Keeps clients' addresses, among which a process divides what it can do, but only if the balancer forwards packets.
  # Behind one that proxies connections, all wallets are one caller. Have that one send the PROXY protocol, and name its
  # addresses under both clients and web in settings/coordinator.yaml and settings/node.yaml: proxies: [10.0.0.0/24]
  externalTrafficPolicy: Local
  selector: {statefulset.kubernetes.io/pod-name: coordinator-0}
  ports:
    - {name: clients, port: 443, targetPort: 7443}
    - {name: web, port: 8443, targetPort: 8443}
---
apiVersion: v1
kind: Service
metadata: {name: coordinator-1}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {statefulset.kubernetes.io/pod-name: coordinator-1}
  ports:
    - {name: clients, port: 443, targetPort: 7443}
    - {name: web, port: 8443, targetPort: 8443}
---
apiVersion: v1
kind: Service
metadata: {name: node-0}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {statefulset.kubernetes.io/pod-name: node-0}
  ports:
    - {name: clients, port: 443, targetPort: 7443}
    - {name: web, port: 8443, targetPort: 8443}
---
apiVersion: v1
kind: Service
metadata: {name: node-1}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {statefulset.kubernetes.io/pod-name: node-1}
  ports:
    - {name: clients, port: 443, targetPort: 7443}
    - {name: web, port: 8443, targetPort: 8443}
---
apiVersion: v1
kind: Service
metadata: {name: node-2}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {statefulset.kubernetes.io/pod-name: node-2}
  ports:
    - {name: clients, port: 443, targetPort: 7443}
    - {name: web, port: 8443, targetPort: 8443}
---
apiVersion: v1
kind: Service
metadata: {name: node-3}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {statefulset.kubernetes.io/pod-name: node-3}
  ports:
    - {name: clients, port: 443, targetPort: 7443}
    - {name: web, port: 8443, targetPort: 8443}
