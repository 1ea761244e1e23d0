//! The English words that logs use for processes, roles and messages. All are compared without case.

/// A list of words, separated by spaces.
#[derive(Clone, Copy)]
pub(super) struct Words(pub(super) &'static str);

impl Words {
    pub(super) fn contains(self, word: &str) -> bool {
        self.0.split(' ').any(|known| known.eq_ignore_ascii_case(word))
    }

    /// Whether `word` starts with one of the words, as "sendAppendEntries" does with "send".
    pub(super) fn starts(self, word: &str) -> bool {
        self.stem_length(word).is_some()
    }

    /// The length of the first of the words that `word` starts with.
    pub(super) fn stem_length(self, word: &str) -> Option<usize> {
        let is_start = |stem: &&str| word.get(..stem.len()).is_some_and(|start| start.eq_ignore_ascii_case(stem));
        self.0.split(' ').find(is_start).map(str::len)
    }
}

/// Names for the same processes: "Server 1" and "peer 1" are one process.
pub(super) const PEER_NOUNS: Words = Words(
    "s n p server svr srv node peer raft rf replica process proc host member site machine instance agent rank kvserver \
     me id nodeid node_id serverid server_id peerid peer_id processid process_id raftid localhost",
);
/// A process keeps its number when its role changes.
pub(super) const ROLES: Words = Words("leader follower candidate precandidate primary backup observer");
/// Processes that are numbered separately: "Client 1" is not "Server 1".
pub(super) const OTHER_NOUNS: Words =
    Words("c client clerk worker master coordinator participant proposer acceptor learner broker producer consumer");
/// Words before numbers that are not processes.
pub(super) const QUANTITIES: Words = Words(
    "t term currentterm index idx log entry entries commit commitindex view epoch round ballot slot seq step time ts at \
     in of for by to from after on with is as and or len length size count line test key value val cmd command msg m \
     message version v port thread pool dispatcher exec goroutine timeout timer vote votes ms lab part debug info",
);
/// What loggers write, apart from the time.
pub(super) const LOGGER_WORDS: Words = Words(
    "trace debug info notice warn warning error fatal critical severe fine dbg inf wrn err root main __main__ level \
     time ts timestamp",
);
/// Words that can be neither a name nor a kind of message.
pub(super) const FILLERS: Words = Words(
    "a an the its his her my i it this that some another any new one for to from of on in at with by and or is was \
     has have will be now back just all rpc rpcs msg message messages ing ed d s es out up not no if",
);
pub(super) const BROADCAST_TARGETS: Words = Words("all everyone everybody peers followers others");

/// Stems, longest first, so that what follows in the same word is the kind of message.
pub(super) const SEND_STEMS: Words =
    Words("sending sends send sent broadcast multicast forward respond replying replies replied 发送");
pub(super) const REPLY_STEMS: Words = Words("respond repl");
pub(super) const RECEIVE_STEMS: Words =
    Words("received receives receiving receive recieved recieves recieving recieve recvd recv rcvd rcv 收到");
/// Whole words, since they also start others, as in "goto".
pub(super) const RECEIVE_VERBS: Words = Words("got get gets hears heard handle handles handling handled");
/// Verbs whose object is a message to the process that follows "to" or "for".
pub(super) const ANSWER_STEMS: Words = Words("vot grant reply deni deny reject refus ack");
/// Verbs that send a request to the process that follows "from".
pub(super) const ASKING_VERBS: Words = Words("requests requesting requested asks asking asked");
/// A line with one of these describes no message that travelled.
pub(super) const FAILURES: Words =
    Words("failed fail fails unable cannot couldn timeout timed waiting wait waits connect connected connection");
pub(super) const ELECTION_STEMS: Words = Words("rv elect grant deni deny");
pub(super) const REPLIES: Words = Words("reply replies response resp ack result");
/// Words before the id of a message.
pub(super) const MESSAGE_ID_KEYS: Words =
    Words("m msg message id msgid msg_id messageid message_id rpcid rpc_id reqid req_id requestid request_id");

/// Words after which a role is the process's own.
pub(super) const BECOMING_STEMS: Words = Words("becom became elected role state status");
/// The same, if "to" or "as" follows.
pub(super) const CHANGING_STEMS: Words =
    Words("convert chang switch transition transfer step turn revert start init elected promot demot fall claim");
/// Verbs before "election" that make a process a candidate, and a leader.
pub(super) const CAMPAIGN_STEMS: Words = Words("start begin call attempt kick");
pub(super) const WINNING_VERBS: Words = Words("wins won win leads");
pub(super) const TERM_KEYS: Words = Words("term currentterm current_term curterm cur_term myterm newterm");

pub(crate) fn is_role(word: &str) -> bool {
    ROLES.contains(word)
}

/// Whether a number after this word says which process is meant.
pub(crate) fn is_process_noun(word: &str) -> bool {
    PEER_NOUNS.contains(word) || ROLES.contains(word) || OTHER_NOUNS.contains(word)
}
