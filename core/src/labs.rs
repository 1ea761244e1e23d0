//! The built-in labs.

#[doc(inline)]
pub use lightcone_labs::{LABS, all, find, parse};

#[doc(hidden)]
pub use lightcone_labs::{BUILT_IN, PROGRAMMABLE, native_lab_ids};

// Former names.
#[doc(hidden)]
pub use lightcone_labs::native_lab_ids as ids;

#[doc(hidden)]
pub mod causal_kv {
    pub use lightcone_labs::causal_kv::{
        ArrivalResult, CausalKv, ClientRequest, Disk, DiskWrite, LAB, Message, Note, Outcome,
        Reply, Request, Setup, State, Timer, Version, VersionId, Versions,
    };

    // Former names.
    pub use lightcone_labs::causal_kv::{
        ArrivalResult as Fate, ClientRequest as Question, DiskWrite as Entry, Reply as Said,
    };
}

#[doc(hidden)]
pub mod causal_multicast {
    pub use lightcone_labs::causal_multicast::{
        CausalMulticast, Disk, LAB, Message, Note, Request, Setup, Write,
    };

    // Former names.
    pub use lightcone_labs::causal_multicast::Message as Letter;
}

#[doc(hidden)]
pub mod common {
    pub use crate::labs::kit::chips;

    pub mod client {
        pub use lightcone_labs::common::client::{JobQueue, ServerPicker};
    }

    pub mod deliveries {
        pub use lightcone_labs::common::deliveries::{
            AtMostOnce, MessageNamer, MessageSets, SenderOrder, delivered_message_id,
            sent_message_id,
        };
    }

    pub use crate::labs::kit::delivery_log;

    pub use crate::labs::kit::display;

    pub use crate::labs::kit::episodes;

    pub mod exclusion {
        pub use lightcone_labs::common::exclusion::{GrantError, Holder, LockTracker};
    }

    pub use crate::labs::kit::former_names;

    pub use crate::labs::kit::held_back;

    pub use crate::labs::kit::lab_names;

    pub use crate::labs::kit::labels;

    pub use crate::labs::kit::legacy_moment_names;

    pub use crate::labs::kit::lock_band;

    pub use crate::labs::kit::number_set;

    pub use crate::labs::kit::peers;

    pub use crate::labs::kit::process_names;

    pub use crate::labs::kit::same_prefix;

    pub use crate::labs::kit::situations;

    pub use crate::labs::kit::step;
}

#[doc(hidden)]
pub mod former_moments {
    pub use lightcone_labs::legacy_moment_names::{legacy_chapters, legacy_text};

    // Former names.
    pub use lightcone_labs::legacy_moment_names::legacy_text as wording;
}

#[doc(hidden)]
pub mod kit {
    pub use crate::labs::kit::process_names as cast;

    pub mod chips {
        pub use lightcone_labs::common::chips::{
            ROWS_MAX, dash, format_ms, omission_note, process_header,
        };
    }

    pub mod client {
        pub use lightcone_labs::common::client::{JobQueue, ServerPicker};

        // Former names.
        pub use lightcone_labs::common::client::{JobQueue as Jobs, ServerPicker as Target};
    }

    pub mod deliveries {
        pub use lightcone_labs::common::deliveries::{
            AtMostOnce, MessageNamer, MessageSets, SenderOrder, delivered_message_id,
            sent_message_id,
        };

        // Former names.
        pub use lightcone_labs::common::deliveries::{
            AtMostOnce as Once, MessageNamer as Called, MessageSets as Known,
            delivered_message_id as delivered, sent_message_id as sent,
        };
    }

    pub mod delivery_log {
        pub use lightcone_labs::common::delivery_log::{DeliveryLog, LoggedItem};
    }

    pub mod display {
        pub use lightcone_labs::common::display::{
            list_names, list_or_dash, mark_if, names_or_dash, node_json, or_null, running_total,
            series, table_panel,
        };
    }

    pub mod episodes {
        pub use lightcone_labs::common::episodes::{
            Blocker, CATCH_UP, Fact, FactKind, ItemIndex, ItemTracker, ItemWriter, LOCAL_EVENT,
            MESSAGE, MULTICAST, NodeSet, Route, TrackedItem, Vocabulary, agree, because_of_switch,
            group_nodes, name_in_sentence, sentences, short_list, vector_remark,
        };
    }

    pub mod exclusion {
        pub use lightcone_labs::common::exclusion::{GrantError, Holder, LockTracker};

        // Former names.
        pub use lightcone_labs::common::exclusion::{
            GrantError as Wrong, LockTracker as Exclusion,
        };
    }

    pub mod former_names {
        pub use lightcone_labs::common::former_names::{FORMER_NAMES, with_former_headings};
    }

    pub mod group {
        pub use lightcone_labs::common::peers::{
            PAYLOAD_HELP, PHRASES, PROCESSES_MAX, RECEIVER_HELP, Vector, group_size,
            initial_counters, initial_vectors, local_operation, parse_receivers, processes,
            send_to_all, send_to_others, setup_params,
        };

        // Former names.
        pub use lightcone_labs::common::peers::{
            group_size as size, initial_counters as counters, initial_vectors as vectors,
            local_operation as local, parse_receivers as receivers, send_to_all as to_all_of,
            send_to_others as to_others, setup_params as setup,
        };
    }

    pub mod held_back {
        pub use lightcone_labs::common::held_back::{HeldBack, Item, ItemHues, ItemId, chip_text};
    }

    pub mod lab_names {
        pub use lightcone_labs::common::lab_names::{NAMING_PARAMS, OTHER_NAMES, QUEUE_PARAM};
    }

    pub mod labels {
        pub use lightcone_labs::common::labels::{
            LIVENESS_SOURCE, Quoting, join_names, quote_name, quoted, short_name, shorten,
            shorten_message, vector_json,
        };
    }

    pub mod legacy_moment_names {
        pub use lightcone_labs::common::legacy_moment_names::{legacy_chapters, legacy_text};
    }

    pub mod lock_band {
        pub use lightcone_labs::common::lock_band::lock_band;
    }

    pub mod number_set {
        pub use lightcone_labs::common::number_set::NumberSet;
    }

    pub mod numbers {
        pub use lightcone_labs::common::number_set::NumberSet;

        // Former names.
        pub use lightcone_labs::common::number_set::NumberSet as Numbers;
    }

    pub mod peers {
        pub use lightcone_labs::common::peers::{
            PAYLOAD_HELP, PHRASES, PROCESSES_MAX, RECEIVER_HELP, Vector, group_size,
            initial_counters, initial_vectors, local_operation, parse_receivers, processes,
            send_to_all, send_to_others, setup_params,
        };
    }

    pub mod process_names {
        pub use lightcone_labs::common::process_names::{Servers, lettered, numbered};
    }

    pub mod same_prefix {
        pub use lightcone_labs::common::same_prefix::{
            Extractor, MismatchText, SamePrefix, SequencePosition,
        };
    }

    pub mod sequence {
        pub use lightcone_labs::common::same_prefix::{
            Extractor, MismatchText, SamePrefix, SequencePosition,
        };

        // Former names.
        pub use lightcone_labs::common::same_prefix::{
            Extractor as Placed, MismatchText as Differ, SequencePosition as Place,
        };
    }

    pub mod situations {
        pub use lightcone_labs::common::situations::{actions_or, restarts};
    }

    pub mod step {
        pub use lightcone_labs::common::step::StepContext;
    }

    pub mod words {
        pub use lightcone_labs::common::labels::{
            LIVENESS_SOURCE, Quoting, join_names, quote_name, quoted, short_name, shorten,
            shorten_message, vector_json,
        };

        // Former names.
        pub use lightcone_labs::common::labels::{
            join_names as names, shorten_message as message, vector_json as vector,
        };
    }
}

#[doc(hidden)]
pub use crate::labs::kit::legacy_moment_names;

#[doc(hidden)]
pub mod mesi {
    pub use lightcone_labs::mesi::{
        Access, Disk, LAB, Mesi, Message, Note, Request, Setup, SnoopResponse, State, Timer, Txn,
        Write,
    };

    // Former names.
    pub use lightcone_labs::mesi::SnoopResponse as Answer;
}

#[doc(hidden)]
pub mod program {
    pub use crate::released::program::parse_error_report;
    pub use lightcone_labs::program::{
        Edition, FoundViolation, Interpreter, LAB, NO_ERRORS, PYTHON, Programs, TestCase,
        TestOptions, VARIABLES_VIEW, error_in_tests, install, install_yield_check, outline_tests,
        public_tests, test_cases, variable_rank,
    };

    // Former names.
    pub use crate::released::program::parse_error_report as error_in;

    pub mod examples {
        pub use lightcone_labs::program::examples::{
            ALL, STARTER_PROGRAM, Summary, file_name, original_of, searchable_text, summary,
        };

        // Former names.
        pub use lightcone_labs::program::examples::STARTER_PROGRAM as NEW;
    }

    pub mod guide {
        pub use lightcone_labs::program::guide::{
            STEPS, initial_program, instruction, solution, step_of, with_checks_for_step,
        };

        // Former names.
        pub use lightcone_labs::program::guide::{
            initial_program as start, with_checks_for_step as at_step,
        };
    }

    pub mod help {
        pub use lightcone_labs::program::help::{HelpEntry, STUB_FILE, STUB_FILE_NAME, sections};

        // Former names.
        pub use lightcone_labs::program::help::HelpEntry as Entry;
    }

    pub mod source_edit {
        pub use lightcone_labs::program::source_edit::{
            first_class_line, function_around, insert_example, reindent,
        };
    }

    pub mod text {
        pub use lightcone_labs::program::source_edit::{
            first_class_line, function_around, insert_example, reindent,
        };

        // Former names.
        pub use lightcone_labs::program::source_edit::{
            first_class_line as first_class, insert_example as insert,
        };
    }
}

#[doc(hidden)]
pub mod queue {
    pub use lightcone_labs::queue::{
        BrokerReply, ClientRequest, Delivery, Disk, Id, LAB, MemberStatus, MembershipTable,
        Message, MessagePhase, MessageStage, Note, Queue, Receipt, RefusalReason, Request, Ring,
        Schedule, Setup, State, StoredMessage, Timer, Write,
    };

    // Former names.
    pub use lightcone_labs::queue::{
        BrokerReply as Answer, ClientRequest as Ask, MemberStatus as Standing,
        MembershipTable as Table, MessagePhase as Phase, MessageStage as Stage,
        RefusalReason as Refusal, StoredMessage as Item,
    };
}

#[doc(hidden)]
pub mod raft_lock {
    pub use lightcone_labs::raft_lock::{
        ClientReply, ClientRequest, Command, CommandId, Disk, Index, LAB, Message, Note, RaftLock,
        Request, SessionStatus, Setup, Snapshot, State, Term, Timer, Write,
    };

    // Former names.
    pub use lightcone_labs::raft_lock::{
        ClientReply as Answer, ClientRequest as Ask, CommandId as Call, SessionStatus as Told,
    };
}

#[doc(hidden)]
pub mod total_order {
    pub use lightcone_labs::total_order::{
        Durable, LAB, Message, Multicast, Order, QueueKey, Request, Setup, TotalOrder, Write,
    };

    // Former names.
    pub use lightcone_labs::total_order::QueueKey as Place;
}

#[doc(hidden)]
pub mod vector_clocks {
    pub use lightcone_labs::vector_clocks::{
        ClockChange, LAB, Message, Request, Setup, VectorClocks,
    };

    // Former names.
    pub use lightcone_labs::vector_clocks::ClockChange as Step;
}

#[doc(hidden)]
pub mod zk_lock {
    pub use lightcone_labs::zk_lock::{
        Disk, LAB, Message, Note, OpResult, Push, ServerState, SessionVerdict, Setup, State,
        SyncData, SyncMode, Timer, ToClient, ToServer, Vote, Write, Zab, ZkLock,
    };

    // Former names.
    pub use lightcone_labs::zk_lock::{
        OpResult as Answer, ServerState as Standing, SessionVerdict as Word, SyncData as Sync,
        SyncMode as How,
    };
}
