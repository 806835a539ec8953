{{- if .Values.sessions.createNamespace }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ include "carrel.sessionNamespace" . | quote }}
  labels: {pod-security.kubernetes.io/enforce: restricted}
  # Deleting the namespace would delete all homes.
  annotations: {helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: "Prune=false,Delete=false"}
{{- end }}
