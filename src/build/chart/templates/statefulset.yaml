apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "carrel.labels" (list . "server") }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # A replica that cannot start must not block the others. Upgrades still replace one replica at a time.
  podManagementPolicy: Parallel
  # Give a replica time to rejoin the cluster before an upgrade stops the next one.
  minReadySeconds: 10
  selector:
    matchLabels: {{ include "carrel.labels" (list . "server") }}
  template:
    metadata:
      labels: {{ include "carrel.labels" (list . "server") }}
      annotations:
        checksum/settings: {{ include "carrel.settings" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}
      # Carrel would read the variables of a Service named carrel as settings.
      enableServiceLinks: false
      imagePullSecrets: {{ include "carrel.pullSecrets" . }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "carrel.labels" (list . "server") }}
      securityContext:
        # Otherwise, every start would open Carrel's private files to the group.
        fsGroupChangePolicy: OnRootMismatch
        {{- with .Values.podSecurityContext }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      containers:
        - name: carrel
          image: {{ include "carrel.image" . | quote }}
          # Carrel accepts only a key that its own user owns, but root owns a mounted Secret.
          command:
            - sh
            - -ec
            - |
              install -d -m 700 /run/carrel/key
              install -m 600 /etc/carrel-key/* /run/carrel/key
              {{- if .Values.maintenance }}
              trap 'exit 0' TERM
              sleep infinity & wait
              {{- else }}
              exec carrel up
              {{- end }}
          env:
            - {name: CARREL_CONFIG, value: /etc/carrel/carrel.yaml}
            - {name: CARREL_NODE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: CARREL_CLUSTER_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CARREL_INSIDE_ADDRESS, value: "$(CARREL_NODE_NAME).{{ include "carrel.nodeDomain" . }}:8790"}
            - {name: CARREL_KUBERNETES_STATE_CLAIM, value: "{{ .Release.Namespace }}/state-$(CARREL_NODE_NAME)"}
            - {name: HOME, value: /tmp}
            {{- /* A restarted replica has a new address, which Java's DNS cache would hide for 30 seconds. */}}
            {{- $javaOptions := "-Dsun.net.inetaddr.ttl=2" }}
            {{- range .Values.extraEnv }}
            {{- if eq .name "CARREL_JAVA_OPTIONS" }}
            {{- $javaOptions = print $javaOptions " " (required "CARREL_JAVA_OPTIONS in extraEnv needs a `value`" .value) }}
            {{- else }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
            - {name: CARREL_JAVA_OPTIONS, value: {{ quote $javaOptions }}}
          ports:
            - {name: http, containerPort: 8080}
          {{- if not .Values.maintenance }}
          startupProbe: {httpGet: {path: /health/live, port: http}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 150}
          readinessProbe: {httpGet: {path: /health/ready, port: http}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /health/live, port: http}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6}
          lifecycle:
            # Keep serving until the ingress controller has learned that this pod is stopping.
            preStop: {exec: {command: [sleep, "5"]}}
          {{- end }}
          resources: {{ toJson .Values.resources }}
          securityContext: {{- include "carrel.restricted" . | nindent 12 }}
          volumeMounts:
            - {name: settings, mountPath: /etc/carrel, readOnly: true}
            - {name: key, mountPath: /etc/carrel-key, readOnly: true}
            - {name: state, mountPath: /var/lib/carrel}
            - {name: run, mountPath: /run/carrel}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ .Release.Name }}}
              {{- range list .Values.secrets.users .Values.secrets.files | compact | uniq }}
              - secret: {name: {{ quote . }}}
              {{- end }}
        - name: key
          secret:
            secretName: {{ .Values.secrets.clusterKey | default (printf "%s-key" .Release.Name) | quote }}
            defaultMode: 0440
        - {name: run, emptyDir: {medium: Memory}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
