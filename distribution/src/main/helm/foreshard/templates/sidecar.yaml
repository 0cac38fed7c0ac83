{{- $self := dict "root" . "part" "sidecar" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
spec:
  {{- include "foreshard.rollout" $self | nindent 2 }}
  template:
    metadata: {{- include "foreshard.podMetadata" $self | nindent 6 }}
    spec:
      {{- include "foreshard.pod" $self | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.sidecar.drainDelaySeconds 20 }}
      containers:
        - name: sidecar
          args: [foreshard-sidecar, --region, {{ quote .Values.region }}]
          ports:
            - {name: redis, containerPort: 6400}
            - {name: forwarding, containerPort: 6480}
            - {name: metrics, containerPort: 9400}
          {{- include "foreshard.container" $self | nindent 10 }}
          {{- include "foreshard.probes" $self | nindent 10 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
spec:
  selector: {{- include "foreshard.labels" $self | nindent 4 }}
  # A client reads its own writes as long as all its connections lead to one sidecar.
  sessionAffinity: ClientIP
  ports:
    - {name: redis, port: 6400, targetPort: redis}
    - {name: forwarding, port: 6480, targetPort: forwarding}
---
{{ include "foreshard.disruptionBudget" $self }}
