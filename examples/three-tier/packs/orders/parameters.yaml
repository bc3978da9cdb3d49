release: { type: string, default: "1.0.0", help: The version that the application hosts run. }
release_sha256:
  type: string
  default: "0000000000000000000000000000000000000000000000000000000000000000"
  help: The checksum of that version's archive.
releases_url: { type: string, default: "https://releases.example.org", help: Has the archives. }
db_port: { type: int, default: 5432, help: The port of PostgreSQL. }
db_password: { type: string, default: "", secret: true, help: The password of the database role. }
