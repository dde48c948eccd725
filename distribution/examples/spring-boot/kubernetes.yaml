# The counter as a StatefulSet. Pods 0 to 2 are the members, and any further pods are their clients.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: counter
spec:
  replicas: 3
  serviceName: counter-pods
  # No pod is ready without a quorum, so none may wait for another to be ready.
  podManagementPolicy: Parallel
  # An update stops the next pod only after DNS caches have dropped the previous pod's old address.
  minReadySeconds: 30
  selector:
    matchLabels:
      app: counter
  template:
    metadata:
      labels:
        app: counter
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: counter
                  matchExpressions:
                    - {key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"]}
      containers:
        - name: counter
          image: registry.example/counter:1.0.0
          env:
            - name: SPRING_PROFILES_ACTIVE
              value: kubernetes
            # A copy's name is its host name, which is the name of its pod.
            - name: QUOIN_MEMBERS
              value: >-
                counter-0=http://counter-0.counter-pods:2380,
                counter-1=http://counter-1.counter-pods:2380,
                counter-2=http://counter-2.counter-pods:2380
            - name: QUOIN_MEMBER_DATADIRECTORY
              value: /data/quoin
            - name: JAVA_TOOL_OPTIONS
              value: -Xmx256m -XX:+ExitOnOutOfMemoryError
          ports:
            - {name: http, containerPort: 8080}
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          # It covers quoin.member.start-timeout, during which the HTTP port is closed.
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          # The Service stops sending requests before the port closes.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          resources:
            requests: {cpu: 250m, memory: 768Mi}
            limits: {memory: 768Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      terminationGracePeriodSeconds: 60
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 13Gi}
---
# The pods' names. Members must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: counter-pods
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: counter
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: v1
kind: Service
metadata:
  name: counter
spec:
  selector:
    app: counter
  ports:
    - {name: http, port: 8080}
---
# Draining nodes keeps the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: counter
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: counter
---
# The members have neither TLS nor authentication here, so only the copies may reach them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: counter
spec:
  podSelector:
    matchLabels:
      app: counter
  ingress:
    - ports:
        - port: http
    - from:
        - podSelector:
            matchLabels:
              app: counter
