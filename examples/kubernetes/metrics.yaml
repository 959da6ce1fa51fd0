# Serves each node's metrics to Prometheus, and nothing else of the mount. prometheus.yml has a scrape job for it.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: lokt-metrics, namespace: lokt}
spec:
  selector:
    matchLabels: {app: lokt-metrics}
  template:
    metadata:
      labels: {app: lokt-metrics}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9469", prometheus.io/path: /cgi-bin/metrics}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1 # as PID 1, httpd ignores SIGTERM
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      securityContext: {runAsNonRoot: true, runAsUser: 65534, runAsGroup: 65534, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: metrics
        image: loktfs
        command: [httpd, -f, -p, "9469", -h, /usr/share/lokt/www]
        env:
        - {name: LOKT_JOBS, value: ""} # periodic jobs without --overdue-after, such as "backup report", for the alerts about their last run
        ports: [{name: metrics, containerPort: 9469}]
        readinessProbe: {tcpSocket: {port: metrics}, periodSeconds: 5}
        resources:
          requests: {cpu: 10m, memory: 16Mi}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: parent, mountPath: /run/lokt, mountPropagation: HostToContainer}]
      volumes:
      - {name: parent, hostPath: {path: /run/lokt, type: DirectoryOrCreate}}
