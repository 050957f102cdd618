# Two services in which `simulate drill` finds nothing.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: web}
      containers:
        - name: web
          image: example.com/web:1.0
          ports:
            - containerPort: 8080
          env:
            - {name: STORE_URL, value: "http://store:9000"}
          resources:
            requests: {cpu: 250m, memory: 128Mi}
            limits: {memory: 128Mi}
          # It keeps serving until its endpoint is gone everywhere.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          readinessProbe:
            httpGet: {path: /ready, port: 8080}
            periodSeconds: 5
          # A busy pod leaves its Service long before it would be restarted.
          livenessProbe:
            httpGet: {path: /live, port: 8080}
            failureThreshold: 6
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  replicas: 3
  serviceName: store
  selector:
    matchLabels: {app: store}
  template:
    metadata:
      labels: {app: store}
    spec:
      containers:
        - name: store
          image: example.com/store:2.3
          ports:
            - containerPort: 9000
          resources:
            requests: {cpu: 500m, memory: 1Gi}
          lifecycle:
            preStop:
              exec: {command: [sh, -c, sleep 5]}
          readinessProbe:
            grpc: {port: 9000}
            periodSeconds: 5
          livenessProbe:
            tcpSocket: {port: 9000}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec:
      selector: {app: web}
      ports: [{port: 80, targetPort: 8080}]
  - apiVersion: v1
    kind: Service
    metadata: {name: store}
    spec:
      selector: {app: store}
      ports: [{port: 9000}]
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: web}
    spec:
      maxUnavailable: 1
      selector:
        matchLabels: {app: web}
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: store}
    spec:
      maxUnavailable: 1
      selector:
        matchLabels: {app: store}
