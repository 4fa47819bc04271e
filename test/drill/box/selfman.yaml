name: box
services:
  web: { dockerfile: Dockerfile, keep: [/data] }
