# A namespace whose pods reach the mount of their own node through a claim, since "restricted" forbids them a hostPath.
# Each further namespace needs a volume and a claim of its own.
apiVersion: v1
kind: Namespace
metadata:
  name: jobs
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: lokt-jobs}
spec:
  # The mount's parent, so that a pod sees each new mount. A "local" volume would hide the mount.
  hostPath: {path: /run/lokt, type: Directory}
  capacity: {storage: 1Mi}
  accessModes: [ReadWriteMany]
  storageClassName: ""
  claimRef: {namespace: jobs, name: lokt}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: lokt, namespace: jobs}
spec:
  volumeName: lokt-jobs
  accessModes: [ReadWriteMany]
  storageClassName: ""
  resources:
    requests: {storage: 1Mi}
