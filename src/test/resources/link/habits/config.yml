default:
  db: test
rsconnect:
  db: production
