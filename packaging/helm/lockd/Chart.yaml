apiVersion: v2
name: lockd
description: Replicated lock service for shell scripts, cron and CI
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
