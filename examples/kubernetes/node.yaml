# The daemon of each node, and the pod that updates it in place.
apiVersion: v1
kind: Namespace
metadata:
  name: lokt
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
# Some clusters, such as GKE, admit a critical pod only where a quota covers it.
apiVersion: v1
kind: ResourceQuota
metadata: {name: critical-pods, namespace: lokt}
spec:
  hard: {pods: 10k}
  scopeSelector:
    matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical]}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: loktfs, namespace: lokt}
spec:
  selector:
    matchLabels: {app: loktfs}
  updateStrategy: {type: OnDelete} # a new pod is a new mount, which ends a cluster's jobs without --grace
  template:
    metadata:
      labels: {app: loktfs}
    spec:
      hostPID: true # or the daemon sees no holder
      hostNetwork: true # for the node's name, and for the socket of an update
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      containers:
      - name: loktfs
        image: loktfs
        command: [loktfs-node, serve]
        envFrom: [{configMapRef: {name: loktfs}}]
        env:
        - {name: LOKT_WAIT_FOR_ETCD, value: "yes"}
        - {name: LOKT_MOUNT, value: /run/lokt/mnt}
        - {name: PATH, value: "/var/lib/lokt:/usr/sbin:/usr/bin:/bin"} # "loktfs" and "lokt" are then the updated programs
        securityContext: {privileged: true} # Bidirectional needs it
        resources:
          requests: {cpu: 100m, memory: 64Mi}
        # Ready means that this node grants locks.
        readinessProbe: {exec: {command: [grep, -x, lokt_log_writable 1, /run/lokt/mnt/metrics]}, periodSeconds: 5, timeoutSeconds: 5}
        # Only a mount that does not answer is restarted. A restart would not help while etcd is away.
        livenessProbe:
          exec: {command: [sh, -c, '! grep -q " /run/lokt/mnt " /proc/mounts || cat /run/lokt/mnt/metrics >/dev/null']}
          initialDelaySeconds: 300 # for the load of a large state
          periodSeconds: 30
          timeoutSeconds: 20
          failureThreshold: 4
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: parent, mountPath: /run/lokt, mountPropagation: Bidirectional}
        - {name: state, mountPath: /var/lib/lokt}
        - {name: secret, mountPath: /etc/lokt, readOnly: true}
      volumes:
      - {name: parent, hostPath: {path: /run/lokt, type: DirectoryOrCreate}}
      - {name: state, hostPath: {path: /var/lib/lokt, type: DirectoryOrCreate}}
      - {name: secret, secret: {secretName: loktfs, defaultMode: 0400}}
---
# Another image rolls through this DaemonSet. On each node it hands its loktfs to the running daemon, and then only sleeps.
# If a node refuses the program, the rollout stops there, and the previous program keeps serving.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: loktfs-update, namespace: lokt}
spec:
  selector:
    matchLabels: {app: loktfs-update}
  template:
    metadata:
      labels: {app: loktfs-update}
    spec:
      hostPID: true
      hostNetwork: true
      automountServiceAccountToken: false
      priorityClassName: system-node-critical # or a full node would stop the rollout
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      initContainers:
      - name: update
        image: loktfs
        command: [loktfs-node, update]
        env: [{name: LOKT_FOLLOW_IMAGE, value: "yes"}] # an older image takes effect too, if it can read the state
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext: {privileged: true}
        volumeMounts:
        - {name: parent, mountPath: /run/lokt, mountPropagation: HostToContainer}
        - {name: state, mountPath: /var/lib/lokt}
      containers:
      - name: done
        image: loktfs
        command: [sleep, "2147483647"]
        securityContext: {runAsUser: 65534, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
      - {name: parent, hostPath: {path: /run/lokt, type: DirectoryOrCreate}}
      - {name: state, hostPath: {path: /var/lib/lokt, type: DirectoryOrCreate}}
