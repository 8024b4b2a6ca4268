mode: single
auth: {password: "a#b \"c\""}
data: {persistence: {enabled: false}}
backup: {mode: scheduled, archive: new, existingClaim: backups}
restore: {archive: s3://backups/old, s3: {region: test, existingSecret: keys}}
