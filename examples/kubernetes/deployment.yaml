# Two replicas, of which one works. The other waits in the queue, and takes over at once when that pod is deleted.
# With --grace the work continues through a restart of the daemon. In return a crashed node keeps the lock for about 75 s.
# With --wait a pod waits through a freeze, instead of failing.
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker, namespace: jobs}
spec:
  replicas: 2
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}} # root would be an admin
      initContainers:
      - name: lokt # brings lokt to an image that lacks it, and waits for the mount of a node that has just started
        image: lokt
        command: [sh, -ec, 'trap exit TERM; cp /usr/bin/lokt /tools; until cat /lokt/mnt/metrics >/dev/null; do sleep 2; done']
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: tools, mountPath: /tools}, {name: lokt, mountPath: /lokt, mountPropagation: HostToContainer}]
      containers:
      - name: worker
        image: busybox # yours
        imagePullPolicy: IfNotPresent
        command: [/tools/lokt, guard, worker, --wait, --grace, 1m, --, sleep, "2147483647"]
        env:
        - {name: LOKT_MOUNT, value: /lokt/mnt}
        - {name: LOKT_OWNER, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: lokt, mountPath: /lokt, mountPropagation: HostToContainer}
        - {name: tools, mountPath: /tools, readOnly: true}
      volumes:
      - {name: lokt, persistentVolumeClaim: {claimName: lokt}}
      - {name: tools, emptyDir: {medium: Memory}} # the node's disk may be noexec
