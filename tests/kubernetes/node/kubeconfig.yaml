apiVersion: v1
kind: Config
current-context: test
contexts:
  - name: test
    context: {cluster: test, user: admin}
clusters:
  - name: test
    cluster: {server: "https://10.244.0.1:6443", certificate-authority: /var/lib/pki/apiserver.crt}
users:
  - name: admin
    user: {tokenFile: /var/lib/pki/token}
