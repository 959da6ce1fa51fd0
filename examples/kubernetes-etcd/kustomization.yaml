# All of ../kubernetes, with an etcd of its own. Run secret.sh, and then: kubectl apply -k examples/kubernetes-etcd
# Lokt's images are named in ../kubernetes/kustomization.yaml. ../kubernetes/README.md explains the parts.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes, etcd.yaml]

images:
- {name: etcd, newName: gcr.io/etcd-development/etcd, newTag: v3.5.37} # a change restarts one member at a time

generatorOptions:
  disableNameSuffixHash: true

configMapGenerator:
- name: loktfs
  namespace: lokt
  behavior: merge
  literals:
  - >-
    LOKT_OPTIONS=cluster=prod
    etcd=etcd-0.etcd.lokt.svc etcd=etcd-1.etcd.lokt.svc etcd=etcd-2.etcd.lokt.svc
    ca=/etc/lokt/ca.crt cert=/etc/lokt/tls.crt key=/etc/lokt/tls.key

patches:
- patch: |
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: loktfs, namespace: lokt}
    spec:
      template:
        spec:
          volumes: [{name: secret, secret: {secretName: etcd-client}}]
