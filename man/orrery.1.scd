orrery(1)

# NAME

orrery - simulate failures of a cluster

# SYNOPSIS

*orrery* run [options] FILE...

*orrery* sweep [options] FILE...

*orrery* compare [options] FILE...

*orrery* import [options] HOST:PORT|FILE

*orrery* naive [options] FILE...

*orrery* shrink [options] FILE

*orrery* explore [options] [FILE...]

*orrery* hunt [options] [FILE...]

*orrery* merge [options] DIR|FILE...

*orrery* check [options] FILE...

*orrery* scenarios [options]

*orrery* explain [WORD...]

*orrery* place | slot | balance [options]

*orrery* plan [options] [HOST:PORT|FILE]

*orrery* rebalance [options] HOST:PORT

*orrery* audit [options] HOST:PORT [KEY]

*orrery* keys [options] HOST:PORT

*orrery* copy [options] HOST:PORT HOST:PORT

*orrery* warm [options] HOST:PORT FROM

*orrery* top [options] [HOST:PORT]

*orrery* health [options] HOST:PORT

*orrery* monitor [options] HOST:PORT

*orrery* alerts [options] FILE

*orrery* completion bash|zsh|fish

*orrery* help [COMMAND]

# DESCRIPTION

This program runs a cluster on a simulated network, with the code that *orreryd*(1) runs on real machines. A scenario file says
what the cluster consists of, what happens to it, and what must hold; see *orrery-scenario*(5). All random choices come from a seed:
the same file and seed give the same run, byte for byte, on every machine. With _like: valkey_ or _like: redis_ the nodes
follow the timers and rules of failover of that server. Each report names the server that it simulates.

FILE is a path, or the name of a scenario that comes with *orrery*, such as _first-steps_. A file at that path, or at that path with
_.yaml_ appended, comes first.

# COMMANDS

*run*
	Runs one seed of each file. Prints what happened, which node served when, the figures, and each expectation with its
	measured value.

*sweep*
	Runs many seeds in parallel processes. Prints the seeds that failed, with the command that repeats each, and how every
	measured value is spread.

*shrink*
	Writes the smallest scenario that still fails for the same reason: fewer faults, nodes and clients, shorter and rounder
	times, default settings, and only the check that failed. The settings, repairs and quiet time that this check
	presupposes stay. Random faults are first written out as the timeline that this
	seed drew. The exit code is that of a *run* of the new file, or 0 if nothing fails with this seed. After Ctrl-C it
	writes the smallest file so far.

*compare*
	Runs each variant that a file names under _variants:_ with the same seeds, and prints a table with a column for each:
	the medians of the numbers under _measure:_, and the result of each expectation. The exit code is the worst of all
	runs. The other commands use the first variant, or the one that _--set variant=NAME_ chooses.
	More than five variants get a line each, with the expectations that failed.

*import*
	Prints a scenario of a Redis, Valkey or *orreryd*(1) cluster: its shards, slots, hosts, zones, the settings that bear on
	failures, and its rough load. The variants are the loss and the isolation of each host and zone, for *compare*. HOST:PORT is
	any node; the nodes are only asked CLUSTER NODES, INFO and CONFIG GET, and never for a password. FILE is what CLUSTER NODES
	printed, or a nodes.conf; _-_ is standard input.

*naive*
	Runs the naive variants that a file names under _naive:_. In at least one seed each variant must fail the expectation
	that is named with it. Variants that plant a bug need a build with the option -Dplanted_bugs=true.

*explore*
	Runs clusters of 3 to 5 nodes through every order of up to _--depth_ events. Each event follows the one before at once,
	or when that has had its effect. Events are: a node is told to forget another; loses its disk; restarts; is killed; a
	link delays messages for 2.5 s; groups of nodes are cut off. At the end all faults are healed. Three things must hold:
	no slot ever has two nodes that serve it; each shard is served again, unless one of its nodes was forgotten and all
	others were killed, restarted, lost their disks or had been cut off from it before; and no acknowledged write is missing
	from the loss ledger, unless a disk was lost or a node forgotten. Cases that differ only in the names of nodes run once.
	*explore* prints the smallest case that fails as a file for *orrery run*. Ctrl-C ends it with a summary.

	With a file whose timeline rebalances, *explore* lists the messages of its plans and moves. Then it runs the file once
	for each message and each of 13 faults: the sender, the receiver or both restart at once, are killed for three node
	timeouts, or lose power; the sender or the receiver is isolated; the link between them is cut, or delays messages. The
	expectations of the file judge each case. It prints the number of cases, and commands that repeat those that fail.

*hunt*
	Draws a whole scenario from each seed: cluster, settings, clients, faults and operators' commands. With FILE it keeps
	that file's cluster and clients. It checks what the settings promise, groups failures by cause, and shrinks one of each
	to a file for *orrery run*. At the end it names the pairs of activities that never overlapped, and the decisions that
	no node took. Ctrl-C ends it with this summary.

*merge*
	Makes one result of the parts that *sweep* or *hunt* have saved with _--part_: the result that one process would have had. A
	directory stands for its files _\*.orrery-part_. It names missing parts (exit code 66), and refuses parts of another command,
	program or scenario (65). It takes _--app_, _--html_, _-o_, _--json_, _-j_, _-q_ and _-v_, and repeats and shrinks the failures of a hunt.

*check*
	Checks files without running them, and reports every mistake with its place and the nearest known word.

*scenarios*
	Lists the scenarios that come with *orrery*, with what goes wrong in a system that does not handle the failure.

*explain*
	Documents the language of scenarios, or one word of it.

*place*, *slot*, *balance*
	Print the node or slot of each key; measure how evenly each placement algorithm spreads keys.

*plan*
	Prints which slots should move so that every node has its share, and how long that takes. HOST:PORT is any node of a
	Redis, Valkey or *orreryd*(1) cluster; its nodes are only asked. FILE is what CLUSTER NODES printed; by default standard
	input. Nothing moves.

*rebalance*
	Shows the plan for a live cluster, asks, and moves the slots, while clients go on. HOST:PORT is any node of a Redis 7, Valkey
	or *orreryd*(1) cluster. Slots that an earlier run left half moved are finished first. A cluster of *orreryd* keeps the
	plan and goes on after Ctrl-C; see *--attach*, *--pause* and *--abort*. On other servers, after Ctrl-C, slots that are moving
	are finished, and the same command goes on later; a second Ctrl-C stops at once and says which slots are half moved. The exit
	code is 0 if all slots have moved, 1 if some could not, 65 if the cluster refuses the plan or has another, and 130 after Ctrl-C.

*audit*
	Compares the members of each shard of a Redis, Valkey or *orreryd*(1) cluster while clients go on, and lists the keys that
	differ, with the value on each member. With KEY, it shows that key on all its nodes. The exit code is 0 if no difference was
	found or all were repaired, 1 if differences remain, and 2 if a node or a slot could not be compared.

*keys*
	Counts keys by primary and by type, with their memory and their duplicates. The exit code is 2 if the count is incomplete.

*copy*
	Shows these counts, asks, and copies the keys from the first cluster to the second. Each may also be a single server. The
	source does not change. The exit code is 1 if some keys could not be copied.

*warm*
	Fills the running cluster at HOST:PORT from FROM: a file of CSV, JSON Lines or RESP, _-_ for standard input, or the address of
	a server or of another cluster. It replaces and evicts no key, compares afterwards, and rolls back if copies differ. After a
	kill the same command goes on. The exit code is 1 if entries were left out, or if the run stopped or was rolled back.

*top*
	Shows a live cluster in the terminal until q or Ctrl-C: nodes, roles, slots, operations, memory, replication lag and
	links, and below them what changed. With _coordination: raft_ it adds leader, term and voters; _voter -3_ in the column RAFT
	means that the node lacks three entries. The address of any node is enough, such as _127.0.0.1:7001_, which is the default.

*health*
	Says in ten lines how a Redis, Valkey or *orreryd*(1) cluster is, and what to do. The exit code is 0 if all is well, 1 for a
	warning, 2 if clients are refused, and 74 if the named node does not answer.

*monitor*
	Watches such a cluster until SIGINT or SIGTERM. It keeps figures for 30 days, finds anomalies, and groups them into alerts,
	which go to standard output, a webhook and Alertmanager.

*alerts*
	Lists the alerts in the history FILE of a monitor, and acknowledges or silences them.

*completion*
	Prints a completion script for a shell.

*help*
	Describes how to use a command.

# OPTIONS OF SCENARIOS

*-s*, *--seed* N
	run, shrink: the seed; by default the first that the file names. explore: the seed of every case; by default 1.
	hunt: the seed of the first scenario; by default 1.

*--for* TIME
	hunt: begin new runs for this time; by default 1m, or no limit with _--runs_.

*--small*
	hunt: draw small runs, in which a replica misses a change and is then elected.

*--dense*
	hunt: draw dense runs, which repeat a few operators' commands among many faults.

*--unattended*
	hunt: draw unattended runs, in which a node stays down and operators come late.

*--stale-disk*
	hunt: draw runs in which a node restarts behind a cut before it has stored a change.

*--long-absence*
	hunt: draw runs in which a node misses a series of changes, and returns.

*--founding*
	hunt: draw runs in which faults and commands come while the cluster forms.

*--owners*
	hunt: draw short runs that check only who serves the slots.

*--contention*
	hunt: draw runs in which many writes meet on very few keys.

*--reassign*
	hunt: draw runs in which other shards take a slot from an absent one, or in
	which a link holds up an entry of the Raft log.

*--mutate*
	hunt: keep the timeline of each FILE, and add a few faults near its moments. Only this option takes several files.

*--routine*
	hunt: draw routine runs, in which no write may be lost.

*--mistakes*
	hunt: draw runs in which operators send commands to the wrong nodes.

*--print*
	hunt: print the scenario of _--seed_, and run nothing.

*--shrink-runs* N
	hunt: maximum number of simulations that shrink one failure; by default 300.

*-d*, *--depth* N
	explore: number of events in a case, 1 to 4; by default 2. Each further event takes about 100 times longer.

*-n*, *--nodes* A..B
	explore: sizes of clusters, within 3..5.

*-e*, *--events* LIST
	explore: some of _forget,wipe,restart,hold,cut,kill_; with a file, of _restart,kill,power,cut,hold,failover,tool_; by default all.
	_tool_ kills the tool of a line _migrate slots ... as NAME_ and runs it again, or runs it twice. Without such a line the default
	leaves out _failover_ and _tool_.

*-f*, *--first*
	explore: stop at the first case that fails, which is the smallest.

*--seeds* A..B
	sweep, compare, naive: the seeds; by default sweep runs those that the file names, compare the first five of them, and
	naive 1..20.

*--vary* KEY=A,B,...
	compare: use these values of a key or setting instead of the variants of the file. If it is repeated, all combinations
	run, at most 32.

*--measure* TEXT
	compare: show this number instead of those under _measure:_. TEXT is an expectation without its bound, such as
	_failover time_. May be repeated.

*-j*, *--jobs* N
	sweep, compare, naive, shrink, explore, hunt: number of parallel processes; by default one for each processor. The result does not
	depend on it.

*--shard* I/N
	sweep, compare, naive, explore, hunt: run only every Nth seed or case, beginning with the Ith, to share the work between machines.

*--set* KEY=VALUE
	Change a key of the file, or a setting of the nodes. KEY is a dotted path (_cluster.settings.node-timeout=2s_,
	_timeline.0.20s=kill n2_), or its last part if that is unique. The step + appends to a list
	(_timeline.+.30s=kill n3_). May be repeated.

*--app* FILE.so
	Simulate a program of your own in place of the cache: a shared library with the table of _orrery/app.h_. This loads and
	runs its code. *hunt* then needs a FILE, keeps its cluster, requests and expectations, and draws the faults.

*--plant* NAME
	Reintroduce a known bug, to check that it is caught; only in builds with -Dplanted_bugs=true. *orrery explain plants*
	lists the bugs.

*--json*
	Print JSON Lines. run: a line for each event, decision and expectation; sweep: a line for each seed and each
	expectation. The last line is the result of the whole command.

*--trace* FILE
	run: write every decision of every node, one per line. Times are those of the scenario. While the nodes form their
	cluster, up to a line that says so, times count from the start of the nodes.

*--live*
	run: use real processes of this machine, in real time, on free ports: *orreryd*(1), or the server that --daemon names. Kill
	is SIGKILL; power off and pause are SIGSTOP. Clients, expectations and report are the same. An expectation that cannot be
	seen from outside is marked as not checked.

*--daemon* PROGRAM
	With --live: the server, as a path or a name in PATH: *valkey-server*, *redis-server* 7 or 8, or *orreryd*. The default is
	*orreryd* beside this program, or in PATH. A proxy in front of each node of Valkey or Redis cuts and delays its links.

*--ports* FIRST-LAST
	With --live: take the free ports of this range, in order. A node needs two of them, and three if it is *orreryd*.

*--with* COMMAND
	With --live: run this shell command from the start of the timeline, and expect exit code 0. ORRERY_NODES has the addresses
	of the nodes, ORRERY_HOST and ORRERY_PORT that of the first, ORRERY_NODE_NAME that of each, ORRERY_SECONDS the length of
	the run, and ORRERY_SERVER the server. Its output goes to standard error. It gets SIGTERM 3 s after the end of the run.
	On Valkey and Redis it has the cuts and delays of the scenario's first client.

*--skip*
	With --live: leave out lines and settings that the processes cannot carry out, such as faults of clocks and disks. Without
	it, a file with such lines is refused.

*--part* FILE
	sweep, hunt: save the result of this _--shard_ for *merge*. A hunt then leaves its failures to *merge*.

*--partial*
	merge: merge although parts are missing. If all else held, the exit code is 2.

*--html* FILE
	run, sweep, compare, hunt: also write the report as one page, which a browser opens offline. It is smaller than 3 MB, and
	begins with the verdict and its cause. The page of a run has a timeline, and shows what each node believed at any moment.

*-o*, *--output* DIR
	All four commands write that page to _DIR/report.html_; a hunt without failures makes no directory.
	hunt: the directory for scenarios that fail; by default _hunt-failures_. run: write report, trace, history, and the pictures that _report_ in the file asks for; with --live also files and logs
	of the nodes.

*-o*, *--output* FILE
	shrink: the new file; by default standard output, with all messages on standard error. explore: the file for the
	smallest case that fails.

*--check* TEXT
	shrink: if several checks fail, keep the one that contains this text; by default the worst.

*--pin* TEXT
	shrink: keep the lines that contain this text, with their clauses and nodes; their times may change. May be repeated.
	Expectations and the lines of _chaos_ cannot be pinned.

*--runs* N
	shrink: maximum number of simulations; by default 300. hunt: number of scenarios.

*--list*
	naive: only list the variants.

*-q*, *--quiet*
	Print only the result.

*-v*, *--verbose*
	run: print every decision in the timeline; sweep: print a line for each seed; compare: print the least and greatest
	value beside each median; hunt: print how often each pair of activities overlapped.

*--color* auto|always|never
	Use colours; by default on a terminal, unless the variable NO_COLOR is set.

*--progress* auto|always|never
	Show the progress on standard error.

*-h*, *--help*
	Show help; works with any command.

*-V*, *--version*
	Show the version.

# OPTIONS OF IMPORT

The options of connections apply, too.

*--config* FILE
	A redis.conf or valkey.conf. Its settings apply to all nodes, and win over what the nodes say. Repeat the option for files
	that it includes.

*--zones* NODE=ZONE,...
	Zones of nodes that have no _availability-zone_. NODE is an IP address, IP:PORT or an announced host name.

*--like* valkey|redis|orreryd
	The server that the scenario simulates. By default it is the one that answers. For a FILE it is _redis_, or _valkey_ if the
	path of *--config* has that word.

# OPTIONS OF PLAN

A NODE is an address, a host name with port, or the beginning of an id.

*--add* NODE,...
	These nodes join. A primary without slots joins by itself, unless an *orreryd* cluster remembers that it was drained.

*--drain* NODE,...
	These nodes give all their slots away.

*--weights* NODE=W,...
	Parts of the load that nodes should have, such as _2_ or _0.5_; by default 1. A node of weight 0 gives its slots away.

*--zones* NODE=ZONE,...
	Zones of nodes, by any names. Slots stay in their zone if there is a choice. A live cluster of Valkey tells its zones.

*--room* NODE=SIZE,...
	Bytes that nodes can take, such as _10GB_. Live nodes with _maxmemory_ tell it, and keep a tenth of that limit free.

*--evict*
	Give nodes with an eviction policy their share even if they must delete keys for it. The plan estimates how many.
	Without it, *rebalance* refuses a cache that is nearly full, and stops when any primary evicts a key.

*--by* slots|keys|bytes|load
	What to balance; by default slots. _load_ is processor time and traffic.

*--measure* TIME
	With *--by* _load_ on a live cluster: count only the load of the next TIME, not all since each server got its slots.

*--loads* FILE
	For files: figures of the slots, a table with the columns _slot_, _keys_, _bytes_, _cpu_ and _traffic_, or some of them; or what
	CLUSTER SLOT-STATS printed. May be repeated, for the files of several nodes.

*--threshold* PERCENT
	If all nodes are this near to their share, move nothing except slots that have to; by default 5.

*--json*
	Print one JSON object.

# OPTIONS OF REBALANCE

*--add* (only members of the cluster), *--drain*, *--weights*, *--zones*, *--room*, *--evict*, *--by*, *--measure* and *--threshold* are those of *plan*.

*-s*, *--strategy* immediate|gradual|off-peak
	How fast slots move; by default _gradual_. See OPTIONS OF PACE.

*--method* auto|cluster|servers|keys
	_cluster_: the nodes keep the plan and carry it out, also after Ctrl-C; that needs CLUSTER REBALANCE (*orreryd*) on all nodes.
	_keys_: this program moves key by key, with CLUSTER SETSLOT and MIGRATE. _servers_: the servers move ranges of slots by
	themselves, and go on if this program ends; that needs CLUSTER MIGRATESLOTS (Valkey 9) or CLUSTER MIGRATION (Redis 8.4) on
	all nodes. _auto_, the default, is the first of _cluster_, _servers_ and _keys_ that is possible.

*--retries* N
	Give slots up after so many retries in a row; by default 100 with the method _cluster_, otherwise 10, or 3 for a full target.

*--check*
	Only run the check that precedes every run: other runs, nodes, open slots, rights, login and TLS, dump versions, databases,
	room and large keys. It changes nothing. A refusal has the exit status 65.

*--allow* LIST
	Accept what the check would refuse. _large-keys_: keys that block two nodes while they move. _stray-keys_: keys on a node that
	does not own their slot; that slot counts as half moved. _no-lock_: the user may not look for other runs.

*--keep* source|target
	The copy that wins if a key has different values at both ends of a move. By default the run stops and leaves both.

*--take-back*
	Make no plan; return the keys of half-moved slots to their owner. On Redis and Valkey, clients do not find a key until it is back,
	and a key that they delete meanwhile returns.

*-y*, *--yes*
	Do not ask.

*--json*
	Print only a JSON object at the end.

The next options need a cluster that keeps the plan.

*--detach*
	Start or abort the plan, and do not wait for its end.

*--status*
	Show the present or latest plan once.

*--attach*
	Watch the present plan until it ends. With *--strategy*, first replace its whole pace; so do *--pause* and *--resume*.

*--pause*, *--resume*
	Finish the slots that are moving and begin no others; go on again.

*--abort*
	Finish the slots that are moving, and drop the rest of the plan.

*--rollback*
	With *--abort*: slots that are moving stay with their source. Slots that have arrived do not move back.

# OPTIONS OF PACE

There are three strategies. _immediate_ moves slots as fast as the nodes can. _gradual_ has a highest rate; it begins with an eighth
of it, rises step by step while clients are served quickly, and halves the rate when they wait too long. _off-peak_ is as _gradual_,
but slots begin to move only in windows of time. *plan* estimates the time of each strategy.

*--concurrent* N
	Number of slots that move at the same time; by default 1024 with the method _cluster_, any number with _servers_, 8 with _keys_.

*--keys-per-second* N, *--bandwidth* RATE
	Highest rate of _gradual_ and _off-peak_; by default _20k_ and _50MB/s_.

*--p99* TIME
	Slow down if one in a hundred requests takes longer. *rebalance* sends a small request to each node that takes part, 100 times
	a second. By default it measures before it begins, and allows a fifth more, at least 1ms. 0: always use the highest rate.
	With the method _cluster_ the nodes measure how long their clients' requests wait, and allow a fifth more, at least 0.2ms.

*--window* [DAYS] HH:MM-HH:MM
	A window of _off-peak_, such as _22:00-06:00_ or _'mon-fri 22:00-06:00'_; the days are those on which it begins. May be
	repeated. When it ends, slots that are moving are finished, and the others wait for the next window.

*--quiet-hours* N
	For _off-peak_, instead of windows: the N hours of each day that had the least load. *orreryd* always records its load by hour;
	other servers are first watched for a day.

*--time-zone* NAME
	Time zone of the windows, such as _Europe/Berlin_, _UTC_ or _+02:00_; by default that of this machine. _UTC+2_ is refused as ambiguous.

# OPTIONS OF AUDIT, KEYS AND COPY

All three take *--strategy*, *--keys-per-second*, *--bandwidth*, *--p99* (by default 5ms), *--window*, *--time-zone*, *--progress*,
*--json* and the options of connections. The strategy is _immediate_, unless a rate, a latency or a window is given.

*-m*, *--match* PATTERN
	Only keys that match a pattern, as in SCAN.

*--namespace* NAME
	Only the hash NAME, on all nodes that have fields of it, and keys that begin with NAME and a colon.

*--tag* TAG
	Only keys with the hash tag {TAG}.

*--slots* RANGES
	Only keys in these slots, such as _0-99,500_. May be combined with one of the three above.

*--db* N
	Only keys in this database; by default those of all databases.

*-n*, *--sample* N
	*audit*: only N random keys.

*--repair*
	*audit*: make the copies of each key that differs equal, and compare them again. The copy of the primary counts, unless most
	members disagree with it. With _replication: lww_ the members merge their versions.

*--from* NODE
	*audit*: in its shard, repair with the copies of this node. NODE is an address or the beginning of an id.

*--by-values*
	*audit*: read all values, as on Redis, although the servers can give digests.

*--limit* N
	*audit*: list at most N keys that differ; by default 100. All are counted and repaired.

*-o*, *--output* FILE
	*audit*: append the result to FILE, as one line of JSON.

*--history*, *--node* NODE, *--since* TIME, *--until* TIME
	*audit*: list the last synchronisations of *orreryd*(1) nodes; only those of one node, or of a period. TIME is an age such as
	_2h_, or a time such as _2026-01-31T12:00:00Z_.

*-l*, *--list*
	*keys*: print the names, one on each line.

*--replace*
	*copy*: overwrite keys that the target has already. By default they are counted and kept.

*--evict*
	*copy*: go on even if the target must evict keys to make room.

*--dry-run*, *-y*, *--yes*
	*copy*: only show the counts; copy without asking.

*--target-options* OPTIONS
	*copy*: the options of connections for the target, as one word. By default the target gets those of the source.

# OPTIONS OF WARM

It takes the selections, the pace, *--progress*, *--json* and the options of connections as *copy* does. *--db* selects the
database of the source, by default 0. Without *--strategy* it runs at full speed until the p99 is above *--p99* while the cluster
has clients, and gradually from then on.

*--first* PATTERN
	Load the keys that match before all others. May be repeated up to 16 times; the first pattern goes first.

*--hottest*
	Load the keys first that clients of the source have used most often, or else most recently.

*--concurrency* N
	Shards that are loaded at the same time; by default 3.

*--verify* N|all|none
	Loaded keys to compare on every copy afterwards; by default 1000.

*--strict*
	Roll back also if a compared key has another value on its primary, or is gone. For a cluster without writing clients.

*--rollback*
	Load nothing. Delete the keys that the run in the journal has loaded, unless they have changed since.

*--journal* FILE, *--keep-journal*
	The file in which the run notes its progress and its keys; by default one in _$XDG_STATE_HOME/orrery_ or
	_~/.local/state/orrery_. A good run deletes it, unless it is to be kept.

*--format* csv|jsonl|resp
	The format of the file; by default its content tells.

*--dry-run*
	Read the source and check the cluster, but write nothing.

*--patience* TIME
	Stop if a shard of the cluster or of the source does not serve for so long; by default 1m.

*--source-options* OPTIONS
	The options of connections for the source, as one word. By default the source gets those of the cluster.

# OPTIONS OF TOP

*-i*, *--interval* TIME
	Time between two updates, such as _500ms_ or _2s_; by default 1s.

*-1*, *--once*
	Print one table and exit. It needs two measurements, one interval apart.

*-n*, *--count* N
	Print N tables one after the other, and exit.

*--json*
	Print a JSON object for each table.

*--color* auto|always|never
	As above.

# OPTIONS OF HEALTH, MONITOR AND ALERTS

*-i*, *--interval* TIME
	Time between two questions to a node; by default 1s.

*--history* FILE
	monitor: the SQLite file that it keeps; by default _orrery-history.db_. health: add trends, alerts and audits from it.

*--history-max* SIZE
	monitor: drop the oldest figures near this size; by default 256MB.

*--since* TIME
	health, alerts: show so much of the history; by default 24h.

*--node* HOST:PORT
	health: show the trends of this node instead of the cluster's.

*--html* FILE
	health: also write the report as a page, with the trends as charts.

*-v*, *--verbose*
	health: list every anomaly.

*--name* NAME
	monitor: the name of the cluster in alerts; by default the address.

*--webhook* URL, *--alertmanager* URL
	monitor: send alerts there by HTTP or HTTPS, and again until they are accepted.

*--remind-every* TIME
	monitor: repeat an alert that nobody acknowledges; by default 1h, and never with 0s.

*--audit-every* TIME
	monitor: run *audit* so often, keep its results, and raise an alert if copies differ.

*--acknowledge* ID
	alerts: stop the reminders of an open alert, until it gets worse.

*--silence* WHAT, *--for* TIME, *--unsilence* WHAT
	alerts: deliver no alerts of a kind, of the node HOST:PORT, or _all_, by default for 1h; or end such a silence.

*--json*
	Print a JSON object; monitor prints one for each event of an alert.

# OPTIONS OF CONNECTIONS

These are for commands that connect to a cluster. The options of TLS have the names that they have in *redis-cli*(1); each of
them turns TLS on. HOST:PORT is a host name, an IPv4 address, or an IPv6 address such as _[::1]:7001_.

*--user* NAME
	Log in as this user; by default as the server's default user.

*--password-file* FILE
	The first line of the file is the password. Without this option it comes from the variable REDISCLI_AUTH.

*-a*, *--password* TEXT
	The password. Other users of the machine can see it, so a warning is printed.

*--tls*
	Connect with TLS. The certificate of each node must be signed by a known authority; its host name is not compared.

*--cacert* FILE, *--cacertdir* DIR
	Certificates of authorities; by default those that the system trusts.

*--cert* FILE, *--key* FILE
	Certificate and private key to show to the nodes.

*--sni* NAME
	Host name to ask for. The certificate of every node must be issued for it. Without this option no name is compared.

*--insecure*
	Accept any certificate.

*--timeout* TIME
	Longest wait for an answer; by default 5s, for *top* at most the interval, and 2s for *health* and *monitor*.

# OPTIONS OF PLACE AND SLOT

Keys are the arguments, or the lines of standard input. *place* prints each key, a tab and its node or nodes; *slot* prints each
key, a tab and its slot.

*-a*, *--algorithm* NAME
	The algorithm; by default *ring*.

*-n*, *--nodes* FILE|N
	A file with a line _name[:port] [weight] [zone]_ for each node, or a number of nodes.
	Also a table with a heading, JSON, YAML, one variable of the environment, the options of libmemcached, or the configuration
	of twemproxy or mcrouter; _FILE#POOL_ chooses one of its pools. A line on standard error says what was understood.

*-r*, *--replicas* R
	Number of distinct nodes for each key, in different zones if there are enough.

*--remove* NODE,...
	Remove these nodes first, in this order.

*--in-order*
	Add the nodes in the order of the file instead of by name.

*-0*, *--null*
	Keys on standard input end with a NUL instead of a newline.

*--hex*
	Keys are written in hexadecimal.

*--hashes*
	The arguments are hashes of keys.

*--hash* NAME
	xxh3, xxh32, siphash, md5 or fnv1a; by default that of the algorithm. _ketama-libmemcached_ with _fnv1a_ places keys
	as twemproxy does by default.

*-s*, *--seed* N
	Seed of the hash function.

*--points* V, *--probes* K, *--table-size* M, *--bound* E
	Parameters of rings, of multi-probe, of maglev (and anchor, dx), and of bounded load.

*--digest*
	Print 16 hexadecimal digits that identify the whole mapping.

*-l*, *--list*
	List the algorithms and their features.

# OPTIONS OF BALANCE

*-a*, *--algorithms* NAME,...
	The algorithms; by default all.

*-n*, *--nodes* N,...|FILE
	Numbers of nodes, or a file of nodes.

*--points* V,...
	Points of a node on a ring.

*-k*, *--keys* SOURCE
	_words_, _packages_, _paths_, a number of random keys, or a file: _keys:FILE_ has one key per line, _counts:FILE_ keys and
	counts, _trace:FILE_ a little-endian 32-bit id for each request. A table with the columns _key_ and _requests_ and a JSON list
	are recognised, also on the standard input of *place* and *slot*.

*--hash* NAME
	The hash function of all chosen algorithms, as for *place*.

*--zipf* S,...
	Exponents of Zipf's law for the popularity of keys.

*--seeds* K
	Number of trials.

*-c*, *--change* CHANGE,...
	Changes to measure, such as _add:1_, _remove:10%_, _reweigh:1x2_.

*--bound* E
	Load above its due share that bounded load allows a node.

*-s*, *--seed* N
	Seed of all random choices.

*-o*, *--output* DIR
	Write CSV files, and pictures if gnuplot is installed. The variable ORRERY_PLOTS says where the scripts of the pictures
	are; by default where they were installed.

*--json*, *--csv*
	Print the figures in a format for programs.

*--no-time*
	Measure no times, so that the same seed gives the same bytes.

*-j*, *--jobs* N
	Number of threads.

*--progress*, *--color*, *-q*, *--quiet*, *-h*, *--help*
	As above.

# OPTIONS OF EXPLAIN

*--man*
	Print the source of *orrery-scenario*(5).

# EXIT STATUS

*0*
	all expectations held

*1*
	a safety check failed

*2*
	a check was undecided

*3*
	a liveness check failed

*64*
	wrong use of the command line

*65*
	a mistake in a scenario

*66*
	a file does not exist

*74*
	reading or writing failed, or there is too little memory

*130*
	interrupted by Ctrl-C or SIGTERM: *sweep* sums up the seeds that have finished, *shrink* writes the smallest file so far

With several files or seeds, the worst status counts.

# ENVIRONMENT

*ORRERY_SCENARIOS*
	The folder of the scenarios that come with *orrery*; by default _share/orrery/scenarios_ of the installation that the
	program is in, or _scenarios_ of the sources that it was built from.

# FILES

Files written with *-o* or *--trace* have the suffix _.part_ until they are complete.

*orrery balance* starts the program _libexec/orrery/orrery-balance_ of the same installation, or _orrery-balance_ beside *orrery*.
Only that program links the GNU Scientific Library (GPL-3). If it is missing, the exit status is 66.

_./dev install_ in the sources installs *orrery*, and _./dev package_ builds Debian packages of it.

# LIMITS

A scenario file has at most 200,000 values, 16 levels, and 10,000 lines in its timeline. The first 200 mistakes are reported. It
can describe 4,096 nodes, 1,024 variants, fleets of 100,000 clients each, and partitions with 16 sides. A simulated node takes 0.2 MB, and 1 kB for
each other node that it knows: 1,000 nodes take 1.2 GB, 4,000 nodes 16 GB. A run that does not fit into memory is refused before it
begins, and *sweep* runs only as many seeds at once as fit.

*--live* runs up to 64 nodes, *top* shows 1,024, *sweep* accepts 100,000,000 seeds, *-j* 256. *balance* generates up to 100,000,000
random keys and measures 4,096 situations. A key has up to 64 MiB, and *place* prints up to 1,024 replicas.

# EXAMPLES

Simulate GitHub's network partition of 2018, then the same with the naive election:

```
orrery run github-2018-43s-cut
orrery run --set coordination=lowest-id github-2018-43s-cut
```

Five hundred seeds on all processors:

```
orrery sweep --seeds 1..500 valkey-1018-mass-primary-kill
```

The same incident in the simulator and on real processes:

```
orrery run valkey-579-empty-reborn-primary
orrery run --live valkey-579-empty-reborn-primary
```

# SEE ALSO

*orrery-scenario*(5), *orreryd*(1)
