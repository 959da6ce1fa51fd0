# Three members of etcd on three nodes. They admit only the certificates of secret.sh.
apiVersion: v1
kind: Service
metadata: {name: etcd, namespace: lokt}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a member needs its peers to become Ready
  selector: {app: etcd}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: etcd, namespace: lokt}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: etcd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd, namespace: lokt}
spec:
  serviceName: etcd
  replicas: 3 # as in --initial-cluster and secret.sh
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: etcd}
  template:
    metadata:
      labels: {app: etcd}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # etcd reads each ETCD_ variable as a flag
      priorityClassName: system-cluster-critical
      securityContext:
        runAsNonRoot: true
        runAsUser: 2379
        runAsGroup: 2379
        fsGroup: 2379
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: etcd}}}
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: etcd}}}
      containers:
      - name: etcd
        image: etcd
        command:
        - /usr/local/bin/etcd
        - --name=$(POD)
        - --data-dir=/data/etcd
        - --listen-client-urls=https://0.0.0.0:2379
        - --listen-peer-urls=https://0.0.0.0:2380
        - --listen-metrics-urls=http://0.0.0.0:2381
        - --advertise-client-urls=https://$(POD).etcd.lokt.svc:2379
        - --initial-advertise-peer-urls=https://$(POD).etcd.lokt.svc:2380
        - --initial-cluster=etcd-0=https://etcd-0.etcd.lokt.svc:2380,etcd-1=https://etcd-1.etcd.lokt.svc:2380,etcd-2=https://etcd-2.etcd.lokt.svc:2380
        - --client-cert-auth
        - --trusted-ca-file=/tls/ca.crt
        - --cert-file=/tls/tls.crt
        - --key-file=/tls/tls.key
        - --peer-client-cert-auth
        - --peer-cert-allowed-cn=etcd-member
        - --peer-trusted-ca-file=/tls/ca.crt
        - --peer-cert-file=/tls/tls.crt
        - --peer-key-file=/tls/tls.key
        - --snapshot-count=1000 # lokt-cluster(7) explains these two
        - --pre-vote
        env:
        - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: ETCDCTL_ENDPOINTS, value: "https://127.0.0.1:2379"} # for kubectl exec
        - {name: ETCDCTL_CACERT, value: /tls/ca.crt}
        - {name: ETCDCTL_CERT, value: /tls/tls.crt}
        - {name: ETCDCTL_KEY, value: /tls/tls.key}
        envFrom: [{configMapRef: {name: etcd-join, optional: true}}] # exists only while you replace a member
        ports: [{name: metrics, containerPort: 2381}]
        # A new pod has a new address, and DNS may give the old one for 30 s. With this delay the first member of a rolling
        # restart can be found before the third one stops.
        # /health also fails while etcd is full, which would stall the rollout of a larger quota.
        readinessProbe: {httpGet: {path: /readyz, port: metrics}, initialDelaySeconds: 15, periodSeconds: 3, timeoutSeconds: 5}
        resources:
          requests: {cpu: 200m, memory: 512Mi}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
      - {name: tls, secret: {secretName: etcd-member, defaultMode: 0440}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: # of the default StorageClass; name one here whose disks sync fast
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 8Gi} # the quota of 2 GiB, its copies during a defrag or snapshot, and etcd's log
