orreryd(1)

# NAME

orreryd - a cache node that speaks the Redis Cluster protocol

# SYNOPSIS

*orreryd* [FILE.yaml] [--KEY VALUE...]...

*orreryd* --translate redis.conf NEW.yaml

*orreryd* --explain [KEY]

*orreryd* --help | --version

# DESCRIPTION

One process is one node of a cluster. Clients connect with RESP2 or RESP3. Other nodes connect to a second port, the bus port, by
UDP and TCP. The node keeps its files in a directory of its own.

# CONFIGURATION

Settings are given in a YAML file, as _key: value_, or on the command line, as _--key value_ or _--key=value_. The command line
wins. *--help* lists all settings, and *--explain* documents one with its unit, range and default. Settings that decide how a
cluster behaves (failure detection, election, replication, data) are those of *orrery-scenario*(5), so you can copy what you
have tried in a scenario.

Redis's name of a setting works if the meaning is the same, such as _cluster-node-timeout_ for _node-timeout_. With Redis's names a
number may stand without a unit, as in Redis (_cluster-node-timeout: 5000_), and sizes may be written _1gb_, _100mb_, _64kb_. With
our names a number needs its unit (_5s_, _300ms_, _100MB_, _1GiB_).

Settings of Redis that have no function here (_hz_, _hash-max-listpack-entries_, ...) are accepted and shown, and the log says that
they have no effect. A configuration file has at most 1 MiB.

A node does not start from a file in Redis's own format. *--translate* writes its settings into a new YAML file that only you can
read, and names each line that it leaves out. It writes nothing if the file has an _include_ or a password that cannot be kept, or
if only ACL users or _protected-mode_ keep strangers out: set _requirepass_ first.

A list (_seeds_, _slots_, _client-output-buffer-limit_) is a YAML list, or one text with several words. On the command line it
goes on until the next _--key_.

Mistakes are reported with file, line, column, the line itself and the nearest known word. Stars stand for passwords and keys.

A cluster forms by itself if its nodes have the same _cluster_, each primary names its _slots_, and each node names some _seeds_.
Without these settings nodes are empty and wait for *redis-cli --cluster create*.

## Change settings at run time

*CONFIG GET* _pattern_... shows settings: those with Redis's names in Redis's units, the others in ours. A password is shown only if
its full name is given, and the bus key never.

*CONFIG SET* _key value_... changes several settings at once, or none if one of them cannot be changed. These are fixed while
the node runs: addresses, directory, identity, and settings that must be the same on all nodes at once.

_node-timeout_ can be changed node by node, as *redis-cli --cluster set-timeout* does. A longer timeout takes effect for leases when
all members know of it. A dead member delays that until it is back or forgotten. With _coordination: raft_, a lease that was granted under
a longer timeout runs to its end, so a primary that is cut off within that time is replaced only then.

*CONFIG REWRITE* writes the present settings into the file, and keeps its comments and order. At the next start the command line
still wins over the file.

# WHEN A PRIMARY DIES

Its replica takes over by itself: after a moment if the host refuses connections, after _node-timeout_ if nothing is heard. Voters
that have just started vote only after a _node-timeout_.

A replica that does not take over gives the reason in its log (_event=not-standing_). There are two common reasons. After a restart
it has not heard of its primary yet: for example, all machines lost power, and one never came back. Or its copy is older than
_replica-validity_. Then decide yourself: bring the primary back, or send *CLUSTER FAILOVER FORCE* to the replica, which drops the
data that only the primary had. Choose the replica with the greatest offset in *ROLE*; an empty one refuses while
another has data. Use *TAKEOVER* if a majority of the primaries is gone.

# LAST WRITE WINS

With _replication: lww_, or _active-replica: yes_, every member of a shard accepts writes, also while it is cut off. The later
write wins, hashes merge by field, and increments add up. A shard changes from _async_ to _lww_, or back, when all its members
have the new setting; *INFO lww* shows which it runs.

*LWW CONFLICTS* [FROM _id_] [COUNT _n_] [MATCH _pattern_] [NODE _id_] [SINCE _ms_] [JSON]
	Lists writes that did not know of each other, with values, stamps, nodes and the winner. *LWW RESET* empties the list.

*LWW PEERS*
	Shows how far each other member of the shard is behind.

*LWW READ* [LOCAL|MAJORITY|ALL]
	Sets the members whose versions the reads of this connection merge. The default is _read-level_.

*LWW TOKEN*, *LWW AFTER* _token_
	The first returns a token for all that the connection has written and read. After the second, commands at another member
	wait until it has these writes.

*INCRBYFLOAT*, *HINCRBYFLOAT*, *BITFIELD INCRBY*, *MIGRATE* and values above 2 MiB are refused. Slots move only with
_coordination: raft_, and not key by key. *SET NX* and *WATCH* hold for one member only.
Eviction removes only the member's own copy.

# CLOCKS

Leases and timeouts use a clock that also counts while the host is suspended. A primary that wakes up after the end of its lease
refuses writes.

Keys expire by a clock that all nodes share and that never steps. If the wall clocks of most hosts are set to another time, the
times that clients give or read (EXPIREAT, EXPIRETIME, TIME) follow within a heartbeat, and existing keys keep their remaining time.
If only one host's clock is wrong, the others outvote it, and the decision _clock-held_ in the log says by how much it differs.

A node that starts takes the shared clock from the nodes that have kept running. If all nodes restart, the majority decides, and until
then a node deletes an expired key only when a client asks for it or memory is short; without a majority it waits a minute. A single
node, a majority of wrong hosts, or the wrong one of two hosts that both restart, can still expire keys early or late. So can a node of 0.3.0 or
earlier that restarts with a wrong clock. Beside only one such node, a node that starts follows an earlier time, but not a later one.

# HASHES SPREAD BY FIELD

With _hash-slot-by: field_ each field of a hash has the slot of its own name, so one hash can use the whole cluster. Fields with the
same {tag} stay together. The setting must be the same on all nodes from their first start on; a node that has hashes
does not start with the other value.

A client can send *HSET users alice 1* to any node, which forwards it to the owner of _alice_. Commands on all fields or on
fields of several slots (*HGETALL*, *HLEN*, *HSCAN*; *HSET*, *HMGET* and *HDEL* of many fields), and *DEL*, *EXISTS*, *TOUCH*, *TYPE*,
*TTL*, *EXPIRE*, *PERSIST*, *DUMP*, *RESTORE* and *COPY* are sent to all shards. They cost a message to each shard, also for
strings. With _spread-commands: refuse_ the commands for hashes are refused. The others then ask only the node of the key's name: it refuses
them if it has fields of that hash, and otherwise finds no key, so *DEL* answers 0 and leaves the hash.

These commands are atomic on each shard, but not in the whole cluster: another client may see the change on some shards only. *HSET*,
*HMGET* and *HDEL* with fields of several slots run field by field. If a
shard fails or refuses (OOM, NOREPLICAS), the client gets its error, the other shards may have run the command, and it can be repeated. Each part of
the hash judges *NX*, *XX*, *GT* and *LT* for itself, so repeat *EXPIRE* without them. While a slot has lost its owner, as after
*CLUSTER DELSLOTS*, they are refused. If a renewal or *PERSIST* reaches one shard before the old deadline and another after it, the
client gets an IOERR: the fields of the second have expired, if it had any. A shard of 0.3.0 or earlier does not report that.

Other differences from an ordinary hash:

- *COPY* of a string answers CROSSSLOT if the slots of its names are in different shards. *COPY* of a hash takes any names.
- *COPY* and *RESTORE* first ask whether their keys exist, and then replace the target on each shard. So they also replace what another
  client writes to the target in between, and leave no target if it deletes the source. Only a string that stays in its slot is checked again.
- While a slot moves key by key, *COPY* and *RESTORE* wait if they would create a string, or the first field of a hash, in that slot
  on either node. After 5 s or _node-timeout_, whichever is less, they fail with IOERR; repeat them with *REPLACE*.
- *RENAME* is refused, because repeating it after a partial failure would lose fields. Use *COPY*, then *DEL*.
- *SET* or *RENAME* to the name of such a hash deletes only its fields in the slot of that name, and *HSET* on the name of a string is refused only for fields of
  the string's slot. Both then exist: *GET* and *HGET* find theirs, *HGETALL*, *DUMP* and *COPY* answer WRONGTYPE, *EXPIRE* reaches both, and *DEL* deletes both.
- *MULTI*, *HGETDEL* and the commands for the expiry of fields (*HEXPIRE*, *HTTL*, *HSETEX*, ...) work on fields of one slot, and see no others.
  A transaction with *DEL*, *EXPIRE* or another write to a whole hash is refused if the node has fields of that hash; otherwise
  such a command finds no key. *WATCH* sees only the fields that its node has.
- A command for a node under *CLIENT PAUSE* waits for 5 s or _node-timeout_, whichever is less, and then fails with IOERR.
- Keyspace events of a command on the whole hash come once for each slot that has fields.
- *WAIT* answers with an error if another node has run a write of the connection since the last *WAIT*.
- *KEYS*, *SCAN* and *DBSIZE* count a hash once for each slot in which the node has fields of it. *HRANDFIELD* is refused.
- *CLIENT TRACKING*, and *MIGRATE* to servers outside the cluster, are refused. Instead of *MIGRATE* use *DUMP* here and
  *RESTORE* there.
- A command of more than 4 MiB that another node would have to run is refused, and so is one with fields of more than 4,096
  slots. For *HMGET* each field counts, and for *DEL* and *EXISTS* each key on each shard.
- *HSCAN* returns the whole hash. Commands fail with IOERR while more than 256 MiB of answers wait on the link between two nodes.
- When a shard gets its first field of a hash, it learns of the hash's expiry a moment later. Its fields get no expiry until the
  next *EXPIRE* if the node fails, hands over or the slot moves in that moment, or if no older field can be reached: they are all deleted by then,
  or their shards are down for ten node timeouts, for 50 s, or past the deadline. A node asks about 64 hashes at a time, so any shard
  that is down delays the others, and it does not ask while 65,536 new hashes wait.
- With _replication: lww_, *EXPIRE* and *PERSIST* of a hash need an answer from every member of every shard. A shard's
  first field learns the expiry from one member of each other shard, which may not have the older fields yet. Other shards read and write at that
  member, too, so a client can miss its own last write when it changes, or when its own shard begins to run _lww_.

# SECURITY

_requirepass_ is the password of clients (*AUTH*, *HELLO*). There is one user, _default_. Until a client has logged in, a
request may have ten words of 16 kB. *ACL LOG* and the log show refused logins. Nodes need no password for each other:
_masterauth_ is accepted and not used.

Clients cannot make a node write or read a file of their choice: *CONFIG SET* refuses other names for _log-file_ and for the
files of TLS, unless _enable-protected-configs_ allows it. Setting the present name again reads the file again.

_bus-key-file_ names a file with a secret that all nodes share; *openssl rand -hex 32* makes a good one. Every message between nodes
then carries an HMAC-SHA-256 tag. Messages without a valid tag, and repeated ones, are dropped, counted, and logged once for each
address. The tag does not encrypt.

_tls-port_ accepts clients with TLS 1.2 or 1.3. It needs _tls-cert-file_, _tls-key-file_ and _tls-ca-cert-file_;
_tls-auth-clients_ says whether clients must show a certificate. With _tls-cluster_ connections between nodes use TLS with
certificates on both sides. Probes by UDP are not encrypted, so set a bus key as well. A certificate that expires breaks
only new connections, such as that of a replica after a restart. The log warns of one that has expired when it is read.

If both ports are open, MOVED, ASK, CLUSTER SLOTS and CLUSTER NODES name the port of the kind that the client uses. For clients that
check host names, set _announce-hostname_ on each node and _preferred-endpoint-type: hostname_.

# LIMITS

_maxclients_ limits connections; the node raises its limit of open files for them, and lowers
_maxclients_ if it cannot. _timeout_ closes clients that send no
requests, except subscribers and clients that wait for an answer or have not read all of one. _tcp-keepalive_ detects dead hosts. A TLS handshake may take ten
seconds, or one second while more than 512 run.

A client may send a long pipeline before it reads the answers. While more than 1 MiB of answers wait for a client, the node
keeps the client's further requests, and runs them when the client takes answers or disconnects. After a disconnect it
drops the rest of the requests if one has to wait for a pause, a key that is moving, *WAIT*, *SAVE*, *CONFIG SET*, or the other
members of an _lww_ shard. It also does so after _node-timeout_ behind the large values of other clients. A client that closes its
sending side gets no further answers. Three settings limit the data
that waits. Above a limit a client gets an error after its answers and is disconnected, and the log has a line about it:

- _client-query-buffer-limit_ (_input-max_), 1 GiB: requests of one client
- _maxmemory-clients_ (_inputs-max_), 4 GiB: requests of all clients together, and likewise answers. The client with the most is
  disconnected; *CLIENT NO-EVICT* exempts its requests
- _client-output-buffer-limit_: answers for one client. Its class is _pubsub_ while most of them are pushed messages

The node uses io_uring if the kernel (6.1 or newer) and the container allow it, and epoll otherwise. The first line of the log says
which; _event-loop_ chooses. With io_uring and 16 or more busy connections, a request waits up to 0.2 ms for others, so that the node
wakes up once for all of them.

# OPTIONS

*--help*
	List all settings.

*--explain* [KEY]
	Document a setting, or all of them.

*--version*
	Show the version.

# MONITORING

With *metrics-port* a node answers HTTP on the address of *bind*:

_/metrics_
	metrics for Prometheus: those of redis_exporter under its names (redis_...), and others named orrery_...

_/healthz_
	200 while the process responds

_/readyz_
	200 while the node's disk accepts writes, and it is a primary with a valid lease or a replica that follows its
	primary. With _coordination: raft_, a node that has lost its disk also waits until its former self is no voter. Otherwise 503 and the reason. A second line warns if the shard had data and restarted without any, until an
	operator sends *CLUSTER LEDGER ACKNOWLEDGE*

_/cluster_
	this node, its members, slots, epochs, states and Raft log as it sees them, in JSON

Each connection carries one request. A request may have 8 kB and take five seconds, and 64 may run at once.

The log is in logfmt, with a line for each decision: _time=... level=notice node=... event=promoted shard=... epoch=2
value=117_. _event_ is the name of a decision, as in a trace of *orrery*(1), or _log_. Epochs count from 1 in the log and on
_/cluster_, but from 0, as in Redis, in CLUSTER INFO, CLUSTER NODES and the metrics with Redis's names. *log-level* selects
lines, and *log-file* names the file.

# SIGNALS

*SIGTERM, SIGINT*
	Stop: accept no more clients, hand over to an up-to-date replica if there is one, and sync acknowledged writes to disk.
	The node then runs no more requests, and waits up to 2 s until it has sent the answers of those that it has run or forwarded.

*SIGHUP*
	Read configuration file and certificates again, and open the log again. Changes by *CONFIG SET* that *CONFIG REWRITE*
	did not save are lost. If there is a mistake, nothing changes, and the log gives the reason.

*SIGUSR1*
	Open the log again.

*SIGUSR2*
	For tests: read the file of *test-link-filter* again. Its lines _in IP:BUS-PORT_ and _out IP:BUS-PORT_ cut the link
	from or to a node.

# EXIT STATUS

*0*
	stopped by SIGINT or SIGTERM, with everything synced

*64*
	wrong use of the command line

*65*
	a mistake in the configuration

*66*
	a file does not exist

*74*
	reading, writing or listening failed

# ENVIRONMENT

_NOTIFY_SOCKET_, _WATCHDOG_USEC_ and _WATCHDOG_PID_, as *systemd*(1) sets them for services with Type=notify. The node reports when
it is ready, reads its configuration again or stops, and regularly that it responds.

# FILES

The data of a node are in _log.N_ and _snapshot.N_ in _dir_. _storage-compression_ compresses them with *lz4* or *zstd*, and can be
changed at any time. Releases before 0.4.0 refuse compressed files as damaged. To go back to one, send *CONFIG SET
storage-compression no* and *SAVE*, stop the node, and remove the setting from its configuration.

The unit _orreryd@.service_ runs a node for each file in _/etc/orrery_, and its first lines say how to start one. The Debian package
_orrery_, which _./dev package_ builds from the sources, installs the unit, its user, and an example in
_/usr/share/doc/orrery/examples_. _ops/docker_ in the sources has an image and a
compose file of six nodes, Prometheus and Grafana.

# EXAMPLES

A cluster of one node that owns all slots:

```
mkdir -p /tmp/node && orreryd --port 7001 --dir /tmp/node --slots 0-16383
```

The first of three files that form a cluster by themselves:

```
port: 7001
dir: /var/lib/orrery/7001
bind: 10.0.0.1
cluster: main
slots: 0-5460
seeds: [10.0.0.1:7001, 10.0.0.2:7001, 10.0.0.3:7001]
node-timeout: 5s
maxmemory: 4GiB
bus-key-file: /etc/orrery/bus.key
```

# SEE ALSO

*orrery*(1), *orrery-scenario*(5)
