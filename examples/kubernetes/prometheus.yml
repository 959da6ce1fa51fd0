# Add this to the configuration of a Prometheus that may list and watch the pods of the namespace lokt.
rule_files: [../alerts.yml]
scrape_configs:
- job_name: lokt
  metrics_path: /cgi-bin/metrics
  kubernetes_sd_configs:
  - {role: pod, namespaces: {names: [lokt]}}
  relabel_configs:
  - {source_labels: [__meta_kubernetes_pod_label_app], regex: lokt-metrics, action: keep}
  - {source_labels: [__meta_kubernetes_pod_label_app], target_label: app} # the alerts use it
  - {source_labels: [__meta_kubernetes_pod_node_name], target_label: instance}
