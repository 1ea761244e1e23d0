//! The archive of earlier versions, in IndexedDB.

use super::has_part;
use idb::builder::{DatabaseBuilder, ObjectStoreBuilder};
use idb::{Error, ObjectStore, Query, TransactionMode};
use lightcone_model::page::parts::Part;
use lightcone_model::persistence::storage::{Archive, ArchiveEntry, Reply};
use lightcone_split::split_point;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;

const DATABASE: &str = "lightcone";
const STORE: &str = "earlier-versions";

pub(crate) struct IndexedDb;

enum Request {
    Keys(Reply<Option<Vec<String>>>),
    Read(Option<String>, Reply<Option<Vec<ArchiveEntry>>>),
    /// Writes the entries, and removes the keys.
    Change(Vec<ArchiveEntry>, Vec<String>, Reply<bool>),
}

impl Archive for IndexedDb {
    fn keys(&self, on_done: Reply<Option<Vec<String>>>) {
        send(Request::Keys(on_done));
    }

    fn read(&self, key: Option<String>, on_done: Reply<Option<Vec<ArchiveEntry>>>) {
        send(Request::Read(key, on_done));
    }

    fn write(&self, entries: Vec<ArchiveEntry>, on_done: Reply<bool>) {
        // The first download leaves this code out. The versions wait until the next try.
        if has_part(Part::START) {
            send(Request::Change(entries, Vec::new(), on_done));
        } else {
            on_done(false);
        }
    }

    fn remove(&self, keys: Vec<String>, on_done: Reply<bool>) {
        send(Request::Change(Vec::new(), keys, on_done));
    }
}

#[split_point("start")]
fn send(request: Request) {
    spawn_local(async {
        match request {
            Request::Keys(on_done) => on_done(keys().await.ok()),
            Request::Read(key, on_done) => on_done(read(key).await.ok()),
            Request::Change(written, removed, on_done) => {
                on_done(change(written, removed).await.unwrap_or(false))
            }
        }
    });
}

/// Starts a transaction. Its connection closes after it, so a later release can upgrade the
/// database while this tab is open.
async fn open(mode: TransactionMode) -> Result<ObjectStore, Error> {
    let builder = DatabaseBuilder::new(DATABASE).add_object_store(ObjectStoreBuilder::new(STORE));
    let database = builder.build().await?;
    let transaction = database.transaction(&[STORE], mode);
    database.close();
    transaction?.object_store(STORE)
}

fn strings(values: Vec<JsValue>) -> Vec<String> {
    let string = |value: JsValue| value.as_string().unwrap_or_default();
    values.into_iter().map(string).collect()
}

async fn keys() -> Result<Vec<String>, Error> {
    let store = open(TransactionMode::ReadOnly).await?;
    Ok(strings(store.get_all_keys(None, None)?.await?))
}

async fn read(key: Option<String>) -> Result<Vec<ArchiveEntry>, Error> {
    let store = open(TransactionMode::ReadOnly).await?;
    let query = || key.as_ref().map(|key| Query::Key(key.into()));
    let keys = store.get_all_keys(query(), None)?.into_future();
    let values = store.get_all(query(), None)?.into_future();
    let keys = strings(keys.await?);
    Ok(keys.into_iter().zip(strings(values.await?)).collect())
}

/// Returns whether the transaction has been committed.
async fn change(written: Vec<ArchiveEntry>, removed: Vec<String>) -> Result<bool, Error> {
    let store = open(TransactionMode::ReadWrite).await?;
    for (key, value) in written {
        store.put(&value.into(), Some(&key.into()))?;
    }
    for key in removed {
        store.delete(Query::Key(key.into()))?;
    }
    Ok(store.transaction().await?.is_committed())
}
