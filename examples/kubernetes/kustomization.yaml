# Lokt on each node, and two workloads that use it: kubectl apply -k examples/kubernetes
# That needs your etcd in LOKT_OPTIONS below. The overlay ../kubernetes-etcd brings one instead.
# README.md explains the parts. To update Lokt, change the image of loktfs below and apply again.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [node.yaml, metrics.yaml, claim.yaml, cronjob.yaml, deployment.yaml]

# tools/package --image makes the image. Give its name in your registry as newName.
images:
- {name: loktfs, newName: localhost/lokt, newTag: 0.17.0} # for the nodes; a change interrupts no job
- {name: lokt, newName: localhost/lokt, newTag: 0.17.0} # for the workloads; a change replaces their pods

generatorOptions:
  disableNameSuffixHash: true # a running daemon keeps the name that it was started with

configMapGenerator:
- name: loktfs
  namespace: lokt
  literals:
  # The mount options of loktfs(8). The daemon refuses to start until they name a cluster, as in
  # cluster=prod,etcd=https://e1:2379,etcd=https://e2:2379,etcd=https://e3:2379,ca=/etc/lokt/ca.pem,user=lokt,password_file=/etc/lokt/password
  - LOKT_OPTIONS=
  # With "yes" it starts without one. Each node then has locks of its own, which suits a single node.
  - LOKT_EACH_NODE_ALONE=no

secretGenerator:
- name: loktfs
  namespace: lokt
  files: [] # such as [ca.pem, password]; the daemon finds them in /etc/lokt
