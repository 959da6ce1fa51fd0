# The daemon of each node, and the pod that updates it in place.
apiVersion: v1
kind: Namespace
metadata:
  name: lokt
  labels: {pod-security.kubernetes.io/enforce: privileged}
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
      tolerations: [{operator: Exists}]
      containers:
      - name: loktfs
        image: loktfs
        command: [loktfs-node, serve]
        envFrom: [{configMapRef: {name: loktfs}}]
        securityContext: {privileged: true} # Bidirectional needs it
        resources:
          requests: {cpu: 100m, memory: 64Mi}
        # The probes pass while etcd is away, since a restart would not help then.
        startupProbe: {exec: {command: [cat, /run/lokt/mnt/metrics]}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 600}
        readinessProbe: {exec: {command: [cat, /run/lokt/mnt/metrics]}, periodSeconds: 10, timeoutSeconds: 5}
        livenessProbe: {exec: {command: [cat, /run/lokt/mnt/metrics]}, periodSeconds: 30, timeoutSeconds: 20, failureThreshold: 4}
        volumeMounts:
        - {name: parent, mountPath: /run/lokt, mountPropagation: Bidirectional}
        - {name: state, mountPath: /var/lib/lokt}
        - {name: secret, mountPath: /etc/lokt, readOnly: true}
      volumes:
      - {name: parent, hostPath: {path: /run/lokt, type: DirectoryOrCreate}}
      - {name: state, hostPath: {path: /var/lib/lokt, type: DirectoryOrCreate}}
      - {name: secret, secret: {secretName: loktfs, defaultMode: 0400}}
---
# A new image rolls through this DaemonSet. On each node it hands its loktfs to the running daemon, and then only sleeps.
# If a node refuses the program, the rollout stops there, and the old one keeps serving.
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
      tolerations: [{operator: Exists}]
      initContainers:
      - name: update
        image: loktfs
        command: [loktfs-node, update]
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
