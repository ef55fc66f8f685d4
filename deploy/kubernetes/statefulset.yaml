apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vivim
spec:
  serviceName: vivim-nodes
  replicas: 4
  # Validators count from 1.
  ordinals: { start: 1 }
  # A starting node may need the others' chain, so no pod may wait for another to be ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: vivim }
  template:
    metadata:
      labels: { app.kubernetes.io/name: vivim }
    spec:
      # The node would refuse VIVIM_SERVICE_HOST and its like as unknown settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # The pause before the stop, and 45 s to hand over the work and leave the cluster.
      terminationGracePeriodSeconds: 50
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        # Otherwise each start would open the node's private files to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: vivim }
      containers:
        - name: node
          image: vivim
          # Pod N is the home of validator N, if there is one: a node refuses the number of a missing or retired key.
          command:
            - sh
            - -c
            - |
              key=/network/keys/validator
              [ "$POD_INDEX" = 1 ] || key=$key-$POD_INDEX
              if [ -e "$key.key" ] && [ ! -e "$key.retired" ]; then export VIVIM_CLUSTER_HOME_OF="$POD_INDEX"; fi
              exec dotnet Vivim.Gateway.dll --config /settings/cluster.conf
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - name: VIVIM_CLUSTER_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - { name: VIVIM_CLUSTER_HOST, value: $(VIVIM_CLUSTER_NAME).vivim-nodes }
            - { name: VIVIM_DATABASE_PASSWORD_FILE, value: /database/password }
            # For `kubectl exec vivim-1 -- vivim nodes list`.
            - { name: VIVIM_OPERATOR_KEY, value: /network/keys/operator.key }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: grpc, containerPort: 8081 }
            - { name: cluster, containerPort: 4053 }
          # Only readiness asks /servez: a restart helps neither a node that catches up nor one without its database.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          readinessProbe:
            httpGet: { path: /servez, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          lifecycle:
            # Proxies need a moment to stop sending new connections here.
            preStop:
              sleep: { seconds: 5 }
          # There is no CPU limit, because a throttled node misses heartbeats and votes.
          resources:
            requests: { cpu: "2", memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: backups, mountPath: /backups }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /settings, readOnly: true }
            - { name: database, mountPath: /database, readOnly: true }
            - { name: genesis, mountPath: /network/genesis, subPath: genesis, readOnly: true }
            - { name: keys, mountPath: /network/keys, readOnly: true }
            - { name: tls, mountPath: /network/tls, readOnly: true }
      # Root owns a Secret's files, and the node reads them through fsGroup. The mode 288 is 0440.
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: settings, configMap: { name: vivim-settings } }
        - { name: database, secret: { secretName: vivim-database, defaultMode: 288 } }
        - { name: genesis, secret: { secretName: vivim-genesis, defaultMode: 288 } }
        - { name: keys, secret: { secretName: vivim-keys, defaultMode: 288 } }
        - { name: tls, secret: { secretName: vivim-tls, defaultMode: 288 } }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 60Gi }
