# Records an etcd cluster to S3. docs/guides/continuous-backup.md lists what to change.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: etcdkit-backup
spec:
  # One recorder writes, and the other stands by.
  replicas: 2
  # A Pod with a wrong key exits within this time, before a rollout replaces the other one.
  minReadySeconds: 60
  selector:
    matchLabels:
      app.kubernetes.io/name: etcdkit-backup
  template:
    metadata:
      labels:
        app.kubernetes.io/name: etcdkit-backup
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: etcdkit-backup
      containers:
        - name: recorder
          image: etcdkit
          command: [ekctl, backup, run]
          args:
            - s3://backups/etcd
            - --keep-for=7d
            # This protects the backup from a clock that jumps forward.
            - --keep=4
            - --on-history-change=stop
            # This accepts IPv4 and IPv6. Use 0.0.0.0 if the kernel has no IPv6.
            - --listen-metrics-urls=http://[::]:9479
            - "--encrypt-to=/etc/age/recipients.txt"
          env:
            - name: ETCDCTL_ENDPOINTS
              value: https://etcd-0.etcd:2379,https://etcd-1.etcd:2379,https://etcd-2.etcd:2379
            - name: ETCDCTL_CACERT
              value: /etc/etcd/ca.crt
            - name: ETCDCTL_CERT
              value: /etc/etcd/tls.crt
            - name: ETCDCTL_KEY
              value: /etc/etcd/tls.key
            - name: ETCDKIT_IDENTITY_FILE
              value: /etc/age/key.txt
            - name: TMPDIR
              value: /scratch
          envFrom:
            - secretRef:
                name: etcdkit-backup-s3
          ports:
            - name: metrics
              containerPort: 9479
          # A restart does not repair a gap, so this probe does not use /health.
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 30
            timeoutSeconds: 5
            failureThreshold: 20
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: etcd-client
              mountPath: /etc/etcd
              readOnly: true
            - name: age
              mountPath: /etc/age
              readOnly: true
            - name: scratch
              mountPath: /scratch
      volumes:
        - name: etcd-client
          secret:
            secretName: etcdkit-backup-etcd-client
            defaultMode: 0440
        - name: age
          secret:
            secretName: etcdkit-backup-age
            defaultMode: 0440
        - name: scratch
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: etcdkit-backup
  labels:
    app.kubernetes.io/name: etcdkit-backup
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: etcdkit-backup
  ports:
    - name: metrics
      port: 9479
      targetPort: metrics
