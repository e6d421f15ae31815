# Lets the Prometheus Operator scrape the recorders of backup-kubernetes.yaml.
# The job gets the Service's name, etcdkit-backup, which backup-alerts.yaml expects.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: etcdkit-backup
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: etcdkit-backup
  endpoints:
    - port: metrics
