# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs="mongod ${CONDA:-}/bin/python" nodes=3 start=30
serve() { mkdir -p data && exec mongod --replSet set --dbpath data --bind_ip_all --quiet; }
request() {
  "$(dirname "$(command -v mongod)")/python" - "$1" <<'END'
import os, sys, pymongo
own = pymongo.MongoClient(sys.argv[1], directConnection=True)
if os.environ["NODE"] == "n2" and "setName" not in own.admin.command("hello"):
    own.admin.command("replSetInitiate", {"_id": "set", "members": [{"_id": n, "host": f"n{n}"} for n in (1, 2, 3)]})
pymongo.MongoClient("n1,n2,n3".split(","), replicaSet="set", w="majority").db.visits.insert_one({})
END
}
