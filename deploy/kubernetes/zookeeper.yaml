# ZooKeeper, with TLS for clients and between its servers.
apiVersion: v1
kind: Service
metadata: {name: zookeeper}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: zookeeper}
  ports:
    - {name: clients, port: 2281}
    - {name: followers, port: 2888}
    - {name: election, port: 3888}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: zookeeper}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: zookeeper}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  serviceName: zookeeper
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: zookeeper}
  template:
    metadata:
      labels: {app.kubernetes.io/name: zookeeper}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: zookeeper
          image: zookeeper:3.9.7
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          # Each server is told its number, which is the end of its name and one more.
          command: [bash, -c, "export ZOO_MY_ID=$((${HOSTNAME##*-} + 1)); exec /docker-entrypoint.sh zkServer.sh start-foreground"]
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-0.zookeeper.morphogen.svc.cluster.local:2888:3888
                server.2=zookeeper-1.zookeeper.morphogen.svc.cluster.local:2888:3888
                server.3=zookeeper-2.zookeeper.morphogen.svc.cluster.local:2888:3888
            # On the disk that stays.
            - {name: ZOO_DATA_LOG_DIR, value: /data/log}
            - {name: ZK_SERVER_HEAP, value: "512"}
            # The image deletes no logs by itself. Purging keeps the last few, so snapSizeLimitInKb keeps them short.
            - {name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "1"}
            # No certificate can have a pod's address. With fips-mode=false, a server verifies its caller's name by reverse DNS.
            - name: ZOO_CFG_EXTRA
              value: >-
                snapSizeLimitInKb=32768 preAllocSize=4096
                secureClientPort=2281
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                ssl.keyStore.location=/certificates/zookeeper-zookeeper.pem ssl.keyStore.type=PEM
                ssl.trustStore.location=/certificates/authority.pem ssl.trustStore.type=PEM
                client.certReload=true sslQuorumReloadCertFiles=true
                sslQuorum=true fips-mode=false
                ssl.quorum.keyStore.location=/certificates/zookeeper-zookeeper.pem ssl.quorum.keyStore.type=PEM
                ssl.quorum.trustStore.location=/certificates/authority.pem ssl.quorum.trustStore.type=PEM
          ports:
            - {name: clients, containerPort: 2281}
            - {name: followers, containerPort: 2888}
            - {name: election, containerPort: 3888}
          readinessProbe:
            tcpSocket: {port: clients}
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: certificates, mountPath: /certificates}
      volumes:
        - name: certificates
          secret: {secretName: certificates-zookeeper, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 5Gi}
