"""Tests for the assignment "Raft's leader election".

They look at the attributes `state`, `term` and `leader`, and at the terms that each process has delivered.
"""

PROCESSES = 5
NETWORK = {"delay_ms": [5, 20]}
# Crashes, partitions and losses are scripted. At random times, they could make a right program miss DEADLINE_MS.
FAULTS = ["delay", "reordering", "duplication"]

MAJORITY = 3
# All crashes happen in the first second, which leaves time for several split votes.
DEADLINE_MS = 10_000
TERM_MAX = 20


def winners():
    """A pair of the term and the winner for each election that was won, in the order of the terms."""
    return sorted((term, name) for name in everybody for term in deliveries(name))


def check_terms(processes):
    """Terms start at 0, a process that has campaigned is beyond term 0, and no run needs more than 20 terms."""
    if now() == 0 and not requests():
        for name, p in processes.items():
            if (p.state, p.term) != ("follower", 0):
                return f"{name} starts as {p.state!r} in term {p.term}, but it must start as a follower in term 0."
    for name, p in processes.items():
        if not 0 < p.term <= TERM_MAX:
            if p.term > TERM_MAX:
                return f"{name} reaches term {p.term}. Either nobody wins the elections, or no leader stays in office."
            if requests(name):
                return f"{name} is in term {p.term} after a call of campaign(). It ignored the call or forgot its term."
    return True


def check_named_leaders(processes):
    """A process names a leader only if that leader has won its current term. A candidate names none."""
    checked = None
    for name, p in processes.items():
        if p.leader is None:
            continue
        if p.state == "candidate":
            return f"{name} is a candidate in term {p.term}, but names {p.leader} as the leader."
        if (p.term, p.leader) != checked:
            if p.leader not in everybody or p.term not in deliveries(p.leader):
                return f"{name} names {p.leader} as the leader of term {p.term}, but {p.leader} has not won that term."
            checked = (p.term, p.leader)
    return True


def check_new_leaders(processes):
    """A new leader is the only winner of its term, and a majority has reached that term."""
    for name, p in processes.items():
        if p.state != "leader":
            continue
        if p.leader != name:
            return f"{name} is the leader, but its self.leader is {p.leader!r}."
        if [q.leader for q in processes.values()].count(name) > 1:
            continue  # It has a follower, so it was checked before.
        for other in everybody:
            if other != name and p.term in deliveries(other):
                return f"{other} and {name} both win term {p.term}."
        behind = [other for other, q in processes.items() if q.term < p.term]
        if len(behind) >= MAJORITY:
            names = f"{', '.join(behind[:-1])} and {behind[-1]}"
            return f"{name} leads term {p.term} without a majority: {names} are in earlier terms."
    return True


def check_deadline(processes):
    """If two processes stay down, the other three elect a leader within the first 10 s."""
    if now() < DEADLINE_MS or not MAJORITY <= len(processes) < len(everybody):
        return True
    won = winners()
    if not won:
        return "Nobody has won an election after 10 s, although a majority is up."
    return won[-1][1] in processes or f"The leader {won[-1][1]} is down, and after 10 s nobody has replaced it."


def always_correct_elections(processes):
    """Each term has at most one leader, which a majority elects in time."""
    # This is one rule and not four, because every safety rule adds to the cost of every event.
    for check in (check_terms, check_named_leaders, check_new_leaders, check_deadline):
        verdict = check(processes)
        if verdict is not True:
            return verdict
    return True


def finally_one_win_per_term(processes):
    """No term is delivered twice."""
    won = winners()
    for (term, first), (next_term, second) in zip(won, won[1:]):
        if term == next_term:
            return f"Term {term} is won twice, by {first} and by {second}."
    return True


def finally_one_leader(processes):
    """In the end, one process is the leader and all others follow it."""
    leaders = [name for name, p in processes.items() if p.state == "leader"]
    if len(leaders) != 1:
        return f"{leaders[0]} and {leaders[1]} both remain leaders." if leaders else "In the end, there is no leader."
    leader = leaders[0]
    term = processes[leader].term
    for name, p in processes.items():
        if p.term != term:
            return f"{name} remains in term {p.term}, but the leader {leader} is in term {term}."
        if p.leader != leader:
            return f"{name} never sets self.leader to {leader}, the leader of term {term}."
        if name != leader and p.state != "follower":
            return f"{name} ends in the state {p.state!r}, but it should be a follower."
    return True


def finally_few_messages(processes):
    """The processes send at most 30 messages per second, plus 50 for each call of campaign()."""
    limit = round(30 * now() / 1000) + 50 * len(requests())
    return message_count() <= limit or f"The processes send {message_count()} messages, but the limit is {limit}."


def all_but(name):
    return [other for other in everybody if other != name]


def cut_links_to(ms, receiver, until):
    for sender in all_but(receiver):
        lose(ms, sender, receiver, until=until)


def keep_down(ms, names):
    """Crashes two processes until the deadline."""
    for name in names:
        crash(ms, name)
    # The search slows links down, which would make split votes too likely for a deadline.
    for sender in everybody:
        for receiver in all_but(sender):
            if sender not in names and receiver not in names:
                delay(1000, sender, receiver, NETWORK["delay_ms"])
    # Rules are checked after events, and a stuck program has none.
    restart(DEADLINE_MS, names[-1])
    until(DEADLINE_MS + 1)


def scenario_first_election():
    """Only three processes are up, and they elect a leader without any call of campaign()."""
    points(2)
    search(20)
    keep_down(10, ["P4", "P5"])


def scenario_failover():
    """The leader and a follower crash, and the others elect a new leader."""
    points(2)
    search(20)
    at(10, "P1", "campaign")
    keep_down(300, ["P1", "P2"])


def scenario_rival_candidates():
    """P5 asks for votes in a term that P3 has already won. Then P3 crashes, and the next vote is split."""
    points(2)
    search(20)
    cut_links_to(0, "P5", until=150)
    for name in all_but("P5"):
        delay(0, "P5", name, 150)
        delay(100, "P5", name, 10)
    at(10, ["P3", "P5"], "campaign")
    keep_down(300, ["P3", "P4"])
    at(310, ["P1", "P2", "P5"], "campaign")


def scenario_old_messages():
    """P1 gets duplicate votes and votes from earlier terms. Then a deposed leader sends heartbeats."""
    points(1)
    search(20)
    # One vote arrives twice in term 1, and another one in term 2.
    partition(0, ["P1", "P2"])
    link(0, "P2", "P1", duplicate=1)
    at(10, "P1", "campaign")
    partition(100, ["P1", "P3"])
    at(110, "P1", "campaign")
    heal(200)
    # The votes of term 3 arrive in term 4, of which nobody else hears.
    for name in all_but("P1"):
        delay(200, name, "P1", 150)
        lose(250, "P1", name, until=450)
        delay(300, name, "P1", 10)
    at(210, "P1", "campaign")
    at(260, "P1", "campaign")
    # P2 wins term 4 and does not notice that P3 wins term 5.
    at(460, "P2", "campaign")
    cut_links_to(550, "P2", until=1580)
    at(660, "P3", "campaign")
    until(1600)


def scenario_left_behind():
    """P5 stays a candidate in term 1, while P3 learns of term 2 without voting in it."""
    points(1)
    search(20)
    for name in ["P1", "P2"]:
        link(0, name, "P5", blocked=True)
    partition(0, ["P1", "P2", "P3"])
    at(10, ["P1", "P5"], "campaign")
    partition(150, ["P1", "P2", "P4"])
    at(160, "P2", "campaign")
    partition(300, ["P2", "P3", "P5"])
    until(1400)


def scenario_restarts():
    """P1 and its voters restart, and P5 asks them for votes in the same term. Then all processes restart."""
    points(2)
    search(20)
    partition(0, ["P1", "P2", "P3"])
    at(10, "P1", "campaign")
    for name in ["P1", "P2", "P3"]:
        crash(150, name)
        restart(160, name)
    heal(200)
    at(210, "P5", "campaign")
    for name in everybody:
        crash(350, name)
    until(360)
