# A nightly job that never runs beside another holder of "backup", such as a run by hand or on a host outside Kubernetes.
# With --wait a pod waits through a freeze, within its --timeout, instead of failing.
# --overdue-after has the job watched, for `lokt jobs` and the alert LoktJobTrouble.
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup, namespace: jobs}
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}} # root would be an admin
          initContainers:
          - name: lokt # brings lokt to an image that lacks it
            image: lokt
            command: [cp, /usr/bin/lokt, /tools/lokt]
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            volumeMounts: [{name: tools, mountPath: /tools}]
          containers:
          - name: backup
            image: busybox # yours
            imagePullPolicy: IfNotPresent
            command: [/tools/lokt, guard, backup, --timeout, 1h, --wait, --grace, 5m, --overdue-after, 26h, --, sh, -c, 'echo "backup with token $LOKT_TOKEN"']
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
