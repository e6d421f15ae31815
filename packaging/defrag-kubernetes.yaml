# Defragments an etcd cluster once a day. docs/guides/maintenance.md lists what to change.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcdkit-defrag
spec:
  schedule: "0 3 * * *"
  # A missed run must not start at a busy time.
  startingDeadlineSeconds: 1800
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # After a failure, a member may still be defragmenting.
      backoffLimit: 0
      activeDeadlineSeconds: 10800
      template:
        metadata:
          labels:
            app.kubernetes.io/name: etcdkit-defrag
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: defrag
              image: etcdkit
              # The lock also excludes manual Jobs and the systemd timer. If its holder dies, it stays
              # for at least 20 minutes, which is twice the timeout for one member's defragmentation.
              # The lock's requests get that timeout too, because another run may be defragmenting their member.
              command: [ekctl, lock, /etcdkit/defrag, --ttl=30m, --wait=1h, --command-timeout=10m, --on-loss=stop, --]
              args: [ekctl, defrag, --cluster, "--if=free>100MiB"]
              env:
                - name: ETCDCTL_ENDPOINTS
                  value: https://etcd-0.etcd:2379,https://etcd-1.etcd:2379,https://etcd-2.etcd:2379
                - name: ETCDCTL_CACERT
                  value: /etc/etcd/ca.crt
                - name: ETCDCTL_CERT
                  value: /etc/etcd/tls.crt
                - name: ETCDCTL_KEY
                  value: /etc/etcd/tls.key
              resources:
                requests:
                  cpu: 10m
                  memory: 32Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: etcd-client
                  mountPath: /etc/etcd
                  readOnly: true
          volumes:
            - name: etcd-client
              secret:
                secretName: etcdkit-defrag-etcd-client
                defaultMode: 0440
