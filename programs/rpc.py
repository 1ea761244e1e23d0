"""Remote procedure call: a client retries, and the server filters
the duplicates.

Problem: A client calls a procedure on a server and gets no result. It
cannot tell whether the call or only the result was lost. If it gives
up, the call may never run. If it retries, the call may run twice and
withdraw the money twice.

Idea: The client gives each call a transaction id (xid), and retries
with the same xid. The server saves each client's last xid and result.
When the same xid arrives again, it repeats the saved result instead of
executing the call.

Assumptions: Messages may be lost, late or duplicated, and both sides
may crash and restart. The server writes a call's effect and its result
to disk in one atomic step.

What to try:
- Compare "Maybe", "At least once" and "At most once", which all lose
  the same message.
- Repeating a put seems harmless. Run "Late copy" to see why it is not.
- Run "Server forgets", where the saved results do not survive a crash.

Messages: 2 per call, if none is lost.

After MIT 6.824, 2015, lecture 2. A client has one call outstanding,
so the server keeps only its last result. The setting semantics is:
  maybe          no retries; the call fails after a timeout
  at-least-once  retries; the server executes every copy
  at-most-once   retries; the server repeats the result for a copy
The rules always demand at most once, to show what the others risk.
"""

from bisect import bisect, bisect_left, insort

PROCESSES = {"client": 1, "server": 1}
NETWORK = {"delay_ms": 15}
FAULTS = ["crash", "pause", "partition", "loss", "duplication",
          "delay", "reordering"]
SETTINGS = {
    "semantics": "at-most-once",  # or "at-least-once", or "maybe"
    "timeout_ms": 80,  # the client's wait for a result
    "balance": 100,  # the account's balance at the start
}
COUNT_ALL_REQUESTS = True
BREAK = {
    "new-xid": "Every retry gets a new transaction id (xid).",
    "forget": "The server forgets its last results in a crash.",
}
SEMANTICS = ("maybe", "at-least-once", "at-most-once")


def check_settings():
    if settings["semantics"] not in SEMANTICS:
        raise ValueError(f"Use one of {', '.join(SEMANTICS)}.")
    if settings["timeout_ms"] <= 0:
        raise ValueError("The timeout must be more than 0 ms.")


# --- Algorithm ---


class Client:
    """Makes one call at a time, and retries it after a timeout."""

    def start(self):
        check_settings()
        # A crash abandons our calls. Their xids must not be reused.
        self.disk["xid"] = self.disk.get("xid", 0) + 1
        self.state = "idle"
        self.calls = []  # the first one is outstanding
        self.returned = None  # the last result, for the rules

    def withdraw(self, amount=10):
        """Reduces the balance. Executing it twice does harm."""
        self._call("withdraw", amount=amount)

    def put(self, amount=10):
        """Sets the balance."""
        self._call("put", amount=amount)

    def get(self):
        """Reads the balance."""
        self._call("get")

    def _call(self, procedure, **args):
        if not isinstance(args.get("amount", 0), int | float):
            reply("the amount must be a number", failed=True)
            return

        self.calls.append((procedure, args, request()))
        if self.state == "idle":
            self._next_call()
        else:
            narrate(f"{me} queues a {procedure} behind its current "
                    "call.")

    def _next_call(self):
        if not self.calls:
            self.state = "idle"
            return

        self.state = "waiting"
        # For a rule, the first xid of each call.
        self.disk.setdefault("made", []).append(self.disk["xid"])
        self._send_call()

    def _send_call(self):
        procedure, args, _ = self.calls[0]
        send("server", procedure, xid=self.disk["xid"], **args)
        narrate(f"{me} calls {procedure} with xid {self.disk['xid']}.")
        timer("retry", settings["timeout_ms"])

    def after_retry(self):
        # Was the call lost, or only its result? We cannot tell.
        narrate(f"{me} gets no result in time.", "Timeout")
        if settings["semantics"] == "maybe":
            self._return("error")
        else:
            if broken("new-xid"):
                self.disk["xid"] += 1
                narrate(f"{me} wrongly takes a new xid.")
            self._send_call()

    def on_result(self, sender, xid, balance):
        if xid == self.disk["xid"]:  # not a late copy of an old result
            self._return(balance)
        else:
            narrate(f"{me} ignores a late result for xid {xid}.")

    def _return(self, result):
        cancel("retry")
        procedure, _, caller = self.calls.pop(0)
        self.returned = (me, self.disk["xid"], procedure, result)
        reply(result, to=caller, failed=result == "error")
        narrate(f"{me}'s {procedure} returns {result}.")

        self.disk["xid"] += 1
        self._next_call()


class Server:
    """Keeps a bank account, and each client's last result."""

    def start(self):
        self.disk.setdefault("balance", settings["balance"])
        self.disk.setdefault("log", [])  # executions, for the rules
        self.disk.setdefault("xids", {})  # their sorted xids, by client
        if "last" not in self.disk or broken("forget"):
            self.disk["last"] = {}  # each client's last xid and result
        self.state = f"balance {self.disk['balance']}"

    def on_withdraw(self, sender, xid, amount):
        balance = self.disk["balance"] - amount
        self._serve(sender, xid, "withdraw", balance)

    def on_put(self, sender, xid, amount):
        self._serve(sender, xid, "put", amount)

    def on_get(self, sender, xid):
        self._serve(sender, xid, "get", self.disk["balance"])

    def _serve(self, client, xid, procedure, new_balance):
        last_xid, last_result = self.disk["last"].get(client, (0, None))
        filters_copies = settings["semantics"] == "at-most-once"

        if xid > last_xid or not filters_copies:
            self._execute(client, xid, procedure, new_balance)
            send(client, "result", xid=xid, balance=new_balance)
            narrate(f"{me} executes {client}'s {procedure} with xid "
                    f"{xid}. The balance is {new_balance}.",
                    "Execution")
        elif xid == last_xid:  # the client waits for no older call
            send(client, "result", xid=xid, balance=last_result)
            narrate(f"{me} has already executed xid {xid}, so it only "
                    f"repeats the result {last_result}.", "Duplicate")
        else:
            narrate(f"{me} ignores the old call with xid {xid}.",
                    "Duplicate")

    def _execute(self, client, xid, procedure, new_balance):
        self.disk["balance"] = new_balance
        self.state = f"balance {new_balance}"
        self.disk["last"][client] = (xid, new_balance)
        self.disk["log"].append((client, xid, procedure, new_balance))
        insort(self.disk["xids"].setdefault(client, []), xid)


# --- Rules ---


def executions(disks):
    """(client, xid, procedure, result) of each executed call."""
    return disks["server"].get("log", [])


def executed_xids(client, disks):
    return disks["server"].get("xids", {}).get(client, [])


def assuming_copies_are_filtered(processes):
    """The server filters duplicates, or nothing can cause one."""
    if settings["semantics"] == "at-most-once":
        return True
    if faults("duplication", "server"):
        return "The network duplicates a call."

    fastest = 1 + max(clock_drift(name) for name in everybody)
    is_slow = 2 * longest_delay() * fastest >= settings["timeout_ms"]
    has_fault = fault_count() or faults("timeout")
    if settings["semantics"] != "maybe" and (is_slow or has_fault):
        return "A fault or a delay can make a client retry."
    return True


def always_at_most_once(processes, disks):
    """The server executes no call twice."""
    for client, xid, _, _ in executions(disks)[-1:]:  # the latest
        # A call has the xids from its first up to the next call's.
        firsts = disks[client]["made"]
        call = bisect(firsts, xid)
        xids = executed_xids(client, disks)
        second = bisect_left(xids, firsts[call - 1]) + 1
        if second < len(xids) and bisect(firsts, xids[second]) == call:
            return f"The server executed {client}'s call twice."
    return True


def always_right_result(processes, disks):
    """A call that returns was executed, and its effect lasts."""
    log = executions(disks)
    if log:
        _, _, _, balance = log[-1]
        if balance != disks["server"]["balance"]:
            return f"The server has lost the balance {balance}."

    for name in set(processes) - {"server"}:
        returned = processes[name].returned
        if returned and returned not in reversed(log):
            _, _, _, result = returned
            if result != "error" or settings["semantics"] != "maybe":
                return f"No execution gave {name} the result {result}."
    return True


def finally_answered(processes):
    """Every call returns, unless its client crashes."""
    for name in set(processes) - {"server"}:
        client = processes[name]
        is_silent = client.returned and not replies(name)
        if client.calls or is_silent:
            return f"{name}'s call never returns."
    return True


# --- Views ---


def standing(name, p):
    if name == "server":
        return f"has a balance of {p.disk['balance']}"
    if p.calls:
        return "is still waiting for a result"
    if p.returned:
        return f"has the result {p.returned[-1]}"
    return None


@show_outcome
def outcome(processes):
    return {name: standing(name, p) for name, p in processes.items()}


# --- Scenarios ---


def scenario_one_call():
    """The client withdraws 10 and gets the new balance."""
    client = everybody[0]
    at(10, client, "withdraw", amount=10)
    until(55)


def lose_the_first_result():
    at(10, "client", "withdraw", amount=10)
    lose(0, "server", "client", until=30)
    until(135)


def scenario_at_most_once():
    """The server recognises the retry and withdraws only once."""
    lose_the_first_result()


def scenario_at_least_once():
    """The server also executes the retry and withdraws twice."""
    configure(semantics="at-least-once")
    violates("at-most-once")
    lose_the_first_result()


def scenario_maybe():
    """The call fails although the server has executed it."""
    configure(semantics="maybe")
    lose_the_first_result()
    at(110, "client", "get")
    until(155)


def scenario_late_copy():
    """With at least once, a late put(10) overwrites put(20)."""
    configure(semantics="at-least-once", timeout_ms=50)
    violates("at-most-once")
    at(10, "client", "put", amount=10)
    delay(11, "client", "server", 129, n=1)
    at(100, "client", "put", amount=20)
    until(165)


def scenario_retry_with_a_new_xid():
    """The retry looks like a new call, so it is executed again."""
    switch("new-xid", violates="at-most-once")
    lose_the_first_result()


def scenario_server_forgets():
    """After a crash, the server does not recognise the retry."""
    switch("forget", violates="at-most-once")
    lose_the_first_result()
    crash(50, "server")
    restart(75, "server")
