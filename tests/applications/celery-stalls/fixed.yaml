# The worker exits instead of reconnecting. The report's --without-mingle only makes the stall less likely.
services:
  worker:
    environment: {FIXED: "1"}
    restart: always
