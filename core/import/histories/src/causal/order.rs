//! A partial order of operations, as a vector clock for each.
//!
//! A *chain* is a list of writes of which each precedes the next. The writes that precede an operation are
//! then a prefix of each chain, and its clock has the lengths of those prefixes.

/// A write's chain, and its number in that from 1 on.
#[derive(Clone, Copy)]
pub(super) struct ChainPlace {
    pub(super) chain: usize,
    pub(super) number: u32,
}

pub(super) struct Order {
    chain_count: usize,
    /// One after the other. A write's clock counts the write itself.
    clocks: Vec<u32>,
}

impl Order {
    /// The least order in which each operation follows its `predecessors`. `places` has one entry for each
    /// operation.
    ///
    /// # Errors
    /// With the operations of a cycle. Each is a predecessor of the one before it, and the first of the last.
    pub(super) fn new(
        predecessors: &[Vec<usize>],
        places: &[Option<ChainPlace>],
        chain_count: usize,
    ) -> Result<Order, Vec<usize>> {
        let mut clocks = vec![0; places.len() * chain_count];
        let mut is_done = vec![false; places.len()];
        let mut is_on_path = vec![false; places.len()];
        // A depth-first search. Each operation on the path has the number of predecessors that it has visited.
        let mut path: Vec<(usize, usize)> = Vec::new();
        for start in 0..places.len() {
            path.extend((!is_done[start]).then_some((start, 0)));
            while let Some((operation, visited)) = path.last_mut() {
                let operation = *operation;
                is_on_path[operation] = true;
                match predecessors[operation].get(*visited) {
                    Some(&before) if is_done[before] => {
                        *visited += 1;
                        for chain in 0..chain_count {
                            let known = clocks[before * chain_count + chain];
                            let own = &mut clocks[operation * chain_count + chain];
                            *own = known.max(*own);
                        }
                    }
                    Some(&before) if is_on_path[before] => {
                        let operations = path.iter().map(|&(operation, _)| operation);
                        return Err(operations.skip_while(|&other| other != before).collect());
                    }
                    Some(&before) => path.push((before, 0)),
                    None => {
                        if let Some(ChainPlace { chain, number }) = places[operation] {
                            clocks[operation * chain_count + chain] = number;
                        }
                        is_done[operation] = true;
                        path.pop();
                    }
                }
            }
        }
        Ok(Order {
            chain_count,
            clocks,
        })
    }

    /// Whether a write is an operation, or must come before it.
    pub(super) fn reaches(&self, write: ChainPlace, operation: usize) -> bool {
        self.clocks[operation * self.chain_count + write.chain] >= write.number
    }
}
