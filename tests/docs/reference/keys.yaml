/app/color: green
/app/db/host: db1
/app/db/port: "5432"
