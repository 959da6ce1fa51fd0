# Erases the state, the audit log, the program and the mount point that Lokt has left on each node. See "Uninstalling" in
# ../README.md.
apiVersion: v1
kind: Namespace
metadata:
  name: lokt-erase
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: erase, namespace: lokt-erase}
spec:
  selector:
    matchLabels: {app: erase}
  template:
    metadata:
      labels: {app: erase}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      initContainers:
      - name: erase
        image: busybox # or any with sh and flock, which the image of Lokt lacks
        imagePullPolicy: IfNotPresent
        workingDir: /var/lib/lokt # a mount outside Kubernetes may have its state here too
        command:
        - sh
        - -ec
        - |
          mkdir -p node && exec 9>>node/lock
          flock -n 9 || { echo "cannot erase the state: loktfs still runs on this node; delete the namespace lokt first"; exit 1; }
          rm -rf node lokt loktfs loktfs.new loktfs.next loktfs.pinned loktfs.turn $(grep -ls " $PWD/node" progress.* || :)
          # The mount point remembers its cluster, so a later install could not mount there alone.
          for link in /run/lokt/mnt/*; do [ "$(readlink "$link")" != /proc/lokt-is-not-mounted ] || rm "$link"; done
          [ ! -e /run/lokt/mnt ] || rmdir /run/lokt/mnt || :
        securityContext: {privileged: true} # or SELinux denies the node's files
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts: [{name: state, mountPath: /var/lib/lokt}, {name: run, mountPath: /run/lokt}]
      containers:
      - {name: done, image: busybox, imagePullPolicy: IfNotPresent, command: [sleep, "2147483647"]}
      volumes:
      - {name: state, hostPath: {path: /var/lib/lokt, type: DirectoryOrCreate}}
      - {name: run, hostPath: {path: /run/lokt, type: DirectoryOrCreate}}
