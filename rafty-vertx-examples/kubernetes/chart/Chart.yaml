apiVersion: v2
name: rafty
description: The servers of an application that is built on rafty-vertx
type: application
version: 0.2.0-SNAPSHOT
# for minDomains
kubeVersion: ">=1.30.0-0"
