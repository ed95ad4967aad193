# Coordinators: one leads, the others take over. Their disks hold the snapshots that nodes load.
# Sizes are for mainnet at 200 million gas (docs/operating/sizing.md): 11 GiB of heap, and 2 GiB beside it.
apiVersion: v1
kind: Service
metadata: {name: coordinator}
spec:
  clusterIP: None
  # Processes find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: coordinator}
  ports:
    - {name: grpc, port: 7100}
    - {name: monitoring, port: 9100}
---
# All coordinators share it. Give it a storage class that outlasts this cluster, or set backups.to to a bucket.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec:
  accessModes: [ReadWriteMany]
  resources:
    # Three backups, and the next while it is written.
    requests: {storage: 600Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: coordinator}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: coordinator}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: coordinator}
spec:
  serviceName: coordinator
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: coordinator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: coordinator}
    spec:
      # Longer than the longest call takes to end.
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: coordinator}
      containers:
        - name: coordinator
          image: morphogen
          args: [coordinator, --config, /settings/coordinator.yaml]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: PARTY, value: "0"}
            - {name: DOMAIN, value: party.example}
            - {name: OTHER_DOMAIN, value: other-party.example}
            - {name: ETHEREUM_NODE, value: "http://geth-0.geth.ethereum.svc.cluster.local:8545"}
            - {name: SPARE_ETHEREUM_NODE, value: "http://geth-1.geth.ethereum.svc.cluster.local:8545"}
            # Else a pod that starts with only a small snapshot would need a restart for mainnet's.
            - {name: MORPHOGEN_JAVA_OPTS, value: -Xmx11g}
          ports:
            - {name: grpc, containerPort: 7100}
            - {name: clients, containerPort: 7443}
            - {name: web, containerPort: 8443}
            - {name: monitoring, containerPort: 9100}
          startupProbe:
            httpGet: {path: /startupz, port: monitoring}
            periodSeconds: 5
            # Half an hour: a node checks the rows on its disk first.
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 5
          resources:
            requests: {cpu: "4", memory: 13Gi}
            limits: {memory: 13Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups}
            - {name: settings, mountPath: /settings}
            - {name: certificates, mountPath: /certificates}
            - {name: certificates-clients, mountPath: /certificates-clients}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: backups
          persistentVolumeClaim: {claimName: backups}
        - name: settings
          configMap: {name: settings}
        - name: certificates
          secret: {secretName: certificates-coordinator, defaultMode: 0440}
        - name: certificates-clients
          secret: {secretName: certificates-clients, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          # A template cannot be changed later. Enlarge the claims before a renewal of mainnet (docs/operating/sizing.md).
          requests: {storage: 600Gi}
