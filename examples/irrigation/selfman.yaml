# Sensors, valves and the loops between them: selfman deploy examples/irrigation
name: farm
services:
  web: { command: node dist/web.js, instances: 3, depends_on: [data] }
  devices: { command: node dist/devices.js, instances: 1, depends_on: [data] }
  data: { store: redis }
